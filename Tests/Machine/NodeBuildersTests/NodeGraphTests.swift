// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeOS
import PKI
import SystemPackage
import TestSupport
import Testing

@testable import NodeBuilders
@testable import NodeTasks

private typealias Graph = NodeTaskGraph

@Suite struct NodeGraphTests {
    @Test(.tier(.integration), arguments: KubernetesVersion.supportedMinors, InstanceRole.allCases)
    func everyMinorBuilds(minor: Int, role: InstanceRole) throws {
        for runtime in ContainerRuntime.allCases where try KubernetesRelease("1.\(minor).0").supports(runtime) {
            let inputs = Samples.inputs(
                "1.\(minor).0",
                role,
                runtime,
                cgroupVersion: runtime == .docker ? 1 : 2,
                isContainer: runtime == .docker
            )
            // The graph refuses cycles, unknown names and two tasks that manage the same thing.
            #expect(try Graph(try NodeGraph.tasks(for: inputs)).ids.contains("service:kubelet.service"))
        }
    }

    @Test(arguments: InstanceRole.allCases)
    func anExternalNetworkFindsOnlyThePlugins(role: InstanceRole) throws {
        var inputs = Samples.inputs("1.30.0", role)
        let own = try Graph(try NodeGraph.tasks(for: inputs)).ids
        inputs.config.network.hasExternalCNI = true
        let tasks = try NodeGraph.tasks(for: inputs)
        let external = try Graph(tasks).ids
        let ours: Set<TaskID> = ["service:nodeup-network.service", "file:/opt/cni/bin/kopslite-policies"]
        #expect(Set(own).symmetricDifference(external) == ours)
        let plugins = try #require(tasks.first { ($0 as? ArchiveTask)?.path == NodePaths.cniBinaries })
        #expect(tasks.first { $0.id == "service:kubelet.service" }?.after.contains(plugins.id) == true)
        // There, kube-proxy cannot start without the hosts file that this service writes.
        inputs.config.cloud = "aws"
        #expect(try Graph(try NodeGraph.tasks(for: inputs)).ids.contains("service:nodeup-network.service"))
    }

    @Test(arguments: InstanceRole.allCases)
    func equalInputsGiveEqualPlans(role: InstanceRole) throws {
        let texts = try (0..<2).map { _ in
            PlanText.render(try Graph(try NodeGraph.tasks(for: Samples.inputs("1.30.0", role))))
        }
        #expect(texts[0] == texts[1])
    }

    @Test(arguments: 24...37, InstanceRole.allCases)
    func dockerIsRefusedWithoutDockershim(minor: Int, role: InstanceRole) {
        let inputs = Samples.inputs("1.\(minor).0", role, .docker)
        #expect(code { try NodeGraph.tasks(for: inputs) } == "runtime-unsupported")
    }

    @Test(arguments: InstanceRole.allCases)
    func noSecretIsShown(role: InstanceRole) throws {
        let graph = try Graph(try NodeGraph.tasks(for: Samples.inputs("1.30.0", role)))
        var steps = PlanText.render(graph)
        for task in graph.tasks { steps += try shown(task) }
        for secret in Samples.secrets {
            for line in secret.split(separator: "\n") where !line.hasPrefix("---") { #expect(!steps.contains(line)) }
        }
    }

    /// What a plan prints for an empty machine.
    private func shown(_ task: some ConvergentTask<any NodeReader, any NodeWriter>) throws -> String {
        try task.plan(from: nil).map { "\($0.change)" }.joined()
    }

    /// Keeps a control plane fast: kubelet must not wait for anything it does not need.
    @Test(arguments: [("1.20.2", ContainerRuntime.docker), ("1.36.0", .containerd)])
    func kubeletWaitsForLittle(version: String, runtime: ContainerRuntime) throws {
        let graph = try Graph(try NodeGraph.tasks(for: Samples.inputs(version, .controlPlane, runtime)))
        let needed = ancestors(of: "service:kubelet.service", in: graph)
        #expect(!needed.contains { $0.name.hasPrefix("image:") || $0.name.hasPrefix("archive:") })
        let packages = needed.filter { $0.name.hasPrefix("package:") }
        #expect(packages == [runtime == .docker ? "package:docker.io" : "package:containerd"])
        let manifest = ancestors(of: "file:/var/lib/kopslite/manifests/kube-apiserver.json", in: graph)
        #expect(manifest.isSuperset(of: ["image:pause", "image:kube-apiserver"]))
        #expect(!manifest.contains("image:kube-scheduler") && !manifest.contains("service:kubelet.service"))
        #expect(!ancestors(of: "service:protokube.service", in: graph).contains("service:kubelet.service"))
    }

    @Test func protokubeDecidesWhenStaticPodsRun() throws {
        let tasks = try NodeGraph.tasks(for: Samples.inputs("1.20.2", .controlPlane, .docker))
        let manifests = tasks.map(\.id.name).filter { $0.contains("/manifests/") }.sorted()
        #expect(
            manifests == [
                "file:/var/lib/kopslite/manifests/kube-apiserver.json",
                "file:/var/lib/kopslite/manifests/kube-controller-manager.json",
                "file:/var/lib/kopslite/manifests/kube-scheduler.json",
            ]
        )
        #expect(!tasks.contains { $0.id == "service:etcd.service" })
    }

