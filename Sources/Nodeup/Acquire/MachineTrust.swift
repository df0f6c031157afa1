// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeBuilders
import NodeOS
import SystemPackage

/// Has nodeup trust the cluster's further authorities before its tasks have added them to the system's.
struct MachineTrust {
    let node: any NodeReader
    var use: (String?) -> Void = { TLSIdentity.processAuthorities = $0 }

    /// Trusts what an enrolled machine has been given, unless a generation has taken over.
    func start(with bundle: String?) async throws {
        guard let bundle, try await node.status(of: NodePaths.installedTrustBundle) == nil else { return }
        use(try await authorities(with: bundle))
    }

    /// Changes to another bundle, but only if the store can be read with it: otherwise no correction would arrive.
    ///
    /// - Returns: Why the installed one stays.
    func change(to bundle: String?, readStore: () async throws -> Void) async throws -> Failure? {
        let authorities = try await authorities(with: bundle)
        use(authorities)
        guard authorities != nil, case .failure(let error) = await Result(awaiting: readStore) else { return nil }
        use(nil)
        return Failure(
            .transient,
            code: "trust-unusable",
            "this machine keeps its settings, because it cannot read the state store with the new authorities",
            hint:
                "put the authority of the store's certificate into spec.additionalTrustBundle, and update the cluster",
            cause: error
        )
    }

    /// The system's authorities as they will be with a bundle; `nil` if they are so already.
    private func authorities(with bundle: String?) async throws -> String? {
        let installed = try await node.text(at: NodePaths.installedTrustBundle)
        guard installed != nil || bundle != nil else { return nil }
        let system = try await node.text(behind: "/etc/ssl/certs/ca-certificates.crt") ?? ""
        guard let installed, system.utf8.contains(installed.utf8) else { return system + (bundle ?? "") }
        return installed == bundle ? nil : system.replacing(installed, with: "", maxReplacements: 1) + (bundle ?? "")
    }
}
