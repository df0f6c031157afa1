// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import Testing

@Suite struct AddonTests {
    @Test(arguments: KubernetesVersion.supportedMinors)
    func everyObjectIsNamedOnce(minor: Int) throws {
        let addons = try AddonSet.manifests(for: Samples.config("1.\(minor).0", .controlPlane))
        #expect(addons.map(\.name) == ["bootstrap", "kube-proxy", "pod-network", "kube-dns"])
        let keys = addons.flatMap(\.objects).map { object in
            let metadata = object["metadata"]
            return [object["apiVersion"], object["kind"], metadata?["namespace"], metadata?["name"]]
                .map { $0?.string ?? "" }.joined(separator: "/")
        }
        #expect(Set(keys).count == keys.count)
        #expect(!keys.contains { $0.hasSuffix("/") || $0.hasPrefix("/") })
    }

    /// A pod's account, ConfigMaps and selector must all refer to objects of the same add-on.
    @Test func podsReferToWhatIsThere() throws {
        for (_, objects) in try AddonSet.manifests(for: Samples.config("1.30.0", .controlPlane)) {
            let names = { (kind: String) in
                objects.filter { $0["kind"]?.string == kind }.compactMap { $0["metadata"]?["name"]?.string }
            }
            for workload in objects where workload["spec"]?["template"] != nil {
                let template = workload["spec"]?["template"]
                let pod = template?["spec"]
                #expect(names("ServiceAccount").contains(pod?["serviceAccountName"]?.string ?? ""))
                #expect(workload["spec"]?["selector"]?["matchLabels"] == template?["metadata"]?["labels"])
                let volumes = pod?["volumes"]?.array ?? []
                for map in volumes.compactMap({ $0["configMap"]?["name"]?.string }) {
                    #expect(names("ConfigMap").contains(map))
                }
                let mounted = (pod?["containers"]?[0]?["volumeMounts"]?.array ?? []).compactMap { $0["name"]?.string }
                #expect(Set(mounted) == Set(volumes.compactMap { $0["name"]?.string }))
            }
        }
    }

    @Test func imagesComeFromTheirAssets() throws {
        let config = Samples.config("1.30.0", .controlPlane)
        let images = try AddonSet.manifests(for: config).flatMap(\.objects).compactMap { object in
            object["spec"]?["template"]?["spec"]?["containers"]?[0]?["image"]?.string
        }
        // The samples have no archive for the DNS image.
        #expect(
            images == [
                "mirror.example.com/kube-proxy:1.30.0", "mirror.example.com/pod-network:1.30.0",
                "registry.k8s.io/coredns/coredns:v1.11.3",
            ]
        )
    }

    @Test(arguments: ["aws", "local", "metal"])
    func kubeProxyFollowsTheHostsFileOnlyOnAWS(cloud: String) throws {
        var config = Samples.config("1.30.0", .controlPlane)
        config.cloud = cloud
        let pod = try AddonSet.manifests(for: config)[1].objects.last?["spec"]?["template"]?["spec"]
        let mounts = try #require(pod?["containers"]?[0]?["volumeMounts"]?.array)
        #expect(mounts.contains { $0["mountPath"]?.string == "/etc/hosts" } == (cloud == "aws"))
        #expect(mounts.map { $0["name"]?.string } == pod?["volumes"]?.array?.map { $0["name"]?.string })
    }

    @Test func kubeProxysFlagsBecomeFields() throws {
        var config = Samples.config("1.30.0", .controlPlane)
        config.flags["kube-proxy"] = [
            "proxy-mode": "ipvs", "ipvs-scheduler": "rr", "ipvs-exclude-cidrs": "10.0.0.0/8,10.1.0.0/16",
            "feature-gates": "A=true,B=false", "v": "4",
        ]
        let objects = try AddonSet.manifests(for: config)[1].objects
        let text = objects.compactMap { $0["data"]?["config.json"]?.string }.first ?? ""
        let written = try JSONValue(parsing: Array(text.utf8))
        #expect(written["mode"] == "ipvs" && written["featureGates"] == ["A": true, "B": false])
        #expect(written["ipvs"] == ["scheduler": "rr", "excludeCIDRs": ["10.0.0.0/8", "10.1.0.0/16"]])
        let command = objects.last?["spec"]?["template"]?["spec"]?["containers"]?[0]?["command"]?.array
        #expect(command?.contains("--v=4") == true)
        config.flags["kube-proxy"] = ["made-up": "4"]
        #expect(code { try AddonSet.manifests(for: config) } == "flag-unsupported")
    }
}
