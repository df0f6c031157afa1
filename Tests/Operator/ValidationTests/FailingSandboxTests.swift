// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import KubeAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import TurnTesting
@testable import Validation

/// What `validate` makes of pods that get no sandbox.
struct FailingSandboxTests {
    private static let start = "Failed to create pod sandbox: rpc error: code = Unknown desc = "
    private static let setup = "failed to setup network for sandbox \"37d6\": "
    private static let bridge = setup + "plugin type=\"bridge\" failed (add): "
    private static let foreign = bridge + "\"cni0\" already has an IP address different from 10.88.0.1/16"
    private static let full = bridge + "failed to allocate for range 0: no IP addresses available in range set"
    private static let docker =
        "failed to set up sandbox container \"7ded\" network for pod \"new\": networkPlugin cni failed to set up pod"

    private func time(_ age: Double) -> JSONValue {
        .string(Date(timeIntervalSince1970: 1_700_000_000 - age).formatted(.iso8601))
    }

    private func pod(_ name: String = "new", age: Double = 300, runs: Bool = false) -> JSONValue {
        let state: JSONValue = runs ? ["running": [:]] : ["waiting": ["reason": "ContainerCreating"]]
        return [
            "metadata": [
                "name": .string(name), "namespace": "web", "uid": .string(name), "creationTimestamp": time(age),
            ],
            "spec": ["nodeName": "nodes-1"],
            "status": ["phase": runs ? "Running" : "Pending", "containerStatuses": [["state": state]]],
        ]
    }

    private func event(_ words: String, first: Double = 290, last: Double = 5, reason: String? = nil) -> JSONValue {
        [
            "reason": .string(reason ?? "FailedCreatePodSandBox"), "involvedObject": ["uid": "new"],
            "message": .string("(combined from similar events): " + Self.start + words),
            "firstTimestamp": time(first), "lastTimestamp": time(last),
        ]
    }

    private func report(
        _ pods: [JSONValue],
        _ events: [JSONValue],
        readyFor age: Double = 3600
    ) async throws -> ValidationReport {
        let bench = try await ValidateTests().healthy()
        let ready: JSONValue = ["type": "Ready", "status": "True", "lastTransitionTime": time(age)]
        bench.kube.nodes[0] = bench.kube.nodes[0].merged(with: ["status": ["conditions": [ready]]])
        (bench.kube.pods, bench.kube["events"]) = (pods, events)
        let cluster = try await bench.repository.resolved("demo.example.com")
        return try await .validating(cluster, in: bench.repository, world: bench)
    }

    private func says(_ report: ValidationReport) -> Bool {
        (report.problems + report.warnings).contains { $0.message.contains("kubelet says") }
    }

    @Test(arguments: [foreign, full, docker]) func theNodeFailsWithKubeletsWords(words: String) async throws {
        let problems = try await report([pod(), pod("old", age: 3000, runs: true)], [event(words)]).problems
        #expect(problems.map(\.name) == ["nodes-1"])
        #expect(problems.allSatisfy { $0.message.contains("kubelet says: \(Self.start)\(words);") })
    }

    @Test func itLastsWhileKubeletHoldsItsEventsBack() async throws {
        #expect(try await !report([pod()], [event(Self.foreign, last: 270)]).isValid)
    }

    @Test func aPodFromBeforeARebootCounts() async throws {
        let status: JSONValue = [
            "phase": "Running", "conditions": [["type": "PodReadyToStartContainers", "status": "False"]],
            "containerStatuses": [["state": ["terminated": ["reason": "Unknown"]]]],
        ]
        #expect(try await !report([pod(age: 9000).merged(with: ["status": status])], [event(Self.full)]).isValid)
    }

    @Test func eventsOutliveTheFault() async throws {
        let (failure, pull) = (event(Self.foreign), event("", first: 2, last: 2, reason: "Pulling"))
        let successor = pod().merged(with: ["metadata": ["uid": "another"]])
        for pods in [[], [pod(runs: true)], [successor]] { #expect(try await !says(report(pods, [failure]))) }
        #expect(try await !says(report([pod()], [failure, pull])))
    }

    @Test func briefFailuresAreNone() async throws {
        #expect(try await !says(report([pod()], [event(Self.foreign, first: 40)])))
        #expect(try await !says(report([pod()], [event(Self.foreign, first: 200, last: 200)])))
        #expect(try await !says(report([pod()], [event(Self.foreign)], readyFor: 30)))
    }

    @Test(arguments: [
        "failed to create containerd task: write /proc/sys/net/ipv4/tcp_syncookies: invalid argument",
        "failed to get sandbox runtime: no runtime for \"kata\" is configured",
        setup + "get cni namespace options: reading pod bandwidth annotations: resource is unreasonably small",
        setup + "plugin type=\"portmap\" failed (add): unable to setup DNAT",
    ])
    func aPodsOwnFaultIsAWarning(words: String) async throws {
        let found = try await report([pod()], [event(words)])
        #expect(found.isValid && found.warnings.contains { $0.name == "web/new" && $0.message.contains(words) })
    }

    @Test func onlyAPodsOwnNetworkExcusesTheNode() async throws {
        for (key, isValid) in [("k8s.v1.cni.cncf.io/networks", true), ("prometheus.io/scrape", false)] {
            let annotated = pod().merged(with: ["metadata": ["annotations": .object([key: "a"])]])
            #expect(try await report([annotated], [event(Self.full)]).isValid == isValid)
        }
    }

    @Test func aLaterPodThatWorksExcusesTheNodeUnlessItsRangeIsFull() async throws {
        let pods = [pod(), pod("later", age: 100, runs: true)]
        #expect(try await report(pods, [event(Self.foreign)]).isValid)
        #expect(try await !report(pods, [event(Self.full)]).isValid)
    }
}
