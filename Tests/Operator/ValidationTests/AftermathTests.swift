// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import KubeAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// What `validate` makes of an API that still shows the time before a reboot, a restore or a recovery.
struct AftermathTests {
    private static let restored = Date(timeIntervalSince1970: 86400)
    private static let node = TestKube.readyNode("a")

    private static func pod(container: String = "old", address: String = "10.0.0.2", node: String = "a") -> JSONValue {
        let started = container == "old" ? "1970-01-01T00:00:00Z" : "1970-01-02T00:00:05Z"
        let status: JSONValue = [
            "name": "web", "containerID": .string(container), "state": ["running": ["startedAt": .string(started)]],
        ]
        return [
            "metadata": ["namespace": "shop", "name": "web", "creationTimestamp": "1970-01-01T00:00:00Z"],
            "spec": ["nodeName": .string(node), "containers": [["name": "web"]]],
            "status": [
                "phase": "Running", "conditions": [["type": "Ready", "status": "True"]], "containerStatuses": [status],
                "podIPs": [["ip": .string(address)]],
            ],
        ]
    }

    /// The subjects of the problems; `kubelet` is what really runs, or `nil` if it does not answer.
    private func problems(
        shown: JSONValue,
        kubelet: [JSONValue]?,
        booted: Date? = nil,
        after age: Double = 10
    ) async throws -> [String] {
        var observation = ClusterObservation(taken: Self.restored + age)
        observation.nodes = [Self.node]
        observation.pods = [shown]
        var report = AgentStatus.sample("a", .converged)
        report.started = .distantPast
        report.booted = booted
        observation.board = StatusBoard(reports: [report])
        let kube = TestKube()
        let labels: JSONValue = [
            "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
            "kubernetes.io/service-name": "web",
        ]
        let slice: JSONValue = [
            "metadata": ["namespace": "shop", "labels": labels],
            "endpoints": [["addresses": ["10.0.0.2"], "conditions": ["ready": true], "targetRef": ["name": "web"]]],
        ]
        kube["endpointslices"] = [slice]
        kube.hooks.proxy = { path in
            guard let kubelet else { throw KubeError(code: 503, reason: "ServiceUnavailable", message: "no route") }
            return ["pods", "runningpods/"].contains { path == "/api/v1/nodes/a/proxy/\($0)" }
                ? ["items": .array(kubelet)] : .null
        }
        let cluster = try SampleSpecs.resolved("")
        return try await StaleStatuses(
            cluster: cluster,
            observation: observation,
            api: kube,
            etcdChanged: Self.restored,
            clock: ContinuousClock()
        )
        .problems().map(\.name)
    }

    @Test func aStatusCountsOnlyIfKubeletConfirmsIt() async throws {
        let before = Self.pod()
        #expect(try await problems(shown: before, kubelet: [before]) == [])
        #expect(try await problems(shown: before, kubelet: []) == ["a"])
        #expect(try await problems(shown: before, kubelet: [Self.pod(container: "new")]) == ["a"])
        #expect(try await problems(shown: before, kubelet: nil) == ["a"])
        #expect(try await problems(shown: before, kubelet: [before], booted: Self.restored - 3600) == ["a"])
    }

    @Test func aClusterAtRestIsNotAsked() async throws {
        #expect(try await problems(shown: Self.pod(), kubelet: nil, after: 301) == [])
        #expect(try await problems(shown: Self.pod(container: "new"), kubelet: nil) == [])
    }

    @Test func aRebootCountsHoweverLongTheAPIWasDownAfterIt() async throws {
        #expect(try await problems(shown: Self.pod(), kubelet: [], booted: Self.restored, after: 3600) == ["a"])
        // So it looks if the machine's clock was wrong while it booted.
        #expect(try await problems(shown: Self.pod(), kubelet: [Self.pod()], booted: Self.restored, after: 3600) == [])
    }

    @Test func aServiceMustNotLeadToAFormerAddress() async throws {
        #expect(
            try await problems(shown: Self.pod(container: "new", address: "10.0.0.9"), kubelet: nil) == ["shop/web"]
        )
        #expect(try await problems(shown: Self.pod(node: "gone"), kubelet: nil) == ["shop/web"])
    }

    @Test(arguments: [("a", true, true), ("a", false, false), ("gone", false, true)])
    func aLostDirectoryIsNamed(host: String, isWaiting: Bool, isNamed: Bool) async throws {
        let term: JSONValue = [
            "matchExpressions": [["key": "kubernetes.io/hostname", "operator": "In", "values": [.string(host)]]]
        ]
        let spec: JSONValue = [
            "local": ["path": "/opt/data"], "claimRef": ["namespace": "shop", "name": "data"],
            "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
        ]
        let kube = TestKube()
        kube["persistentvolumes"] = [
            ["metadata": ["name": "pvc-1"], "spec": spec, "status": ["phase": "Bound"]]
        ]
        let message =
            #"MountVolume.NewMounter initialization failed for volume "pvc-1" : path "/opt/data" does not exist"#
        kube["events"] = [
            [
                "involvedObject": ["namespace": "shop", "name": "web"], "reason": "FailedMount",
                "message": .string(message),
            ]
        ]
        var pod = Self.pod()
        if isWaiting { pod["status"] = ["phase": "Pending"] }
        let warnings = try await LostVolumes(cluster: "a.b", api: kube, nodes: [Self.node], pods: [pod]).warnings()
        #expect(
            warnings.map { $0.message.contains("kubectl delete pvc data --namespace shop") } == (isNamed ? [true] : [])
        )
        let closed: JSONValue = ["name": "pvc-1", "annotations": ["kopslite.io/move": "1"]]
        kube["persistentvolumes"] = [["metadata": closed, "spec": spec, "status": ["phase": "Available"]]]
        let moving = try await LostVolumes(cluster: "a.b", api: kube, nodes: [Self.node], pods: [pod]).warnings()
        #expect(moving.map { $0.message.contains("move-claim data --namespace shop") } == [true])
    }
}
