// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import Platform
import Testing

@testable import Protokube

/// Which instances protokube takes for the cluster's machines, and which nodes for leftovers.
struct InstancesStepTests {
    private struct Cloud: InstanceListing {
        func instances() -> [CloudInstance] { [] }
        func hasLaunched(node name: String, providerID: String?) -> Bool { providerID?.hasPrefix("test:") == true }
    }

    private func instance(
        _ name: String,
        _ role: InstanceRole = .node,
        isRunning: Bool = true,
        created: Double? = nil
    ) -> CloudInstance {
        var instance = CloudInstance(name: name, group: "a", role: role, address: "", isRunning: isRunning)
        instance.created = created.map(Date.init(timeIntervalSince1970:))
        return instance
    }

    @Test("one that waits in a warm pool is none, unlike a stopped node or control plane") func warmed() {
        let instances = [
            instance("new"), instance("warm", isRunning: false), instance("node", isRunning: false),
            instance("control-plane", .controlPlane, isRunning: false),
        ]
        let listed = InstancesStep.machines(among: instances, nodes: ["node"]).map(\.name)
        #expect(listed == ["new", "node", "control-plane"])
    }

    @Test("a worker that was repaired under its name is told by its ID, whatever the clocks say") func repaired() {
        let nodes = ["same", "repaired"].map { name -> JSONValue in
            [
                "metadata": [
                    "name": .string(name), "creationTimestamp": "1970-01-01T00:01:00Z",
                    "annotations": .object([InstancesStep.idAnnotation: "1"]),
                ],
                "spec": ["providerID": "test:"],
            ]
        }
        var instances = [instance("same", created: 61), instance("repaired", created: 30)]
        (instances[0].id, instances[1].id) = ("1", "2")
        #expect(InstancesStep.leftovers(among: nodes, beside: instances, in: Cloud()) == ["repaired"])
    }

    @Test("a node stays while its kubelet can still report its volumes unmounted", arguments: ["True", "Unknown"])
    func shuttingDown(ready: String) {
        let node: JSONValue = [
            "metadata": ["name": "gone"], "spec": ["providerID": "test:"],
            "status": ["conditions": [["type": "Ready", "status": .string(ready)]], "volumesInUse": ["disk"]],
        ]
        #expect(InstancesStep.leftovers(among: [node], beside: [], in: Cloud()) == (ready == "True" ? [] : ["gone"]))
    }

    @Test("a node is left over if its machine is gone, or a newer worker has its name") func leftovers() {
        let nodes = ["gone", "foreign", "reborn", "older", "undated", "control-plane"].map { name -> JSONValue in
            [
                "metadata": ["name": .string(name), "creationTimestamp": "1970-01-01T00:01:00Z"],
                "spec": ["providerID": name == "foreign" ? "other:" : "test:"],
            ]
        }
        let instances = [
            instance("reborn", created: 61), instance("older", created: 30), instance("undated"),
            instance("control-plane", .controlPlane, created: 61),
        ]
        #expect(InstancesStep.leftovers(among: nodes, beside: instances, in: Cloud()) == ["gone", "reborn"])
    }
}
