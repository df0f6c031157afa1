// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Core
import Eviction
import Foundation
import KubeAPI
import NodeAPI
import Testing

/// The drain on an API server that a test changes between its steps.
struct DrainTests {
    private static let label = "node.kubernetes.io/exclude-from-external-load-balancers"
    private static let volume = "kubernetes.io/csi/disks^vol-1"

    private final class Cluster {
        var objects: [String: JSONValue] = [:]
        var forbidden: Set<String> = []
        var time = 1_700_000_000
        var evicted: Int?
        var policy = DrainPolicy(kinds: [NetworkBalancer.kind])
        var deadline: Int?

        var node: JSONValue {
            get { objects["/api/v1/nodes/a"] ?? .null }
            set { objects["/api/v1/nodes/a"] = newValue }
        }
        var isExcluded: Bool { node["metadata"]?["labels"]?[DrainTests.label]?.string != .none }

        init(balancer: Bool = false, volume: Bool = false) {
            for name in ["a", "b"] {
                objects["/api/v1/nodes/\(name)"] = [
                    "metadata": ["name": .string(name), "annotations": [:], "labels": [:]],
                    "spec": ["unschedulable": false], "status": ["conditions": [["type": "Ready", "status": "True"]]],
                ]
            }
            objects["/api/v1/pods"] = ["items": [["metadata": ["name": "db-0", "namespace": "default"]]]]
            objects["/api/v1/services"] = ["items": [["spec": ["type": balancer ? "LoadBalancer" : "NodePort"]]]]
            guard volume else { return }
            node["status"]?["volumesInUse"] = [.string(DrainTests.volume)]
            attach(true)
        }

        func attach(_ isAttached: Bool) {
            let attachment: JSONValue = ["spec": ["nodeName": "a", "source": ["persistentVolumeName": "pv-1"]]]
            objects["/apis/storage.k8s.io/v1/volumeattachments"] = ["items": isAttached ? [attachment] : []]
        }

        /// A new value each time, as if another control plane went on.
        func drain(_ owner: Drain.Owner = .update) -> Drain {
            let eviction = PodEviction { [self] path in
                if forbidden.contains(path) { throw KubeError(code: 403, reason: "Forbidden", message: path) }
                if path == "/api/v1/nodes" { return ["items": [node, objects["/api/v1/nodes/b"] ?? .null]] }
                return objects[String(path.prefix { $0 != "?" })] ?? .null
            } create: { [self] _, _ in
                evicted = time
                objects["/api/v1/pods"] = ["items": []]
            }
            var drain = Drain(for: owner, at: Date(timeIntervalSince1970: Double(time)), eviction: eviction) {
                [self] patch, path in objects[path] = Self.merging(patch, into: objects[path] ?? .null)
            }
            drain.policy = policy
            drain.deadline = deadline.map { Date(timeIntervalSince1970: Double($0)) }
            return drain
        }

        /// Adds a Service with annotations of AWS, which are given as `NAME=VALUE NAME=VALUE`.
        func addBalancer(_ annotations: String) {
            var service: JSONValue = ["metadata": ["annotations": [:]], "spec": ["type": "LoadBalancer"]]
            for pair in annotations.split(separator: " ").map({ $0.split(separator: "=") }) {
                let key = "service.beta.kubernetes.io/aws-load-balancer-\(pair[0])"
                service["metadata"]?["annotations"]?[key] = .string(String(pair[1]))
            }
            let others = objects["/api/v1/services"]?["items"]?.array ?? []
            objects["/api/v1/services"] = ["items": .array(others + [service])]
        }

        /// Returns the seconds that the drain has taken, and its warnings.
        func run(meanwhile: (Int) -> Void = { _ in }) async throws -> (seconds: Int, warnings: [String]) {
            for second in 0..<1000 {
                meanwhile(second)
                if case .done(let warnings) = try await drain().advance(["a"]) { return (second, warnings) }
                time += 1
            }
            throw CancellationError()
        }

        private static func merging(_ patch: JSONValue, into old: JSONValue) -> JSONValue {
            guard let fields = patch.object else { return patch }
            var merged = old.object ?? [:]
            for (name, value) in fields {
                merged[name] = value == .null ? .none : .some(merging(value, into: merged[name] ?? .null))
            }
            return .object(merged)
        }
    }

    @Test func withoutBalancersOrVolumesOnlyPodsAreAwaited() async throws {
        let result = try await Cluster().run()
        #expect(result.seconds == 1 && result.warnings.isEmpty)
    }

