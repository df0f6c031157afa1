// SPDX-License-Identifier: Apache-2.0
import StateStore

/// IAM can confine an instance only to names that contain its whole user ID, `<role ID>:<instance ID>`.
///
/// - Source: "Principal key values" in "IAM policy elements: Variables and tags" of the IAM User Guide.
extension StoreKey {
    /// The prefix of all reports or all admissions, if this key is of one of them and of an EC2 instance.
    var instancesFolder: StoreKey? {
        guard parts.count > 2, isAmongInstances,
            EC2InstanceID.matches(String(parts[2].prefix { $0 != "." }))
        else { return nil }
        return try? StoreKey(parts: Array(parts.prefix(2)))
    }

    /// Whether it is, or is in, a folder to which instances write.
    var isAmongInstances: Bool { parts.count > 1 && ["status", "admission"].contains(parts[1]) }

    /// Where an instance with a role writes the object.
    func adding(roleID: String) throws -> StoreKey { try renamingMachine(to: "\(roleID):\(parts[2])") }

    /// The key that the ``ClusterLayout`` has for an object in the store.
    var withoutRoleID: StoreKey {
        guard parts.count > 2, let name = parts[2].split(separator: ":").last,
            let key = try? renamingMachine(to: String(name)), key.instancesFolder != nil
        else { return self }
        return key
    }

    private func renamingMachine(to name: String) throws -> StoreKey {
        var renamed = parts
        renamed[2] = name
        return try StoreKey(parts: renamed)
    }
}
