// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeTesting
import StateStore
import Testing

@testable import Protokube

@Suite struct KubeProxyHoldTests {
    private let fixture = Fixture()
    private let idle: IdleStore

    /// protokube is at rest, so its store repeats answers, apart from those about a new generation.
    init() async {
        idle = IdleStore(url: "memory://", layout: fixture.layout, now: { .zero }, open: { [fixture] in fixture.store })
        _ = await idle.isQuiet(since: .zero)
        await idle.note("main", isIdle: true)
    }

    private func serve(_ minors: Int...) async throws {
        for (index, minor) in minors.enumerated() {
            var record = EndpointRecord(address: "10.3.0.\(index)", port: 443, updated: .distantPast)
            record.minor = minor
            try await APIEndpoints(store: fixture.store, layout: fixture.layout).publish(record, of: "cp-\(index)")
        }
    }

    /// The generation of each add-on.
    private func generations() async throws -> [String?] {
        try await idle.forget(fixture.layout.head())
        let source = AddonSource(nodeState: fixture.nodeState, clusterState: ClusterState(boot: Bench.boot) { idle })
        return try await source.current().set.addons.map { $0.objects.first?["data"]?["generation"]?.string }
    }

    @Test func kubeProxyWaitsForTheLastAPIServerAndNothingElseDoes() async throws {
        try await fixture.seal()
        try await serve(20, 20)
        let first = try await fixture.publish(addons: ["bootstrap", "kube-proxy"])
        #expect(try await generations() == ["1", "1"])
        try await fixture.publish(addons: ["bootstrap", "kube-proxy"], previous: first, version: "1.21.1")
        #expect(try await generations() == ["2", "1"])
        try await serve(21, 20)
        #expect(try await generations() == ["2", "1"])
        try await serve(21, 21)
        #expect(try await generations() == ["2", "2"])
    }
}
