// SPDX-License-Identifier: Apache-2.0

/// A declared machine.
package struct ResolvedMachine: Sendable, Equatable {
    /// The name, unique in the cluster; a cloud uses the group's name and a number starting at 1.
    package private(set) var name: String
    /// The name of the worker that takes this one's place in a surge; `nil` for a machine that cannot have one.
    ///
    /// `nodes-1` and `nodes-1b` are each other's twins.
    package private(set) var twin: String?
    package let group: String
    package let role: InstanceRole
    /// The machine's zone; empty on bare metal.
    package let zone: String

    /// Its own name and that of its twin.
    package var names: [String] { [name, twin].compactMap(\.self) }

    package init(name: String, group: String, role: InstanceRole, zone: String = "") {
        self.name = name
        self.group = group
        self.role = role
        self.zone = zone
    }

    init(number: Int, of group: String, role: InstanceRole, zone: String) {
        self.init(name: "\(group)-\(number)", group: group, role: role, zone: zone)
        twin = role == .node ? name + "b" : nil
    }

    /// This machine and its twin as far as they are among the names; this one if neither is.
    func inUse(among names: Set<String>) -> [ResolvedMachine] {
        guard let twin, names.contains(twin) else { return [self] }
        var other = self
        (other.name, other.twin) = (twin, name)
        return names.contains(name) ? [self, other] : [other]
    }
}