    @Test(arguments: ["service", "ingress", "forbidden"])
    func aNodeLeavesTheBalancersBeforeItsPodsAndOutlivesTheirConnections(cause: String) async throws {
        let cluster = Cluster(balancer: cause == "service")
        let ingress: JSONValue = ["status": ["loadBalancer": ["ingress": [["hostname": "alb"]]]]]
        if cause == "ingress" { cluster.objects["/apis/networking.k8s.io/v1/ingresses"] = ["items": [ingress]] }
        if cause == "forbidden" { cluster.forbidden = ["/api/v1/services"] }
        let start = cluster.time
        let result = try await cluster.run { #expect(cluster.isExcluded == ($0 > 0)) }
        #expect(cluster.evicted == start + BalancerWaits.standard.deregistration)
        #expect(result.seconds == BalancerWaits.standard.connections)
    }

    @Test(arguments: [
        ("", [15, 60, 30]), ("type=nlb", [180, 225, 180]), ("type=external nlb-target-type=instance", [180, 225, 180]),
        ("type=external nlb-target-type=ip", [15, 60, 30]),
    ])
    func theSlowestKindOfBalancerDecidesTheWaits(annotations: String, waits: [Int]) async throws {
        let cluster = Cluster(balancer: true)
        cluster.addBalancer(annotations)
        #expect(try await self.waits(of: cluster) == waits)
    }

    @Test func aStatedWaitReplacesOnlyItsOwn() async throws {
        let cluster = Cluster()
        cluster.addBalancer("type=nlb")
        cluster.policy = DrainPolicy(settings: DrainSettings(deregistration: 40), kinds: [NetworkBalancer.kind])
        #expect(try await waits(of: cluster) == [40, 225, 180])
    }

    @Test(arguments: [("", 120, [15, 60, 30]), ("type=nlb", 120, [30, 110, 180]), ("type=nlb", 50, [1, 40, 180])])
    func underANoticePodsStillLeaveInTime(annotations: String, secondsLeft: Int, waits: [Int]) async throws {
        let cluster = Cluster()
        cluster.addBalancer(annotations)
        cluster.deadline = cluster.time + secondsLeft
        let found = try await self.waits(of: cluster)
        #expect(found[0] <= waits[0] && found[0] >= waits[0] - 1 && found.dropFirst() == waits.dropFirst(), "\(found)")
    }

    /// The seconds until the eviction, until the drain's end, and for the node's return.
    private func waits(of cluster: Cluster) async throws -> [Int] {
        let start = cluster.time
        let seconds = try await cluster.run().seconds
        let registration = try await cluster.drain().takeBack("a")
        return [try #require(cluster.evicted) - start, seconds, try #require(registration)]
    }

    @Test func anExclusionOfFalseIsReplacedDuringTheDrainAndRestored() async throws {
        let cluster = Cluster(balancer: true)
        cluster.node["metadata"]?["labels"] = .object([Self.label: "false"])
        let before = cluster.node
        #expect(try await cluster.run().seconds == BalancerWaits.standard.connections)
        #expect(cluster.isExcluded && cluster.node["metadata"]?["labels"]?[Self.label] != "false")
        try await cluster.drain().takeBack("a")
        #expect(cluster.node == before)
    }

    @Test func aSuccessorGetsTheTimeToPassItsHealthChecks() async throws {
        let cluster = Cluster(balancer: true)
        let ready = Date(timeIntervalSince1970: Double(cluster.time)).formatted(.iso8601)
        let condition: JSONValue = ["type": "Ready", "status": "True", "lastTransitionTime": .string(ready)]
        cluster.objects["/api/v1/nodes/b"]?["status"] = ["conditions": [condition]]
        let result = try await cluster.run { #expect(cluster.isExcluded == ($0 > BalancerWaits.standard.registration)) }
        #expect(result.seconds == BalancerWaits.standard.registration + BalancerWaits.standard.connections)
    }

    @Test(arguments: [["a"], ["a", "b"]]) func theOnlyEndpointOfALocalServiceIsEvictedFirst(
        hosts: [String]
    ) async throws {
        let cluster = Cluster()
        let service: JSONValue = [
            "metadata": ["name": "ingress", "namespace": "web"],
            "spec": ["type": "LoadBalancer", "externalTrafficPolicy": "Local"],
        ]
        let addresses = JSONValue.array(hosts.map { ["nodeName": .string($0)] })
        cluster.objects["/api/v1/services"] = ["items": [service]]
        cluster.objects["/api/v1/namespaces/web/endpoints"] = ["items": [["subsets": [["addresses": addresses]]]]]
        _ = try await cluster.drain().advance(["a"])
        #expect(cluster.isExcluded == (hosts.count == 2) && (cluster.evicted == nil) == (hosts.count == 2))
        #expect(try await cluster.run().seconds == BalancerWaits.standard.connections)
        #expect(cluster.isExcluded)
    }

    @Test(arguments: ["alone", "beside another", "with stated waits"])
    func theNodesOwnAddressesNeedNoLabelAndNoWait(setting: String) async throws {
        let cluster = Cluster()
        let status: JSONValue = [
            "conditions": [["type": .string(ListeningPorts.serviceCondition), "status": "True"]],
            "loadBalancer": ["ingress": [["ip": "10.0.0.1"]]],
        ]
        cluster.objects["/api/v1/services"] = ["items": [["spec": ["type": "LoadBalancer"], "status": status]]]
        cluster.objects["/apis/networking.k8s.io/v1/ingresses"] = ["items": [["status": status]]]
        if setting == "beside another" { cluster.addBalancer("") }
        if setting == "with stated waits" { cluster.policy = DrainPolicy(settings: DrainSettings(deregistration: 5)) }
        let isAlone = setting == "alone"
        #expect(try await cluster.run().seconds == (isAlone ? 1 : BalancerWaits.standard.connections))
        #expect(cluster.isExcluded == !isAlone && !Drain.isExcludedByOperator(cluster.node))
        #expect(try await cluster.drain().takeBack("a") == (isAlone ? nil : BalancerWaits.standard.registration))
    }

    @Test func theLastNodeStaysInTheBalancers() async throws {
        let cluster = Cluster(balancer: true)
        cluster.objects["/api/v1/nodes/b"]?["status"] = [:]
        #expect(try await cluster.run().seconds == 1)
        #expect(!cluster.isExcluded)
    }

    @Test func aVolumeIsAwaitedUntilItIsUnmountedAndDetached() async throws {
        let cluster = Cluster(volume: true)
        let result = try await cluster.run { second in
            if second == 20 { cluster.node["status"]?["volumesInUse"] = [] }
            if second == 30 { cluster.attach(false) }
        }
        #expect(result.seconds == 30 && result.warnings.isEmpty)
    }

    @Test(arguments: [true, false]) func aVolumeThatStaysIsNamed(isReady: Bool) async throws {
        let cluster = Cluster(volume: true)
        if !isReady { cluster.node["status"]?["conditions"] = [] }
        let result = try await cluster.run()
        #expect(result.seconds == (isReady ? 1 + Drain.detachTimeout : 0))
        #expect(result.warnings.count == 1 && result.warnings[0].contains("still has the volume pv-1"))
    }

    @Test func theVolumeOfADaemonSetIsNotAwaited() async throws {
        let cluster = Cluster(volume: true)
        let daemon: JSONValue = [
            "metadata": ["namespace": "logs", "ownerReferences": [["kind": "DaemonSet"]]],
            "spec": ["volumes": [["persistentVolumeClaim": ["claimName": "buffer"]]]],
        ]
        cluster.objects["/api/v1/pods"] = ["items": [daemon]]
        cluster.objects["/api/v1/namespaces/logs/persistentvolumeclaims/buffer"] = ["spec": ["volumeName": "pv-1"]]
        cluster.objects["/api/v1/persistentvolumes/pv-1"] = [
            "metadata": ["name": "pv-1"], "spec": ["csi": ["volumeHandle": "vol-1"]],
        ]
        let result = try await cluster.run()
        #expect(result.seconds == 0 && result.warnings.isEmpty)
    }

    @Test(arguments: [false, true], [false, true])
    func takingBackRestoresTheNodeAsAnOperatorHadIt(isCordoned: Bool, isExcluded: Bool) async throws {
        for steps in [1, 20, 200] {
            let cluster = Cluster(balancer: true, volume: true)
            cluster.node["spec"] = ["unschedulable": .bool(isCordoned)]
            if isExcluded { cluster.node["metadata"]?["labels"] = .object([Self.label: ""]) }
            let before = cluster.node
            for _ in 0..<steps {
                _ = try await cluster.drain().advance(["a"])
                cluster.time += 1
            }
            let drained = cluster.node
            #expect(drained != before)
            try await cluster.drain(.event(cause: "another")).takeBack("a")
            #expect(cluster.node == drained)
            let registration = isExcluded ? nil : BalancerWaits.standard.registration
            #expect(try await cluster.drain().takeBack("a") == registration)
            #expect(cluster.node == before)
        }
    }

    @Test func aNodeThatAnOperatorUncordonsReturnsToTheBalancersAndStartsAnew() async throws {
        let cluster = Cluster(balancer: true)
        _ = try await cluster.run()
        #expect(Drain.leftovers(on: cluster.node) == .none)
        cluster.node["spec"] = [:]
        let patch = try #require(Drain.leftovers(on: cluster.node))
        #expect(patch["metadata"]?["labels"]?.object == [Self.label: JSONValue.null])
        #expect(try await cluster.run().seconds == BalancerWaits.standard.connections)
    }

    @Test func aClockThatIsFarAheadMakesNoWaitEndless() async throws {
        let cluster = Cluster(balancer: true)
        _ = try await cluster.drain().advance(["a"])
        cluster.time -= 3600
        #expect(try await cluster.run().seconds == 1)
    }
}
