// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterAPI
import Core
package import StateStore
import Synchronization

/// The keyrings that operators share outside of the state store; each is asked for once in the life of a program.
package actor SharedKeyrings {
    /// The cloud whose secret manager has them; `nil` for a helper of the operator's.
    package nonisolated let cloud: String?
    private let open: @Sendable (String) -> any KeyringVault
    private let vaults = Mutex<[String: any KeyringVault]>([:])
    private let warn: @Sendable (String) -> Void
    private var answers: [String: Task<VaultEntry?, any Error>] = [:]
    private var expected: Set<String> = []
    private var warnings: Set<String> = []

    package init(
        in cloud: String?,
        warn: @escaping @Sendable (String) -> Void,
        vault: @escaping @Sendable (String) -> any KeyringVault
    ) {
        self.cloud = cloud
        self.warn = warn
        open = vault
    }

    nonisolated func vault(_ cluster: String) -> any KeyringVault {
        vaults.withLock { vaults in
            let vault = vaults[cluster] ?? open(cluster)
            vaults[cluster] = vault
            return vault
        }
    }

    func entry(of cluster: String) async throws -> VaultEntry? {
        let answer = answers[cluster] ?? Task { try await vault(cluster).read() }
        answers[cluster] = answer
        return try await answer.value
    }

    func forget(_ cluster: String) { answers[cluster] = nil }

    /// Has a keyring looked for although nothing suggests that there is one.
    func expect(_ cluster: String) { expected.insert(cluster) }

    func isExpected(_ cluster: String) -> Bool {
        cloud == nil || expected.contains(cluster) || answers[cluster] != nil
    }

    func warnOnce(_ line: String, about topic: String?) {
        if warnings.insert(topic ?? line).inserted { warn(line) }
    }
}

extension SharedKeyrings {
    /// Those in the secret manager of the cloud that has a store's bucket; `nil` if there is no such cloud.
    package static func inCloud(
        beside store: any StateStore,
        among providers: ProviderList,
        _ world: any World,
        warn: @escaping @Sendable (String) -> Void
    ) -> SharedKeyrings? {
        let requests = world.requests
        for provider in providers.all {
            guard let some = provider.keyringVault(of: "", beside: store, requests) else { continue }
            return SharedKeyrings(in: provider.name, warn: warn) {
                provider.keyringVault(of: $0, beside: store, requests) ?? some
            }
        }
        return nil
    }
}
