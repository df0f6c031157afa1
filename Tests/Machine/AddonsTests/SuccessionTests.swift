// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeTesting
import Testing

@testable import Addons

/// An add-on whose Deployment becomes a DaemonSet, and the other way round.
struct SuccessionTests {
    /// Keeps one object of each kind, whose status only the test changes.
    private actor Server: AddonCluster {
        var stored: [String: JSONValue] = [:]
        private var lists: [String: [JSONValue]] = [:]

        var workloads: [String] { ["DaemonSet", "Deployment"].filter { stored[$0] != nil } }
        var policy: String? { stored["Service"]?["spec"]?["externalTrafficPolicy"]?.string }

        func find(_ object: ObjectReference) -> JSONValue? { stored[object.kind] }
        func objects(matching rule: PruneRule) -> [JSONValue] { lists[rule.kind] ?? [] }
        func hasNodes() -> Bool { true }
        func remove(_ object: ObjectReference) { stored[object.kind] = .none }
        func amend(_ object: ObjectReference, by patch: JSONValue) throws -> JSONValue {
            throw AddonError.permanent("no object here has an installer")
        }

        func write(_ object: JSONValue, isDryRun: Bool) -> JSONValue {
            let kind = object["kind"]?.string ?? ""
            var object = object
            object["status"] = stored[kind]?["status"]
            if !isDryRun { stored[kind] = object }
            return object
        }

        /// Gives the DaemonSet a pod on the nodes `a` and `b`, beside the Deployment's ready one.
        func run(readyOn ready: [String], down: [String] = []) {
            func status(_ isReady: Bool) -> JSONValue {
                ["conditions": [["type": "Ready", "status": isReady ? "True" : "False"]]]
            }
            func pod(of kind: String, named name: String = "door", on node: String, isReady: Bool) -> JSONValue {
                let owner: JSONValue = ["kind": .string(kind), "name": .string(name)]
                return [
                    "metadata": ["name": .string("\(name)-\(node)"), "ownerReferences": [owner]],
                    "spec": ["nodeName": .string(node)], "status": status(isReady),
                ]
            }
            stored["DaemonSet"]?["status"] = ["desiredNumberScheduled": 2, "numberReady": .int(ready.count)]
            lists["Node"] = ["a", "b"].map {
                ["metadata": ["name": .string($0)], "status": status(!down.contains($0))]
            }
            lists["Pod"] =
                ["a", "b"].map { pod(of: "DaemonSet", on: $0, isReady: ready.contains($0)) }
                + [pod(of: "ReplicaSet", on: "b", isReady: true)]
                + [pod(of: "DaemonSet", named: "other", on: "a", isReady: false)]
        }

        func startDeployment() {
            stored["Deployment"]?["status"] = ["replicas": 1, "readyReplicas": 1, "updatedReplicas": 1]
        }
    }

    private let server = Server()

    private func manifest(_ kind: String) throws -> [UInt8] {
        let metadata: JSONValue = ["name": "door", "namespace": "door"]
        let spec: JSONValue = kind == "DaemonSet" ? ["externalTrafficPolicy": "Local"] : [:]
        let objects: JSONValue = [
            ["apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec],
            ["apiVersion": "apps/v1", "kind": .string(kind), "metadata": metadata],
        ]
        return try objects.encoded(pretty: false)
    }

    @discardableResult
    private func apply(_ kind: String) async throws -> String? {
        let set = AddonSet([try Addon(key: "catalogue.door", json: manifest(kind))], owner: "cluster")
        return try await AddonReconciler(set, in: server, clock: SimulatedClock()).reconcile().first?.failure?
            .description
    }

    @Test(arguments: [false, true])
    func theFormerPodAndPolicyStayUntilEveryLiveNodeHasASuccessor(isDown: Bool) async throws {
        try await apply("Deployment")
        #expect(try await apply("DaemonSet")?.contains("is about to be created") == true)
        await server.run(readyOn: ["a"])
        #expect(try await apply("DaemonSet")?.contains("door-b, which is not ready") == true)
        #expect(await server.workloads == ["DaemonSet", "Deployment"])
        #expect(await server.policy == nil)
        await server.run(readyOn: isDown ? ["a"] : ["a", "b"], down: isDown ? ["b"] : [])
        #expect(try await apply("DaemonSet") == nil)
        #expect(await server.workloads == ["DaemonSet"])
        #expect(await server.policy == "Local")
    }

    @Test func onTheWayBackThePolicyGoesFirstAndTheDaemonSetLast() async throws {
        try await apply("DaemonSet")
        for _ in 1...2 { #expect(try await apply("Deployment") != nil) }
        #expect(await server.workloads == ["DaemonSet", "Deployment"])
        #expect(await server.policy == nil)
        await server.startDeployment()
        #expect(try await apply("Deployment") == nil)
        #expect(await server.workloads == ["Deployment"])
    }

    @Test func anEarlierProtokubeKeepsTheFormerWorkloadAndPolicy() throws {
        let (old, new) = (try manifest("Deployment"), try manifest("DaemonSet"))
        let published = try SuccessionBridge.manifest(new, after: old)
        let plain = try JSONValue(parsing: published).array ?? []
        #expect(plain.map { $0["kind"]?.string } == ["Service", "DaemonSet", "Deployment"])
        #expect(!plain.contains { $0.isLocalService })
        #expect(try Addon(key: "catalogue.door", json: published) == Addon(key: "catalogue.door", json: new))
        #expect(try SuccessionBridge.manifest(new, after: published) == new)
    }
}
