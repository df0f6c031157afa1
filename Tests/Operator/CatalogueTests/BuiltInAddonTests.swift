// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import KubeAPI
import NodeTesting
import Testing

@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting
@testable import Update

struct BuiltInAddonTests {
    static func addons(of cluster: ResolvedCluster, images: [String] = []) throws -> [Addon] {
        let assets = images.map {
            AssetLock.Entry(
                name: $0,
                sha256: "",
                size: nil,
                path: $0,
                sources: [],
                image: "mirror.example.com/\($0):\(cluster.kubernetesVersion)",
                roles: [.controlPlane]
            )
        }
        let renderer = GenerationRenderer(
            cluster: cluster,
            declared: [:],
            keys: PublishedKeys(),
            lock: AssetLock(assets: assets)
        )
        return try Catalogue.standard.builtInAddons(of: cluster, controlPlane: renderer.config(of: cluster.groups[0]))
    }

    private func object(
        _ kind: String,
        of addon: String,
        _ fields: String = "",
        in cloud: String = "local"
    ) throws -> JSONValue {
        let addons = try Self.addons(of: SampleSpecs.resolved(fields, in: cloud))
        return try #require(addons.first { $0.name == addon }?.objects.first { $0["kind"]?.string == kind })
    }

    @Test(arguments: ["1.20.2", "1.24.17", "1.30.6", "1.36.4"])
    func theyAreAsReviewed(version: String) throws {
        let text = try Self.addons(of: SampleSpecs.resolved("", kubernetes: version), images: ["kube-proxy"]).map {
            addon in
            try "# \(addon.name)\n" + addon.objects.map { String(decoding: try $0.encoded(), as: UTF8.self) }.joined()
        }
        try Golden.check(text.joined(separator: "\n"), "\(version)-addons.txt")
    }

    /// A pod's account, ConfigMaps and selector must all refer to objects of the same add-on.
    @Test(arguments: ["", "kubeDNS: {provider: KubeDNS}"]) func podsReferToWhatIsThere(fields: String) throws {
        for addon in try Self.addons(of: SampleSpecs.resolved(fields)) {
            let names = addon.references.map { "\($0.kind) \($0.name)" }
            #expect(Set(names).count == addon.objects.count)
            for workload in addon.objects {
                guard let template = workload["spec"]?["template"], let pod = template["spec"] else { continue }
                #expect(names.contains("ServiceAccount \(pod["serviceAccountName"]?.string ?? "")"))
                #expect(workload["spec"]?["selector"]?["matchLabels"] == template["metadata"]?["labels"])
                let volumes = pod["volumes"]?.array ?? []
                for map in volumes.compactMap({ $0["configMap"] }) where map["optional"] != true {
                    #expect(names.contains("ConfigMap \(map["name"]?.string ?? "")"))
                }
                #expect(pod["containers"]?[0]?["volumeMounts"]?.array?.map { $0["name"] } == volumes.map { $0["name"] })
            }
        }
    }

    @Test func kubeDNSRunsOnRequestUnlessTheRepositoryHasAnImage() throws {
        let cluster = try SampleSpecs.resolved("kubeDNS: {provider: KubeDNS}")
        #expect(try Self.addons(of: cluster).last?.objects.last?.objectName == "kube-dns")
        #expect(try Self.addons(of: cluster, images: ["kube-dns"]).last?.objects.last?.objectName == "coredns")
    }

    @Test(arguments: ["aws", "local"]) func kubeProxyFollowsTheHostsFileOnlyWhereAddressesChange(cloud: String) throws {
        let mounts = try object("DaemonSet", of: "kube-proxy", in: cloud).member(at: "spec.template.spec.containers")?[
            0
        ]?["volumeMounts"]
        #expect(mounts?.array?.contains { $0["mountPath"] == "/etc/hosts" } == (cloud == "aws"))
    }

