// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Machines
import ObjectStores
import StateStore

/// How a bare-metal machine reaches its store.
struct StoreAccessGrant {
    /// Its file of credentials; `nil` if it needs none, or brings its own.
    let credentials: [UInt8]?

    /// A file that the operator has given comes first; a store that kopslite serves issues a token.
    init(
        for machine: ResolvedMachine,
        to url: String,
        given: [UInt8]?,
        server: ServerRecord?,
        keyring: Keyring,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        if let given {
            credentials = try CredentialExtract.file(for: url, from: given, named: "the file of --credentials")
        } else if let server, server.url == url {
            let token = try await MachineToken.issue(
                to: machine.name,
                as: machine.role,
                with: keyring,
                in: repository.store
            )
            credentials = Array(server.credentials(with: token).utf8)
        } else {
            credentials = try MachineCredentials(environment: world.environment).bytes(for: machine, store: url)
        }
    }
}