    /// While a cluster grows from one control plane to three, no other API server could take over.
    @Test(arguments: ["1.20.2", "1.36.4"])
    func aGrowingClusterDoesNotRestartItsAPIServer(version: String) throws {
        func manifest(_ inputs: NodeInputs) throws -> String? {
            let id: TaskID = "file:/var/lib/kopslite/manifests/kube-apiserver.json"
            let task = try NodeGraph.tasks(for: inputs).first { $0.id == id }
            return (task as? FileTask)?.sha256
        }
        var one = Samples.inputs(version, .controlPlane)
        let events = EtcdClusterConfig(name: "events", version: "3.4.23", members: ["a"])
        one.config.controlPlane?.etcdClusters.append(events)
        let before = try #require(try manifest(one))
        #expect(try manifest(Samples.ofThree(one)) == before)
    }

    @Test func workersHoldNoAuthority() throws {
        let ids = try NodeGraph.tasks(for: Samples.inputs("1.30.0", .node)).map(\.id.name)
        #expect(!ids.contains { $0.hasPrefix("certificate:") || $0.hasSuffix(".key") || $0.contains("admin") })
        #expect(
            !ids.contains { $0.hasPrefix("image:kube-apiserver") || $0.contains("protokube") || $0.contains("etcd") }
        )
    }

    @Test(arguments: InstanceRole.allCases)
    func imagesOfTheOperatorAreImported(role: InstanceRole) throws {
        let ids = try NodeGraph.tasks(for: Samples.inputs("1.30.0", role)).map(\.id)
        #expect(ids.contains("image:page"))
    }

    @Test func aContainerLeavesTheKernelToItsHost() throws {
        let prefixes = { (isContainer: Bool) in
            let inputs = Samples.inputs("1.30.0", .node, isContainer: isContainer)
            return try NodeGraph.tasks(for: inputs).map(\.id.name)
                .filter { $0.hasPrefix("kernelModule:") || $0.hasPrefix("sysctl:") }
        }
        let kubelets = KernelBuilder.kubeletDefaults.keys.map { "sysctl:\($0)" }
        #expect(
            try Set(prefixes(true)).subtracting(kubelets) == [
                "sysctl:net.ipv4.ip_forward", "sysctl:net.bridge.bridge-nf-call-iptables",
            ]
        )
        #expect(try prefixes(false).contains("kernelModule:br_netfilter"))
        var inputs = Samples.inputs("1.30.0", .node, isContainer: true)
        inputs.config.sysctls = ["net.core.somaxconn": "1024"]
        #expect(try NodeGraph.tasks(for: inputs).contains { $0.id == "sysctl:net.core.somaxconn" })
    }

    @Test func aContainerKeepsTheThresholdForMemoryAndTheOperatorsMap() throws {
        func thresholds(_ stated: JSONValue) throws -> [String: String]? {
            var inputs = Samples.inputs("1.32.0", .node, isContainer: true)
            inputs.config.kubeletConfiguration = stated
            let document = try KubeletConfiguration(NodeContext(inputs)).document
            return document["evictionHard"]?.object?.compactMapValues(\.string)
        }
        let disks = ["imagefs.available": "0%", "nodefs.available": "0%", "nodefs.inodesFree": "0%"]
        let ours = disks.merging(["memory.available": "100Mi"]) { $1 }
        #expect(try thresholds([:]) == ours)
        #expect(try thresholds(["evictionHard": ["pid.available": "1%"]]) == ["pid.available": "1%"])
        #expect(try thresholds(["evictionHard": [:]]) == [:])
        #expect(try thresholds(["evictionHard": [:], "mergeDefaultEvictionSettings": true]) == ours)
        #expect(try thresholds(["memoryManagerPolicy": "Static"]) == disks)
    }

    @Test(arguments: InstanceRole.allCases, [ContainerRuntime.docker, .containerd])
    func onlyABootClearsTheLeases(role: InstanceRole, runtime: ContainerRuntime) throws {
        let files = try NodeGraph.tasks(for: Samples.inputs("1.23.0", role, runtime)).compactMap { $0 as? FileTask }
        let bytes = try #require(files.first { $0.path == BootBuilder.path }?.declaredBytes)
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").filter { !$0.hasPrefix("#") }
        #expect(lines.last == "r! /var/lib/cni/networks/kopslite/[0-9]*")
        #expect(lines.count == (role == .controlPlane ? 4 : 1))
    }

    @Test(arguments: ["kubelet", "cni-plugins", "kubectl", "etcd", "protokube"])
    func aMissingAssetIsNamed(name: String) {
        var inputs = Samples.inputs("1.30.0", .controlPlane)
        inputs.config.assets[name] = nil
        #expect(code { try NodeGraph.tasks(for: inputs) } == "asset-missing")
    }

    /// The sample has no etcd cluster `events`, so it does not need the authority for its members.
    @Test(arguments: Samples.keysetNames.filter { $0 != KeysetName.etcdPeers(of: "events") })
    func aMissingKeysetIsNamed(name: String) {
        var inputs = Samples.inputs("1.30.0", .controlPlane)
        inputs.keysets[name] = inputs.keysets[name]?.publicPart
        #expect(code { try NodeGraph.tasks(for: inputs) } == "keyset-missing")
    }

    @Test func aMissingAuthorityIsNamed() {
        var inputs = Samples.inputs("1.30.0", .node)
        inputs.config.certificateAuthorities = [:]
        #expect(code { try NodeGraph.tasks(for: inputs) } == "authority-missing")
    }

    @Test func aWorkerNeedsAnAPIServersAddress() {
        var inputs = Samples.inputs("1.30.0", .node)
        inputs.apiAddresses = []
        #expect(code { try NodeGraph.tasks(for: inputs) } == "api-address-missing")
    }

    private func ancestors(of id: TaskID, in graph: Graph) -> Set<TaskID> {
        var found: Set<TaskID> = []
        var open = [id]
        while let next = open.popLast() {
            for dependency in graph.dependencies(of: next) where found.insert(dependency).inserted {
                open.append(dependency)
            }
        }
        return found
    }
}