    @Test func kubeProxyRestartsWithItsSettings() throws {
        let pods = try ["", "metricsBindAddress: 0.0.0.0", "proxyMode: ipvs"].map {
            try object("DaemonSet", of: "kube-proxy", "kubeProxy: {\($0)}").member(at: "spec.template")
        }
        #expect(pods[0] != pods[1] && pods[1] != pods[2])
    }

    @Test func kubeProxysFlagsBecomeFields() throws {
        let fields = """
            kubeProxy: {proxyMode: ipvs, ipvsScheduler: rr, ipvsExcludeCidrs: [10.0.0.0/8, 10.1.0.0/16], \
            featureGates: {A: "true", B: "false"}, logLevel: 4, cpuRequest: 50m, cpuLimit: 1}
            """
        let text = try object("ConfigMap", of: "kube-proxy", fields)["data"]?["config.json"]?.string ?? ""
        let written = try JSONValue(parsing: Array(text.utf8))
        #expect(written["mode"] == "ipvs" && written["featureGates"] == ["A": true, "B": false])
        #expect(written["ipvs"] == ["scheduler": "rr", "excludeCIDRs": ["10.0.0.0/8", "10.1.0.0/16"]])
        let container = try object("DaemonSet", of: "kube-proxy", fields).member(at: "spec.template.spec.containers")?[
            0
        ]
        #expect(container?["command"]?.array?.contains("--v=4") == true)
        #expect(container?["resources"] == ["requests": ["cpu": "50m"], "limits": ["cpu": "1"]])
    }

    @Test(arguments: [
        (
            "stubDomains: {Corp.Example.: [10.0.0.2, '10.0.0.3:54']}",
            "corp.example:53 {\\n    errors\\n    cache 30\\n    forward . 10.0.0.2 10.0.0.3:54"
        ),
        ("provider: KubeDNS, stubDomains: {corp.example: ['10.0.0.3:54']}", "--server=/corp.example/10.0.0.3#54"),
        (#"externalCoreFile: ". {\n whoami ${spec}\n}""#, #". {\n whoami ${spec}\n}"#),
        (#"externalCoreFile: ". {\n whoami\n}""#, "tcpSocket"), ("coreDNSImage: a.io/dns:1", "a.io/dns:1"),
        ("tolerations: [{key: gpu}]", #""gpu""#), ("affinity: {podAffinity: {}}", #""podAffinity""#),
    ])
    func theFieldsOfClusterDNSReachIt(fields: String, text: String) throws {
        func all(_ fields: String) throws -> String {
            let objects = try Self.addons(of: SampleSpecs.resolved("kubeDNS: {\(fields)}")).last?.objects ?? []
            return String(decoding: try JSONValue.array(objects).encoded(), as: UTF8.self)
        }
        #expect(try all(fields).contains(text) && !all("").contains(text))
    }

    @Test(arguments: [false, true]) func dnsAvoidsTheControlPlaneUnlessThatRunsPods(runsPods: Bool) throws {
        let cluster = try SampleSpecs.resolved("allowSchedulingOnControlPlanes: \(runsPods)")
        let affinity = try Self.addons(of: cluster).last?.objects.last?.member(at: "spec.template.spec.affinity")
        #expect(affinity?.object?.keys.sorted() == [runsPods ? "podAffinity" : "nodeAffinity", "podAntiAffinity"])
        let repelling = affinity?.member(at: "podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution")
        #expect(repelling?.array?.map { $0["weight"]?.wholeNumber } == (runsPods ? [100] : [25, 100]))
    }

    @Test func aPatchLastsThroughAnUpgrade() throws {
        let patch =
            "addonOverrides: [{name: kube-dns, patches: [{target: {kind: Deployment}, patch: {spec: {minReadySeconds: 7}}}]}]"
        for version in ["1.33.0", "1.34.0"] {
            let deployment = try Self.addons(of: SampleSpecs.resolved(patch, kubernetes: version)).last?.objects.last
            #expect(deployment?["spec"]?["minReadySeconds"] == 7)
        }
    }
}
