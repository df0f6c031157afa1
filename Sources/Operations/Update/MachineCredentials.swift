// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import ObjectStores

/// Credentials for the store, for machines whose cloud provides none.
///
/// They are files in the format of AWS' shared credentials, in a directory and named after a machine, a group or a
/// role. The first of these that exists is used.
struct MachineCredentials {
    let directory: String?

    init(environment: [String: String]) { directory = environment["KOPSLITE_MACHINE_CREDENTIALS"] }

    /// A machine's credentials; `nil` if no directory is set.
    ///
    /// - Throws: ``CommandFailure`` if the directory has none for the machine.
    func bytes(for machine: ResolvedMachine, store: String) throws -> [UInt8]? {
        guard let path = try file(for: machine), let bytes = try PrivateFile(path).read() else { return nil }
        return try CredentialExtract.file(for: store, from: bytes, named: path)
    }

    /// The file with a machine's credentials.
    ///
    /// - Throws: As ``bytes(for:store:)``.
    func file(for machine: ResolvedMachine) throws -> String? {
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
