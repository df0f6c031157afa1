// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import TestSupport
import Testing

@testable import Nodeup

/// The verdicts on a machine at rest.
struct HealthCheckTests {
    private let machine: RunningMachine

    init() async throws { machine = try await RunningMachine() }

    /// One for every ten seconds.
    private func reports(minutes: Int) async throws -> [HealthReport] {
        var check = HealthCheck(try machine.context())
        var reports: [HealthReport] = []
        for _ in 0..<minutes * 6 {
            reports.append(await check.look().report)
            machine.clock.advance(by: .seconds(10))
        }
        return reports
    }

    @Test func oneExitIsNoFault() async throws {
        await machine.restart("kubelet.service", lifetime: 500)
        machine.clock.advance(by: .seconds(500))
        let verdicts = try await reports(minutes: 1).map(\.verdict)
        #expect(verdicts.first == .unknown && verdicts.last == .passed && !verdicts.contains(.failed))
    }

    @Test func aMachineHasPassedOnceOnlyWhileNothingButTimeIsLacking() async throws {
        await machine.restart("nodeup-discovery.service")
        let passing = try await reports(minutes: 1)
        #expect(passing.first?.verdict == .unknown && passing.first?.hasPassedOnce == true)
        #expect(passing.last?.verdict == .passed && passing.last?.hasPassedOnce == nil)
        await machine.restart("nodeup-discovery.service")
        await machine.set(api: .down)
        #expect(try await reports(minutes: 1).allSatisfy { $0.hasPassedOnce == nil })
    }

    @Test func aSlowLoopOfExitsIsAFaultThatStays() async throws {
        await machine.restart("nodeup-discovery.service", lifetime: 50)
        #expect(
            try await reports(minutes: 5).suffix(8).allSatisfy {
                $0.verdict == .failed && $0.reasons[0].code == "service-exits"
            }
        )
    }

    @Test func repairsAreNoLoopOfExits() async throws {
        var check = HealthCheck(try machine.context())
        for _ in 0..<3 {
            await machine.restart("kubelet.service", lifetime: 0)
            for verdict in [HealthReport.Verdict.failed, .passed] {
                for _ in 0..<6 {
                    _ = await check.look()
                    machine.clock.advance(by: .seconds(10))
                }
                #expect(await check.look().report.verdict == verdict)
                if verdict == .failed { await machine.startBeforeRestart("kubelet.service") }
            }
        }
    }

    @Test func whatCannotBeReadHasNotPassed() async throws {
        try await machine.node.remove("/proc/7/cmdline")
        let reports = try await reports(minutes: 2)
        #expect(reports.first?.verdict == .unknown && reports.last?.reasons.map(\.code) == ["check-failed"])
    }

    @Test func anAPIServerThatIsDownIsNoFault() async throws {
        await machine.set(api: .down)
        #expect(try await reports(minutes: 5).allSatisfy { $0.verdict == .unknown })
    }

    @Test(
        .tier(.integration),
        arguments: [
            ("/proc/net/fib_trie", "|-- 10.0.0.21\n/32 host LOCAL\n", "address-missing"),
            ("/proc/7/cmdline", "kubelet\0--node-ip=10.0.0.20", "kubelet-flags-differ"),
            ("/etc/hosts", "", "hosts-entry-lost"), ("/etc/kubernetes/pki/ca.crt", "", "certificate-damaged"),
        ]
    )
    func aHarmIsNamedWithinAMinute(path: String, text: String, code: String) async throws {
        await machine.node.change { $0.put(text, at: FilePath(path)) }
        let last = try await reports(minutes: 1).last
        #expect(last?.verdict == .failed && last?.reasons.map(\.code) == [code])
    }

    @Test(arguments: ["empty", "missing", "with another key"])
    func aDamagedCertificateIsRequestedAgainWithItsCopy(damage: String) async throws {
        let path = RunningMachine.certificate
        let good = try #require(await machine.node.text(at: path))
        let halves = try [good, RunningMachine.pair()].map { $0.split(separator: "-----END CERTIFICATE-----") }
        let mixed = "\(halves[0][0])-----END CERTIFICATE-----\(halves[1][1])"
        await machine.node.change { $0.put(damage == "empty" ? "" : mixed, at: path) }
        if damage == "missing" { try await machine.node.remove(path) }

        var check = HealthCheck(try machine.context())
        try await check.look().symptoms.first?.repair?(machine.node)
        #expect(try await machine.node.text(at: "/var/lib/kubelet/join.pem") == good)
        #expect(try await machine.node.status(of: path) == nil)
        #expect(await check.look().repairs == [])
    }
}
