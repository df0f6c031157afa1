// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeOS
import SystemPackage

/// The local cloud, which places instance metadata in each machine that it creates.
package struct LocalPlatform: MachinePlatform {
    /// The file that holds the ``MachineIdentity`` as JSON.
    package static let metadataPath = "/etc/kopslite/instance.json"

    let node: any NodeReader

    func identity() async throws -> MachineIdentity {
        do {
            let bytes = try await node.read(FilePath(Self.metadataPath))
            return try JSONDecoder().decode(MachineIdentity.self, from: Data(bytes))
        } catch {
            throw Failure(
                .permanent,
                code: "no-instance-metadata",
                "cannot read this machine's name and address from \(Self.metadataPath)",
                hint: "delete the machine, then run update cluster to create it again",
                cause: error
            )
        }
    }
}
