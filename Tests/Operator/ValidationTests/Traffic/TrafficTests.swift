// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI
import NodeTesting
import Synchronization
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// What `validate --deep` makes of its pods' findings; the end-to-end case `validate-deep` runs the pods themselves.
@Suite struct TrafficTests {
    private typealias Checks = [TrafficCheck.Kind: TrafficCheck]
    private static let three = ["a", "b", "c"].map { ProbedCluster.node($0) }

    /// Every run also has to leave nothing behind.
    private func run(
        on api: ProbedCluster,
        cloud: String = "openstack",
        fields: String = "",
        options: TrafficOptions = TrafficOptions()
    ) async throws -> Checks {
        let checks = await TrafficValidation(
            cluster: try SampleSpecs.resolved(fields, in: cloud),
            namespace: ProbeNamespace(api: api.kube, world: Bench()),
            options: options
        ).run { _ in }
        #expect(api.objects.isEmpty)
        #expect(checks.map(\.kind).filter { $0 != .cleanup } == options.kinds)
        return Dictionary(checks.map { ($0.kind, $0) }) { $1 }
    }

    private func run(
        cloud: String = "openstack",
        fields: String = "",
        options: TrafficOptions = TrafficOptions(),
        _ change: (inout ProbedCluster.Faults) -> Void
    ) async throws -> Checks {
        var faults = ProbedCluster.Faults()
        change(&faults)
        return try await run(
            on: ProbedCluster(nodes: Self.three, faults: faults),
            cloud: cloud,
            fields: fields,
            options: options
        )
    }

    private func expect(_ check: TrafficCheck?, is status: TrafficCheck.Status, saying words: String...) {
        #expect(check?.status == status && words.allSatisfy { check?.message.contains($0) == true }, "\(check as Any)")
    }

    @Test(arguments: [("", "denies and admits"), ("denied", "a policy denies them"), ("admitted", "drops too much")])
    func aPolicyHasToDenyAndToAdmit(wronged: String, words: String) async throws {
        var options = TrafficOptions()
        options.checksPolicy = true
        let checks = try await run(options: options) { $0.wronged = wronged }
        expect(checks[.policy], is: wronged.isEmpty ? .passed : .failed, saying: words)
    }

    @Test func aHealthyClusterPassesEveryCheck() async throws {
        let checks = try await run { _ in }
        #expect(checks.values.allSatisfy { $0.status == .passed }, "\(checks)")
        expect(checks[.pods], is: .passed, saying: "6 paths")
    }

    @Test(arguments: [
        ("openstack", "", "UDP port 8472"), ("local", "", "the pods' addresses, 100.96.0.0/11"),
        ("aws", "networking: {calico: {}}", "TCP port 179 and IP protocol 4"),
        ("local", "networking: {cilium: {tunnel: geneve}}", "UDP port 6081"),
        ("local", "networking: {cni: {}}", "the pod network's own pods"),
    ])
    func aBrokenPathIsNamedWithWhatAFirewallMustAdmit(cloud: String, fields: String, cause: String) async throws {
        let checks = try await run(cloud: cloud, fields: fields) { $0.findings = ["c": ["pods/b": "failed"]] }
        expect(checks[.pods], is: .failed, saying: "from c to b;", cause)
        expect(checks[.mtu], is: .unchecked)
    }

    @Test func otherFaultsAreNamedWithTheirCauses() async throws {
        let checks = try await run { faults in
            faults.findings = ["a": ["mtu/c": "failed 1450 1350", "dns": "failed"], "b": ["api": "failed"]]
            (faults.dnsHasEndpoint, faults.unreachableKubelets) = (false, ["c"])
        }
        expect(checks[.mtu], is: .failed, saying: "1450 bytes are lost from a to c", "1350 bytes pass")
        expect(checks[.dns], is: .failed, saying: "pods on a cannot", "has no endpoint")
        expect(checks[.api], is: .failed, saying: "pods on b cannot", "TCP port 443")
        for kind in [.logs, .exec] as [TrafficCheck.Kind] {
            expect(checks[kind], is: .failed, saying: "on c (", "10250")
        }
        expect(checks[.pods], is: .passed)
    }

    @Test(
        arguments: [
            ("gce", "ok 403", .failed), ("digitalocean", "ok 200", .failed), ("aws", "ok 401", .passed),
            ("aws", "ok 200", .failed), ("metal", "ok 200", .skipped),
        ] as [(String, String, TrafficCheck.Status)]
    )
    func eachCloudSaysWhichAnswersOfItsMetadataAreHarmless(
        cloud: String,
        line: String,
        status: TrafficCheck.Status
    ) async throws {
        expect(try await run(cloud: cloud) { $0.findings = ["b": ["metadata/0": line]] }[.metadata], is: status)
    }

    @Test(
        arguments: [
            (
                ["containerStatuses": [["state": ["waiting": ["reason": "ErrImagePull", "message": "no such host"]]]]],
                "--deep-image"
            ),
            (["phase": "Failed", "message": "Node didn't have enough resource: pods"], "enough resource"),
            (["phase": "Pending"], "the last warning"),
            (ProbedCluster.ended("the image has no httpd", code: 1), "has no httpd"),
            (ProbedCluster.ended(""), "must name busybox"),
        ] as [(JSONValue, String)]
    )
    func aNodeWithoutAPodIsUncheckedAndHidesNoFailure(status: JSONValue, words: String) async throws {
        var checks = try await run { ($0.statuses, $0.findings) = (["b": status], ["a": ["dns": "failed"]]) }
        expect(checks.removeValue(forKey: .dns), is: .failed)
        for check in checks.values { expect(check, is: .unchecked, saying: "could not check on b: ", words) }
    }

