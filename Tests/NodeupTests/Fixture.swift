// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import FoundationEssentials
import NodeTasks
import NodeTesting
import StateStore
import SystemPackage

@testable import NodeBuilders
@testable import Nodeup

/// A converged worker with its sealed inputs.
struct Fixture {
    static let token = "abcdef.0123456789secret0"
    static let now = Date(timeIntervalSince1970: 1_700_000_000)

    let inputs: NodeInputs
    let node: FakeNode

    init(_ instance: String = "nodes-1", address: String = "10.0.0.20") async throws {
        let inputs = Self.inputs(instance, address)
        let node = FakeNode(Self.machine)
        try await SealedInputs(node: node).write(inputs)
        let report = try await NodeTaskGraph(try NodeGraph.tasks(for: inputs)).converge(on: node, reader: node)
        guard !report.failed else { throw Failure(.permanent, code: "fixture", report.text) }
        await node.forgetEffects()
        self.inputs = inputs
        self.node = node
    }

    /// The machine before its first run, with the downloads in place.
    static var machine: FakeMachine {
        var machine = FakeMachine()
        for (name, text) in Self.files { machine.put(text, at: NodeInputs.cache.appending(Self.digest(name))) }
        machine.repository = Dictionary(
            uniqueKeysWithValues: ["containerd", "conntrack", "ebtables", "ethtool", "iproute2", "iptables", "socat"]
                .map {
                    ($0, "1")
                }
        )
        machine.units["containerd.service"] = FakeMachine.Unit(vendorDefinition: "[Service]\n")
        machine.sysctls["net.ipv4.ip_forward"] = "0"
        machine.sysctls["net.bridge.bridge-nf-call-iptables"] = "1"
        machine.sysctls.merge(KernelBuilder.kubeletDefaults) { $1 }
        return machine
    }

    private static let files = ["kubelet": "program", "cni-plugins": "bin/bridge\tprogram\n"]
    private static func digest(_ name: String) -> String { (files[name] ?? "").utf8.sha256 }

    static func inputs(_ instance: String, _ address: String) -> NodeInputs {
        NodeInputs(
            boot: BootConfig(
                store: "memory://",
                clusterName: "demo.example.com",
                instanceGroup: "nodes",
                instance: instance,
                address: address
            ),
            followed: FollowedGeneration(number: 4, manifest: "", trust: []),
            config: config,
            keysets: [:],
            joinCertificate: token,
            apiAddresses: ["10.0.0.10"],
            facts: NodeFacts(cgroupVersion: 2, isContainer: true, conntrackWritable: false)
        )
    }

    private static var config: NodeConfig {
        NodeConfig(
            clusterName: "demo.example.com",
            instanceGroup: "nodes",
            role: .node,
            cloud: "local",
            kubernetesVersion: "1.30.6",
            containerRuntime: .containerd,
            network: NetworkConfig(
                apiHost: "api.internal.demo.example.com",
                apiPort: 443,
                podCIDR: "100.96.0.0/11",
                serviceCIDR: "100.64.0.0/13",
                apiServiceAddress: "100.64.0.1",
                dnsAddress: "100.64.0.10",
                dnsDomain: "cluster.local"
            ),
            certificateAuthorities: ["kubernetes-ca": "authority\n"],
            assets: Dictionary(
                uniqueKeysWithValues: files.keys.map { ($0, Asset(sha256: digest($0), sources: [])) }
            )
        )
    }
}
