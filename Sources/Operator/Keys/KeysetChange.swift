// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
package import Foundation
package import PKI
package import StateStore

/// A change to one keyset of a cluster.
package struct KeysetChange {
    let repository: ClusterRepository
    package let cluster: ResolvedCluster
    package let name: String
    let now: Date
    /// Whether to continue even if machines or pods lose access.
    package var isForced = false
    /// The file of the recovery keyring, which has to learn of the operators' keys.
    package var recoveryFile: String?
    /// The command that makes the change; without one, it is not marked.
    package var command: KeyCommand?

    /// The keyset of the keys that sign generations; they are in the keyring.
    package static let signing = "signing"
    /// The keysets of the keys that open secrets; they are in the keyring too.
    package static let readers = SecretReader.allCases.map(\.keyset)
    package static let names = KeysetName.controlPlane + [signing] + readers

    package init(_ name: String, of cluster: ResolvedCluster, in repository: ClusterRepository, now: Date) {
        self.repository = repository
        self.cluster = cluster
        self.name = name
        self.now = now
    }

    package var isSigning: Bool { name == Self.signing }
    /// Whose secrets the keyset opens; `nil` if it signs.
    package var reader: SecretReader? { SecretReader.allCases.first { $0.keyset == name } }

    /// kops' workers follow no generation, so they would learn of no new key.
    func refuseDuringTakeover() throws {
        if let takeover = cluster.takeover { throw takeover.refusal(of: "no key can be changed", in: cluster.name) }
    }

    package func apply(_ steps: [KeysetStep]) async throws {
        guard let step = steps.first else { return }
        try refuseDuringTakeover()
        let secrets = try await repository.secrets(of: cluster.name)
        let (keyset, condition) = try await keyset(for: step, in: secrets)
        let changed = try steps.reduce(keyset) { try $1.applied(to: $0, of: cluster.name) }
        try await repository.superseding(in: cluster.name) { try await write(changed, to: secrets, when: condition) }
    }

    func write(_ keyset: Keyset, to secrets: ClusterSecrets, when condition: WriteCondition) async throws {
        let isFirst = command?.change.hasBegun == false
        try await command?.begin()
        do {
            try await secrets.write(keyset, when: condition)
        } catch let error as StoreError where isFirst && error.code == "store-conflict" {
            try await command?.change.withdraw()
            throw error
        }
    }

    /// The keyset and the version to replace; if its private keys are lost, a new keypair can be added to the public
    /// part.
    private func keyset(for step: KeysetStep, in secrets: ClusterSecrets) async throws -> (Keyset, WriteCondition) {
        do {
            let found = try await secrets.keyset(name)
            // Changing an old copy would make it look new.
            let check = ReplayCheck(of: cluster.name, in: repository)
            if let replayed = try await check.superseded() { throw replayed }
            if let older = try await check.olderHead() { throw older }
            return (found.keyset, .version(found.version))
        } catch let failure as Failure where failure.code == "keyset-lost" && isForced {
            let usage = KeysetUsage(store: secrets.store, layout: secrets.layout)
            guard case .create(let pair) = step else { throw failure }
            let there = try await secrets.store.read(secrets.layout.secret(name, for: .controlPlane))
            let left = try await usage.publicPart(of: name) ?? Keyset(name: name, primary: pair.id, pairs: [])
            let inForce = try await CurrentConfiguration(of: cluster.name, in: repository)
            let trusted: [String] = inForce?.nodes.values.compactMap { $0.trustedPairs?[name] }.first ?? []
            // Otherwise the result would count as an older copy as well.
            let raised = left.raised(to: secrets.revisions[name], trustedByMachines: trusted)
            return (raised, there.map { .version($0.version) } ?? .absent)
        }
    }

    /// Changes the keys that sign generations.
    package func applyToSigning(_ change: (inout [SigningKey]) throws -> Void) async throws {
        try await applyToKeyring { try change(&$0.signing) }
    }

    /// Changes the keys in the keyring, which makes its other copies outdated.
    func applyToKeyring(_ change: (inout Keyring) async throws -> Void) async throws {
        try refuseDuringTakeover()
        try repository.keyringPlace(of: cluster.name).file.map(PrivateFile.init)?.refusePipe()
        try await repository.currentKeyring(of: cluster.name)
        let published = try await repository.newestKnown(of: cluster.name)?.keyringRevision ?? 0
        try await repository.changeKeyring(of: cluster.name) { keyring in
            try await change(&keyring)
            keyring.revision = max(keyring.revision ?? 0, published) + 1
        }
    }

    package func distrustSigningKey(_ id: String) async throws {
        try await applyToSigning { keys in
            guard keys.contains(where: { $0.id == id }) else {
                throw CommandFailure(
                    "there is no signing key \(id)",
                    remedy: "signing keys: \(keys.map(\.id).joined(separator: ", "))"
                )
            }
            guard keys.count > 1 else {
                throw CommandFailure(
                    "cannot distrust \(id), the only signing key",
                    remedy:
                        "create another one first with kopslite create keypair signing --name \(cluster.name)"
                )
            }
            keys.removeAll { $0.id == id }
        }
    }

    /// Creates a keypair of the keyset's type.
    package func newPair(years: Int) throws -> Keyset.Pair {
        let made =
            name == KeysetName.serviceAccount
            ? KeysetGenerator.bareKey(name: name, now: now)
            : try KeysetGenerator.certificateAuthority(name: name, commonName: name, now: now, years: years)
        guard let pair = made.pairs.first else { throw CommandFailure("no keypair was created for keyset \(name)") }
        return pair
    }

    /// A warning about operators' own access when the Kubernetes CA changes.
    package var accessEnds: String? {
        guard name == KeysetName.kubernetes else { return nil }
        return
            "Existing kubeconfigs then stop working; to get a new one: kopslite export kubeconfig \(cluster.name)"
            + " --admin"
    }

    package func progress() async throws -> FollowProgress? { try await FollowProgress(of: cluster, in: repository) }

    /// Throws if the last change is not published or not applied everywhere.
    package func checkFollowed(_ progress: FollowProgress?) async throws {
        guard !isForced, let progress else { return }
        if let group = cluster.incompleteGroups.first {
            throw CommandFailure(
                "instance group \(group) has fewer machines than its minSize, so some may be unaccounted for",
                remedy: "enroll them, or pass --force"
            )
        }
        let standing = try await repository.standing(of: cluster.name)
        if let fault = standing.fault {
            // A new signing key is the remedy for expired ones.
            if isSigning, case .keyExpired = fault { return }
            throw fault
        }
        if command?.isResumed != true, let current = standing.generation, try await isUnpublished(since: current) {
            throw CommandFailure(
                "the last change to keyset \(name) has not been published",
                remedy: "publish it with kopslite update cluster \(cluster.name) --yes, or pass --force"
            )
        }
        guard progress.waiting.isEmpty else {
            throw CommandFailure(
                "generation \(progress.head) has not been applied by \(progress.waiting.joined(separator: ", "))",
                remedy:
                    "see why with kopslite validate cluster \(cluster.name), or pass --force to cut off whatever trusts"
                    + " only the old keys"
            )
        }
    }

    /// Whether the keyset has changed since the current generation; changes to other keysets do not matter.
    private func isUnpublished(since current: Generation) async throws -> Bool {
        let secrets = try await repository.secrets(of: cluster.name)
        if isSigning { return secrets.keyring.trust != current.manifest.trust }
        if reader != nil { return secrets.keyring.revision != current.manifest.keyringRevision }
        let keys = try await secrets.published()
        for group in cluster.groups where group.spec.role.role == .controlPlane {
            let bytes = try await current.object(named: "nodes/\(group.metadata.name).json")
            let config = try JSONDecoder().decode(NodeConfig.self, from: Data(bytes))
            guard config.signingPairs[name] == keys.signingPairs[name],
                config.trustedPairs?[name] == keys.trustedPairs[name]
            else { return true }
        }
        return false
    }
}