    @Test func whatWasNotReallyTriedIsSaid() async throws {
        let checks = try await run {
            $0.findings = ["a": ["mtu/b": "ok 1450 tcp"], "c": ["api": "failed", "service": "failed"]]
        }
        expect(checks[.mtu], is: .passed, saying: "from a to b only TCP was tried")
        expect(checks[.metadata], is: .unchecked, saying: "on c,")
    }

    @Test func onlyTaintsThatNobodyHasDeclaredKeepThePodOut() async throws {
        let taints = ["node-role.kubernetes.io/control-plane", "node.kubernetes.io/unschedulable", "team"]
        let api = ProbedCluster(nodes: zip(["a", "b", "c"], taints).map { ProbedCluster.node($0, taint: $1) })
        expect(try await run(on: api)[.pods], is: .unchecked, saying: "on c: the taint team:NoSchedule")
        #expect(api.visited == ["a", "b"])
    }

    @Test(arguments: Seeded.seeds(20, sample: 3)) func aLargeClusterIsSampledInEachGroupAndZone(
        seed: UInt64
    ) async throws {
        var random = Seeded(seed)
        let places = (0..<Int.random(in: 21...200, using: &random)).map { _ in
            (group: "g\(Int.random(in: 0..<8, using: &random))", zone: "z\(Int.random(in: 0..<3, using: &random))")
        }
        let nodes = places.enumerated().map {
            ProbedCluster.node("\($1.group)\($1.zone)-\($0)", group: $1.group, zone: $1.zone)
        }
        let api = ProbedCluster(nodes: nodes)
        expect(try await run(on: api)[.pods], is: .passed)
        let sampled = Dictionary(grouping: api.visited) { String($0.prefix(4)) }.mapValues(\.count)
        #expect(sampled == Dictionary(grouping: places) { $0.group + $0.zone }.mapValues { min($0.count, 2) })
    }

    @Test(arguments: ["/pods", "/log", "/nodes"]) func aRefusalIsNoFailure(path: String) async throws {
        let checks = try await run { faults in
            faults.before = { if $0.hasSuffix(path) { throw KubeError(code: 403, reason: "Forbidden", message: "no") } }
        }
        expect(checks[.logs], is: .unchecked, saying: "could not check", "rights")
        #expect(!checks.values.contains { $0.status == .failed })
    }

    @Test(arguments: [
        (401, "Unauthorized", "renew them"), (403, "nodes is forbidden: User \"a\" cannot list", "these rights"),
    ])
    func credentialsAreNotTakenForAPolicy(code: Int, message: String, remedy: String) async throws {
        let checks = try await run { $0.before = { _ in throw KubeError(code: code, reason: "", message: message) } }
        #expect(checks[.pods]?.message.hasSuffix(remedy) == true)
    }

    @Test func cancelledAtAnyRequestItLeavesNothing() async throws {
        for last in 1...12 {
            let count = Mutex(0)
            // A request may come from a child task, whose cancellation would not be the command's.
            let command = Mutex<Task<Checks, any Error>?>(nil)
            var faults = ProbedCluster.Faults()
            faults.before = { _ in
                let number = count.withLock { exchange(&$0, with: $0 + 1) } + 1
                if number == last { command.withLock { $0 }?.cancel() }
            }
            let api = ProbedCluster(nodes: Self.three, faults: faults)
            command.withLock { $0 = Task { try await run(on: api) } }
            expect(try await command.withLock { $0 }?.value[.pods], is: .unchecked)
        }
    }

    @Test func whatAKilledRunHasLeftIsRemovedByTheNext() async throws {
        let api = ProbedCluster(nodes: Self.three)
        try await ProbeNamespace(api: api.kube, world: Bench()).create()
        expect(try await run(on: api)[.pods], is: .passed)
    }

    @Test func theChecksThatCostMoneySayWhatIsMissing() async throws {
        var options = TrafficOptions()
        (options.checksClaim, options.checksLoadBalancer) = (true, true)
        let api = ProbedCluster(nodes: Self.three)
        let checks = try await run(on: api, options: options)
        expect(checks[.loadBalancer], is: .failed, saying: "no address: the last warning")
        expect(checks[.claim], is: .passed)
        #expect(api.patched == ["/api/v1/persistentvolumes/pvc-1234"])
        expect(try await run(options: options) { $0.bindsClaims = false }[.claim], is: .failed, saying: "no volume")
        expect(
            try await run(options: options) { $0.hasStorageClass = false }[.claim],
            is: .unchecked,
            saying: "StorageClass"
        )
    }

    @Test func aClusterThatCouldNotBeCheckedIsNotCalledReady() async throws {
        let bench = try await ValidateTests().healthy()
        bench.kube.hooks.before = { if $0.method == "POST" { throw $0.refusal(403, "Forbidden", "no") } }
        let table = await bench.run("validate cluster demo.example.com --deep")
        #expect(
            table.code == 1 && table.output.contains("could not check") && !table.output.contains("is ready"),
            "\(table.text)"
        )
        let json = try JSONValue(
            parsing: Array(await bench.run("validate cluster demo.example.com --deep -o json").exited(1).output.utf8)
        )
        #expect(json["checks"]?[0]?["status"] == "unchecked" && json["failures"]?[0]?["type"] == "Unchecked")
        await bench.refuse("validate cluster demo.example.com --deep-claim", saying: "need --deep")
    }
}
