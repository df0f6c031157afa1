// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import CommandTesting

struct ExplainTests {
    @Test("a field has its type, default, clouds and sentence") func plainField() async {
        let result = await Bench().run("explain spec.kubeDNS.replicas").exited(0)
        let expected = """
            Kind:    Cluster
            Field:   spec.kubeDNS.replicas
            Type:    number
            Default: 2
            Clouds:  local, metal, aws, gce, openstack, digitalocean, vsphere

            Sets how many pods serve the cluster's names.
            [exit 0]

            """
        #expect(result.text == expected)
    }

    @Test(
        "it says what is asked",
        arguments: [
            ("explain", "  spec <object>\n"), ("explain spec.kubelet", "  maxPods <number>\n"),
            ("explain spec.kubelet.maxPods", "Flag:    --max-pods\n"),
            ("explain ig.spec.tenancy", "Must be: default or dedicated\nClouds:  aws\n"),
            ("explain spec.project", "Clouds:  gce\n"), ("explain spec.karpenter", "It is refused: spec.karpenter: "),
            ("explain spec.kubelet.rootDir", "volumeMounts"), ("explain spec.gossipConfig", "gossip needs no settings"),
            ("explain spec.docker.mtu", "the runtime is containerd"),
        ]
    )
    func says(line: String, part: String) async {
        let result = await Bench().run(line)
        #expect(result.code == 0 && result.output.contains(part), "\(result.text)")
    }

    @Test("every field is found by each spelling of its path") func spellings() throws {
        var fields = SpecField.objects
        while let field = fields.popLast() {
            fields += field.children
            let path = field.qualifiedPath
            for text in Set([path, path.replacing("[]", with: ""), path.replacing("[]", with: "[3]")]) {
                let found = try SpecField.named(text)
                #expect(found.qualifiedPath == path)
            }
        }
    }

    @Test(
        "the kind and spec may be left out",
        arguments: [
            ("kubelet.maxPods", "cluster.spec.kubelet.maxPods"), ("spec.minSize", "instancegroup.spec.minSize"),
            ("ig.nodeLabels.team", "instancegroup.spec.nodeLabels"), ("Clusters.metadata", "cluster.metadata"),
        ]
    )
    func shortPath(text: String, path: String) throws {
        let found = try SpecField.named(text)
        #expect(found.qualifiedPath == path)
    }

    @Test("a misspelt field gets the nearest name") func misspelt() async {
        let result = await Bench().run("explain spec.kubelet.maxPod")
        #expect(result.code == 1 && result.output.isEmpty)
        #expect(result.notes.hasSuffix("has no field \"maxPod\"; did you mean cluster.spec.kubelet.maxPods?\n"))
    }

    @Test("an odd path is an error", arguments: ["[", "]", "spec.[", "ig.ig", "spec.channel.x", "sp ec", "ü"])
    func oddPath(text: String) {
        #expect(throws: SpecField.Unknown.self) { try SpecField.named(text) }
    }
}
