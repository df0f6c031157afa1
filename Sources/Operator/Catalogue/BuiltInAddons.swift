// SPDX-License-Identifier: Apache-2.0
package import Addons
package import ClusterAPI
import Core
import NodeBuilders
import SystemPackage

/// The add-ons that a cluster needs before any download, from the manifests in `BuiltIn`.
extension Catalogue {
    /// In the order in which they are applied: what a joining kubelet needs comes first.
    package static let builtInNames = ["bootstrap", "kube-proxy", "pod-network", "kube-dns"]

    /// The built-in add-ons that are not left to the operator, with the operator's patches.
    ///
    /// - Throws: ``Failure`` if a patch does not fit.
    package func builtInAddons(of cluster: ResolvedCluster, controlPlane config: NodeConfig) throws -> [Addon] {
        let spec = cluster.cluster.spec
        let interpolator = try Self.interpolator(of: cluster, config.ofNewMachines)
        let proxies = KubeProxyArchitectures(
            architectures: cluster.architectures,
            release: try KubernetesRelease(config.kubernetesVersion)
        )
        let texts: [[UInt8]?] = [
            PackageResources.bootstrap_yaml,
            spec.omitsKubeProxy ? nil : PackageResources.kube_proxy_yaml,
            config.network.hasExternalCNI == true ? nil : PackageResources.pod_network_yaml,
            cluster.canReturnToKops ? nil : PackageResources.kube_dns_yaml,
        ]
        // A registry must not stand in for the signed archive, and a sealed cluster asks none.
        let isGuarded = ImageRewrite(spec) != nil || config.assetsSealed
        func neverPulling(_ object: JSONValue) -> JSONValue {
            guard isGuarded, let signed = config.ofNewMachines.assets["kube-proxy"]?.image,
                var containers = object.member(at: "spec.template.spec.containers")?.array,
                let place = containers.firstIndex(where: { $0["image"]?.string == signed })
            else { return object }
            containers[place]["imagePullPolicy"] = "Never"
            return object.overlaid(with: ["spec": ["template": ["spec": ["containers": .array(containers)]]]])
        }
        return try zip(Self.builtInNames, texts).compactMap { name, text in
            guard let text, spec.override(of: name)?.managed != false else { return nil }
            let documents = try documents(in: text, named: name).get()
            if let fault = NotationCheck(parameters: interpolator.parameters).faults(in: .array(documents)).first {
                throw Failure(
                    invalidAddon: "the built-in add-on \(name): \(fault)",
                    hint: "use another build of kopslite"
                )
            }
            let objects = documents.compactMap(interpolator.filled)
            let patched = try spec.override(of: name)?.customising(objects, parse: parse) ?? objects
            let named = ManifestImages.rewriting(
                patched.map(neverPulling).flatMap(proxies.objects),
                by: ImageRewrite(spec)
            )
            var addon = Addon(name: name, objects: named)
            addon.origin = .builtIn
            return addon
        }
    }

    /// The line of a Corefile with which pods resolve the API's name under kops, which is also the issuer of their tokens.
    package static func apiRewrite(of cluster: String, in domain: String) -> String {
        "rewrite name exact api.internal.\(cluster) kubernetes.default.svc.\(domain)"
    }

    private static func interpolator(of cluster: ResolvedCluster, _ config: NodeConfig) throws -> Interpolator {
        let spec = cluster.cluster.spec
        let release = try KubernetesRelease(config.kubernetesVersion)
        let replicas = spec.kubeDNS?.replicas ?? 2
        let servers = spec.kubeDNS?.upstreamNameservers ?? []
        let stubs = (spec.kubeDNS?.stubDomains ?? [:]).reduce(into: [String: [String]]()) {
            $0[KubeDNSSpec.zone(of: $1.key)] = $1.value
        }
        let corefile = spec.kubeDNS?.externalCoreFile.map(Corefile.init)
        let avoidsControlPlane = cluster.etcd.etcdMembers.count <= 1 && !spec.schedulesOnControlPlanes
        var dns: JSONValue = [
            "image": .string(config.image(of: "kube-dns", in: release)),
            // A file repository with an image for DNS may be all that the machines reach.
            "isKubeDNS": .bool(spec.kubeDNS?.provider == "KubeDNS" && config.assets["kube-dns"] == nil),
            "upstreams": .string(servers.isEmpty ? "/etc/resolv.conf" : servers.joined(separator: " ")),
            "stubs": .object(stubs.mapValues { .string($0.joined(separator: " ")) }),
            "dnsmasqStubs": .array(
                stubs.sorted { $0.key < $1.key }.flatMap { zone, servers in
                    servers.map { .string("/\(zone)/\($0.replacing(":", with: "#"))") }
                }
            ),
            // The probes of the plain Corefile would never pass without these plugins.
            "hasHealth": .bool(corefile?.has("health") ?? true), "hasReady": .bool(corefile?.has("ready") ?? true),
            "localZones": [.string(config.network.dnsDomain), "in-addr.arpa", "ip6.arpa"],
            "dnsmasqServers": .array(servers.map { .string($0.replacing(":", with: "#")) }),
            "replicaWeight": .int(avoidsControlPlane ? max(50 / max(replicas, 1), 1) : 100),
            "avoidsControlPlane": .bool(avoidsControlPlane),
            "disruptionBudgetAPI": .string(release.disruptionBudgetAPI),
        ]
        dns["spreadsOverZones"] = .bool(cluster.heritage != nil)
        dns["apiRewrite"] =
            cluster.heritage == nil && !cluster.cluster.hasKopsDefaults
            ? JSONValue.null : .string(apiRewrite(of: cluster.name, in: config.network.dnsDomain))
        let kubeProxy = KubeProxySettings(
            config: config,
            hasOwnPodRange: !cluster.addonNeeds.contains(where: \.sharesMachineNetwork)
        )
        var proxy: JSONValue = [
            "image": .string(config.image(of: "kube-proxy", in: release)),
            "configuration": kubeProxy.configuration(), "arguments": .array(kubeProxy.arguments.map(JSONValue.string)),
            "kubeconfig": kubeProxy.kubeconfig,
            "resources": ContainerResources(of: .proxy, in: config).document,
            "avoidedNodes": cluster.takeover.flatMap {
                $0.workers.isEmpty ? .none : JSONValue.array($0.workers.sorted().map(JSONValue.string))
            } ?? JSONValue.null,
        ]
        // A parameter that is not set is null, so that it can be told from one that is misspelt.
        let optional: [String: String?] = [
            "settingsDigest": kubeProxy.digest,

            "server": config.network.apiAddress.map { "https://\($0):\(config.network.apiPort)" },
            "hosts": config.facts.apiAddress == .perMachine ? NodePaths.hostsCopy.string : nil,
        ]
        for (name, text) in optional { proxy[name] = text.map(JSONValue.string) ?? JSONValue.null }
        return Interpolator(parameters: [
            "spec": spec.document, "alwaysAllow": .bool(spec.authorization?.alwaysAllow != nil), "dns": dns,
            "proxy": proxy, "kopsDefaults": .bool(cluster.cluster.hasKopsDefaults),
        ])
    }
}
