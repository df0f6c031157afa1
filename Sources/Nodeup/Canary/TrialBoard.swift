// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import Turns

/// The control planes' `TrialReport`s in the store, which carry the same code as etcd's records.
struct TrialBoard: Sendable {
    private struct Keys: AuthenticationKeys {
        let node: any NodeReader
        let named: [String]?

        func authentication(toRead kind: ProtectedObject, of cluster: String) async throws -> Authentication? {
            Authentication(by: try await authenticators())
        }

        func authenticator(
            toWrite kind: ProtectedObject,
            of cluster: String,
            in store: any StateStore
        ) async throws -> ObjectAuthenticator? {
            try await authenticators().first
        }

        private func authenticators() async throws -> [ObjectAuthenticator] {
            try await MachineSecrets.key(on: node).keys(named: named).map { ObjectAuthenticator($0) }
        }
    }

    private let store: any StateStore
    private let layout: ClusterLayout
    private let group: String

    init(of config: NodeConfig, in store: any StateStore, on node: any NodeReader) {
        self.store = AuthenticatedStore(store, keys: Keys(node: node, named: config.readerKeys))
        layout = ClusterLayout(clusterName: config.clusterName)
        group = config.instanceGroup
    }

    /// By instance group; a control plane whose report cannot be parsed is silent.
    func others() async throws -> [String: TrialReport] {
        let own = try layout.trialReport(of: group)
        var reports: [String: TrialReport] = [:]
        for (key, object) in try await store.read(store.list(layout.trialReports()).filter { $0 != own }) {
            guard let name = key.parts.last?.dropLast(".json".count) else { continue }
            reports[String(name)] = try? JSONDecoder().decodeBounded(TrialReport.self, from: object.bytes)
        }
        return reports
    }

    func publish(_ report: TrialReport) async throws {
        try await store.write(encodeForStore(report), to: layout.trialReport(of: group), when: .always)
    }
}
