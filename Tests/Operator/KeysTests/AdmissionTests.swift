// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import NodeTesting
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Nodeup

/// A new worker takes its keys from the control plane, and from nobody else who writes to the store.
@Suite("admissions") struct AdmissionTests {
    private static let worker = Bench.admittedWorker

    enum Forgery: CaseIterable {
        case noCertificate
        case anotherAuthority
        /// What a worker has.
        case anotherNode
        case anotherPrivateKey
        case garbage
        case removal

        var isAnswer: Bool { self != .garbage && self != .removal }

        func commit(in bench: Bench) async throws {
            let admission = try bench.admission()
            let place = try ClusterLayout(clusterName: "demo.example.com").admission(of: worker)
            var keys = try await bench.keys(ofInstance: worker)
            let other = try await bench.keys(ofInstance: "i-00000000000000000").machine.joinCertificate
            switch self {
            case .noCertificate: keys.machine.joinCertificate = nil
            case .anotherAuthority:
                let name = KeysetName.kubernetes
                let own = try KeysetGenerator.certificateAuthority(
                    name: name,
                    commonName: name,
                    now: bench.now,
                    years: 1
                )
                keys.machine.joinCertificate = try CertificateIssuer(keyset: own).joinCertificate(
                    of: worker,
                    now: bench.now
                )
            case .anotherNode: keys.machine.joinCertificate = other
            case .anotherPrivateKey:
                let end = "-----END CERTIFICATE-----"
                let parts = [keys.machine.joinCertificate, other].map { ($0 ?? "").components(separatedBy: end) }
                keys.machine.joinCertificate = parts[0][0] + end + parts[1][1]
            case .garbage:
                try await bench.store.write([1], to: place, when: .always)
                return
            case .removal: return try await bench.store.remove(place, when: .always)
            }
            try await admission.grant(keys, to: #require(await admission.request()))
        }
    }

    /// Lets the worker ask, while others act in each of its pauses.
    private func ask(
        in bench: Bench,
        _ others: @escaping @Sendable (Int) async throws -> Void
    ) async throws
        -> IssuedKeys
    {
        let boot = BootConfig(
            store: bench.store.url,
            clusterName: "demo.example.com",
            instanceGroup: "nodes",
            instance: Self.worker,
            address: "10.64.0.3",
            trust: try await bench.repository.currentKeyring(of: "demo.example.com").trust
        )
        let clock = TestClock { pause in
            do { try await others(pause) } catch { Issue.record(error) }
        }
        let config = try await boot.configuration(in: bench.store, after: nil, now: bench.now).config
        return try await InstanceKeys(boot: boot, store: bench.store, node: FakeNode(), clock: clock)
            .admission(under: config) { ["subject": $0] }
    }

    @Test(arguments: Forgery.allCases) func aWorkerAsksAgainAfter(_ forgery: Forgery) async throws {
        let bench = try await Bench.withAdmission()
        let (admission, genuine) = (try bench.admission(), try await bench.keys(ofInstance: Self.worker))
        let keys = try await ask(in: bench) { pause in
            if pause == 1 { return try await forgery.commit(in: bench) }
            try await admission.grant(genuine, to: #require(await admission.request()))
        }
        #expect(keys == genuine)
        let text = await bench.run("validate cluster demo.example.com").exited(2).text
        #expect(text.contains("admission/\(Self.worker).json had a forged answer") == forgery.isAnswer, "\(text)")
    }

    @Test func aWorkerThatGetsOnlyAForgeryNamesIt() async throws {
        let bench = try await Bench.withAdmission()
        let code = await refusalCode {
            _ = try await ask(in: bench) { if $0 == 1 { try await Forgery.anotherNode.commit(in: bench) } }
        }
        #expect(code == "admission-forged")
        #expect(await refusalCode { _ = try await ask(in: bench) { _ in } } == "not-admitted")
        #expect(await !bench.run("validate cluster demo.example.com").exited(2).text.contains("admission/"))
    }
}
