// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
package import PKI
package import StateStore

/// Evidence of which keysets a cluster's machines use.
///
/// With it, a keyset that the store has lost is not created again, and an older copy does not replace the current one.
package struct KeysetUsage {
    let store: any StateStore
    let layout: ClusterLayout

    package init(store: any StateStore, layout: ClusterLayout) {
        self.store = store
        self.layout = layout
    }

    /// The published keyset without private keys; `nil` if it is lost too.
    package func publicPart(of name: String) async throws -> Keyset? {
        try await store.read(layout.keyset(name)).flatMap(Self.keyset)
    }

    /// The keysets in use, each with the newest revision that anything shows; 0 for one that was never changed.
    package func revisions() async throws -> [String: Int] {
        var found: [[String: Int]] = []
        for name in KeysetName.controlPlane {
            guard let object = try await store.read(layout.keyset(name)) else { continue }
            found.append([name: Self.keyset(in: object)?.revision ?? 0])
        }
        let inForce = try await CurrentConfiguration(of: layout.clusterName, in: ClusterRepository(reopening: store))
        let configs = inForce?.nodes.values.filter { $0.role == .controlPlane } ?? []
        for config in configs {
            let names = Array(config.certificateAuthorities.keys) + Array(config.signingPairs.keys)
            found += names.map { [$0: 0] }
            found.append(config.keysetRevisions ?? [:])
        }
        // No generation is left to tell, but there are machines.
        if configs.isEmpty, try await !store.list(layout.statuses()).isEmpty {
            found += KeysetName.controlPlane.map { [$0: 0] }
        }
        found += try await reports().compactMap(\.keysetRevisions)
        return found.reduce(into: [:]) { newest, revisions in newest.merge(revisions) { max($0, $1) } }
    }

    /// The keysets in use whose private keys are missing or damaged, as far as that shows without the keyring.
    func lost() async throws -> [String] {
        var lost: [String] = []
        for name in try await revisions().keys.sorted() {
            let object = try await store.read(layout.secret(name, for: .controlPlane))
            let sealed = object.flatMap { try? JSONDecoder().decode(SealedSecret.self, from: Data($0.bytes)) }
            if sealed?.format != 1 { lost.append(name) }
        }
        return lost
    }

    /// The error for keysets whose private keys are missing, older than those in use, or cannot be read.
    func loss(of names: [String], cause: (any Error)? = nil) async -> Failure {
        let cluster = layout.clusterName
        let list = names.joined(separator: ", ")
        let machine = await holder() ?? "MACHINE"
        return Failure(
            .permanent,
            code: "keyset-lost",
            "the state store has lost the private keys of \(list), which the machines of \(cluster) use, so they are"
                + " not replaced by new ones",
            hint: "control-plane machines still have them; to restore them from one: kopslite import keypair"
                + " \(names.joined(separator: " ")) --from \(machine) --name \(cluster)",
            cause: cause
        )
    }

    /// The control-plane machine with the newest keysets; `nil` if none is known.
    private func holder() async -> String? {
        let reports = await forHint { try await self.reports() } ?? []
        if let newest = reports.max(by: { ($0.generation ?? 0) < ($1.generation ?? 0) }) { return newest.instance }
        let machines = await forHint {
            try await ClusterRepository(reopening: store).resolved(layout.clusterName).machines
        }
        return machines?.first { $0.role == .controlPlane }?.name
    }

    /// What nodeup reports on the control-plane machines, which are those that publish an address: no worker can.
    private func reports() async throws -> [AgentStatus] {
        var machines: [String] = []
        do {
            let endpoints = try await PublishedEndpoints(
                of: layout.clusterName,
                in: ClusterRepository(reopening: store)
            )
            machines = endpoints.signed.keys.sorted()
        } catch StoreError.corrupt {}
        let keys = machines.compactMap { try? layout.status(of: "nodeup", on: $0) }
        return try await store.read(keys)
            .compactMap { MachineReport.status(in: $0.value, at: $0.key) }
    }

    private static func keyset(in object: StoredObject) -> Keyset? {
        try? JSONDecoder().decode(Keyset.self, from: Data(object.bytes))
    }
}

extension ClusterRepository {
    /// Refuses to continue if the store has lost private keys that machines use.
    ///
    /// - Throws: ``Failure`` `keyset-lost`.
    package func refuseLostKeysets(of cluster: String) async throws {
        if try await keyringPlace(of: cluster).available() != nil {
            let opened = try await secrets(of: cluster)
            if try await !opened.isForeign() {
                _ = try await opened.keysets()
                return
            }
        }
        let usage = KeysetUsage(store: store, layout: ClusterLayout(clusterName: cluster))
        let lost = try await usage.lost()
        guard lost.isEmpty else { throw await usage.loss(of: lost) }
    }
}
