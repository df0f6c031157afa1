// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import PKI
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import Nodeup

/// Certificates that are not valid now, by a clock that is right or wrong.
struct ValidityProbeTests {
    private static let day: TimeInterval = 86400

    private let machine: RunningMachine
    private let authority: Keyset
    private let store = MemoryStore()
    private var node: FakeNode { machine.node }

    init() async throws {
        machine = try await RunningMachine()
        authority = try KeysetGenerator.certificateAuthority(
            name: "a",
            commonName: "a",
            now: Fixture.now - 9 * Self.day
        )
    }

    /// Gives the worker certificates that last a day.
    private func probe(issuedDaysAgo days: Double, clockAhead: Double = 0) async throws -> ValidityProbe {
        let pem = try CertificateIssuer(keyset: authority)
            .joinCertificate(of: "nodes-1", now: Fixture.now - days * Self.day)
        await node.change { machine in
            for path in NodePaths.requestedCertificates + [NodePaths.spareCertificate, JoinCertificateTask.path] {
                machine.put(pem, at: path)
            }
        }
        await RenewalKey.provide(on: node)
        await node.forgetEffects()
        var inputs = machine.inputs
        inputs.config.certificateAuthorities[KeysetName.kubernetes] = authority.bundle
        var context = try machine.context(inputs)
        context.now = { Fixture.now + clockAhead * Self.day }
        return ValidityProbe(context: context, open: { [store] _, _ in store })
    }

    private func answer(by signer: Keyset, at time: Date) async throws -> String {
        let layout = ClusterLayout(clusterName: "demo.example.com")
        let renewal = try CertificateRenewal(of: "nodes-1", in: store, layout: layout)
        let key = try #require(await RenewalKey.read(on: node))
        let request = try #require(await renewal.request(signedBy: key.renewalIdentity))
        #expect(!request.certificate.contains("PRIVATE"))
        let pem = try CertificateIssuer(keyset: signer).joinCertificate(of: "nodes-1", now: Fixture.now)
        try await renewal.grant(to: request, at: time) { pem }
        return pem
    }

    @Test(arguments: [5.0, -5.0]) func aWorkerAsksAndTakesOnlyItsAuthoritysAnswer(days: Double) async throws {
        let probe = try await probe(issuedDaysAgo: days)
        let symptom = try #require(await probe.symptoms().first)
        let end = (Fixture.now + (1 - days) * Self.day).formatted(.iso8601)
        #expect(symptom.failure.message.contains("kubelet-client-current.pem") && symptom.failure.message.contains(end))
        #expect(symptom.failure.hint?.contains("kopslite delete instance nodes-1") == true)
        await HealthCheck.repair([symptom], on: node)
        let stranger = try KeysetGenerator.certificateAuthority(name: "a", commonName: "a", now: Fixture.now)
        _ = try await answer(by: stranger, at: Fixture.now - Self.day)
        await HealthCheck.repair([symptom], on: node)
        #expect(await node.effects.isEmpty)

        let pem = try await answer(by: authority, at: Fixture.now)
        await HealthCheck.repair([symptom], on: node)
        #expect(try await node.text(at: JoinCertificateTask.path) == pem)
        #expect(await node.effects.last == "changeUnit kubelet.service restart")
        #expect(try await CertificateProbe(context: probe.context).symptoms().isEmpty)
    }

    @Test(arguments: [400.0, -400.0]) func aWrongClockCostsAWorkerNoCertificate(days: Double) async throws {
        let probe = try await probe(issuedDaysAgo: 0, clockAhead: days)
        #expect(try await probe.symptoms().map(\.kind) == [.warning])
        await machine.set(api: .down)
        #expect(try await probe.symptoms().map { $0.repair == nil } == [true])
    }

    @Test func aRefusalIsNoAPIServerThatIsAway() async throws {
        await machine.set(api: .refusing)
        var check = HealthCheck(try machine.context())
        _ = await check.look()
        machine.clock.advance(by: .seconds(60))
        let report = await check.look().report
        #expect(report.verdict == .failed && report.reasons.map(\.code) == ["certificate-refused"])
    }

    @Test func aControlPlaneReplacesThoseFromTheFutureWithoutItsAPI() async throws {
        await machine.set(api: .down)
        let plane = try await RenewRunTests.machine(-1)
        await plane.change {
            $0.put("[Service]\n", at: "/etc/systemd/system/kubelet.service")
            $0.units["kubelet.service"] = FakeMachine.Unit()
            $0.units["kubelet.service"]?.isActive = true
        }
        var context = try machine.context(await SealedInputs.read(from: plane), on: plane)
        // Before the authorities have begun.
        context.now = { Date() - 3000 * Self.day }
        #expect(try await ValidityProbe(context: context).symptoms().map { $0.repair == nil } == [true])

        context.now = { Date() }
        await HealthCheck.repair(try await ValidityProbe(context: context).symptoms(), on: plane)
        #expect(try await ValidityProbe(context: context).symptoms().isEmpty)
        #expect(await plane.effects.filter { $0.hasPrefix("changeUnit") } == ["changeUnit kubelet.service restart"])
    }
}
