// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import PKI
import StateStore
import Testing

@testable import Protokube

/// Which requests for a certificate are answered, under the policies of both roles.
struct RenewalStepTests {
    enum Flaw: CaseIterable {
        case otherKey, otherNodesCertificate, borrowedCertificate, otherAuthority
        case nodeDeleted, machineDeleted, nodeReady, machineOff
    }

    private let now = Date()
    private let layout = ClusterLayout(clusterName: "demo.example.com")
    private let store = MemoryStore()
    private let key = ReaderKey(reader: .node)
    private let authority: Keyset
    private let worker: CertificateRenewal

    init() throws {
        authority = try KeysetGenerator.certificateAuthority(name: "a", commonName: "a", now: now - 1e7)
        let access = StoreAccess(of: .node, in: layout, instance: "nodes-1")
        worker = try CertificateRenewal(of: "nodes-1", in: RestrictedStore(store, to: access), layout: layout)
    }

    private func answer(despite flaw: Flaw? = nil, after seconds: TimeInterval = 0) async throws -> String? {
        let stranger = try KeysetGenerator.certificateAuthority(name: "a", commonName: "a", now: now - 1e7)
        let issuer = CertificateIssuer(keyset: flaw == .otherAuthority ? stranger : authority)
        let name = flaw == .otherNodesCertificate ? "nodes-2" : "nodes-1"
        let ended = try (0..<2).map { _ in
            try CertificateInspector.holder(of: issuer.joinCertificate(of: name, now: now - 1e6))
        }
        let prove = ended[flaw == .borrowedCertificate ? 1 : 0].sign
        try await worker.ask(with: key, certificate: ended[0].certificate, prove: prove)

        let identity = try (flaw == .otherKey ? ReaderKey(reader: .node) : key).renewalIdentity
        let node: JSONValue = [
            "metadata": ["name": "nodes-1", "annotations": .object([NodeAnnotation.renewalKey: .string(identity)])],
            "status": [
                "conditions": [["type": "Ready", "status": .string(flaw == .nodeReady ? "True" : "Unknown")]],
                "addresses": [["type": "InternalIP", "address": "10.0.0.3"]],
                "daemonEndpoints": ["kubeletEndpoint": ["Port": 10250]],
            ],
        ]
        let step = RenewalStep(
            clusterName: layout.clusterName,
            nodes: { flaw == .nodeDeleted ? [] : [node] },
            open: {
                #expect(flaw != .nodeReady && flaw != .machineOff, "the store is left alone at rest")
                return RestrictedStore(store, to: StoreAccess(of: .controlPlane, in: layout))
            },
            addresses: { flaw == .machineDeleted ? [:] : ["nodes-1": "10.0.0.3"] },
            authority: { authority },
            decides: { true },
            listening: { flaw == .machineOff ? [] : Set($0) },
            now: { now + seconds }
        )
        try await step.converge(SilentObserver())
        return try await worker.answer(openedWith: key)
    }

    @Test func aWorkerIsAnsweredOnceAnHour() async throws {
        let first = try #require(await answer())
        #expect(CertificateInspector.isJoinCertificate(first, of: "nodes-1", issuedByAnyOf: authority.bundle))
        #expect(try await answer(after: 3500) == first)
        let second = try await answer(after: 1e6)
        #expect(second != first)
        #expect(try await answer(after: 0) != second, "the date of a wrong clock holds up nothing")
    }

    @Test(arguments: Flaw.allCases) func nobodyElseIs(flaw: Flaw) async throws {
        #expect(try await answer(despite: flaw) == nil)
    }
}
