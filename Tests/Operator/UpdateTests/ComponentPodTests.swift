// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import NodeBuilders
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import NodeAPI
@testable import Rollout
@testable import Update

/// What a spec says about the pods of Kubernetes' components, as it reaches a generation.
struct ComponentPodTests {
    private func config(_ fields: [String: JSONValue]) throws -> NodeConfig {
        var document = SampleSpecs.cluster
        for (name, value) in fields { document = SampleSpecs.setting(["spec", name], to: value, in: document) }
        let groups = try SampleSpecs.groups.map { try InstanceGroup(document: $0) }
        let cluster = try ResolvedCluster(Cluster(document: document), groups: groups, store: nil)
        let renderer = GenerationRenderer(
            cluster: cluster,
            declared: [:],
            keys: PublishedKeys(),
            lock: AssetLock(assets: [])
        )
        return try renderer.config(of: cluster.groups[0])
    }

    @Test func kubeProxyGetsItsResourcesWithoutARestart() throws {
        let changed = try config(["kubeProxy": ["cpuRequest": "50m", "cpuLimit": 1, "memoryLimit": "1Gi"]])
        let change = MachineChange(from: try config([:]), to: changed)
        #expect(change.reason == "its configuration changes")
    }

    @Test func onlyTheSecretForRegistriesRestartsKubelet() throws {
        let plain = try config([:])
        for (secret, cost) in [("file-dockerconfig", MachineCost.restart), ("file-other", .reload)] {
            var changed = plain
            changed.secretDigests = [secret: "00"]
            #expect(MachineChange(from: plain, to: changed).cost == cost)
            #expect(MachineChange(from: changed, to: plain).cost == cost)
        }
    }

    @Test func thePodsMTUIsNoFlagOfKubelet() throws {
        let (plain, changed) = (try config([:]), try config(["kubelet": ["networkPluginMTU": 1400]]))
        #expect(plain.podMTU == nil && changed.podMTU == 1400)
        #expect(MachineChange(from: plain, to: changed).reason == "its configuration changes")
    }

    @Test func kubeProxyCanBeLeftToTheOperatorsPodNetwork() throws {
        func addons(_ proxy: JSONValue, with networking: JSONValue = ["cni": [:]]) -> String {
            do {
                let names = try config(["kubeProxy": proxy, "networking": networking]).controlPlane?.addons ?? []
                return names.joined(separator: " ")
            } catch {
                return "\(error)"
            }
        }
        #expect(addons(["enabled": true]) == "bootstrap kube-proxy kube-dns")
        #expect(addons(["enabled": false]) == "bootstrap kube-dns")
        #expect(
            addons(["enabled": false], with: ["kubenet": [:]]).contains("spec.kubeProxy.enabled: can be false only")
        )
        #expect(addons(["enabled": false, "cpuLimit": "1"]) == "bootstrap kube-dns")
    }

    @Test func aStaticPodRestartsForItsResources() throws {
        let (plain, changed) = (try config([:]), try config(["kubeScheduler": ["memoryRequest": "1Gi"]]))
        #expect(plain.controlPlane?.resources == nil && changed.flags == plain.flags)
        #expect(MachineChange(from: plain, to: changed).reason == "the requests or limits of kube-scheduler change")
    }
}
