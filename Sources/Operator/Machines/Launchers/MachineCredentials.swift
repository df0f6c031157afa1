// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
import Foundation
import ObjectStores
import StateStore

/// Credentials for the store, for machines whose cloud provides none.
///
/// They are files in the format of AWS' shared credentials, in a directory and named after a machine, a group or a
/// role. The first of these that exists is used.
package struct MachineCredentials {
    let directory: String?
    private let environment: [String: String]

    package init(environment: [String: String]) {
        directory = environment["KOPSLITE_MACHINE_CREDENTIALS"]
        self.environment = environment
    }

    /// A machine's credentials; `nil` if no directory is set.
    ///
    /// - Throws: ``CommandFailure`` if the directory has none for the machine.
    package func bytes(for machine: ResolvedMachine, store: String) throws -> [UInt8]? {
        guard let path = try file(for: machine), let bytes = try PrivateFile(path).read() else { return nil }
        return try CredentialExtract.file(for: store, from: bytes, named: path)
    }

    /// The credentials for user-data; `nil` if there are none.
    func bytesToJoin(store: String) throws -> [UInt8]? {
        guard let path = directory.map({ "\($0)/\(StoreAccess.joinRole)" }), let bytes = try PrivateFile(path).read()
        else { return nil }
        return try CredentialExtract.file(for: store, from: bytes, named: path)
    }

    /// Throws if one of some machines' credentials is the operator's own, as far as the environment tells.
    func refuseOperatorKey(among files: [[UInt8]], store: String) throws {
        guard files.contains(where: { CredentialExtract.isOwn($0, for: store, in: environment) }) else { return }
        throw CommandFailure(
            "\(directory ?? "") has your own key for the state store, which must not reach a machine",
            remedy: "give the machines narrower keys of their own"
        )
    }

    /// The file with a machine's credentials.
    ///
    /// - Throws: As ``bytes(for:store:)``.
    package func file(for machine: ResolvedMachine) throws -> String? {
        guard let directory, !directory.isEmpty else { return nil }
        let names = [machine.name, machine.group, machine.role.rawValue]
        if let name = names.first(where: { FileManager.default.fileExists(atPath: "\(directory)/\($0)") }) {
            return "\(directory)/\(name)"
        }
        throw CommandFailure(
            "\(directory) has no credentials for machine \(machine.name)",
            remedy: "add a file there with one of the names \(names.joined(separator: ", ")), or unset"
                + " KOPSLITE_MACHINE_CREDENTIALS"
        )
    }
}
