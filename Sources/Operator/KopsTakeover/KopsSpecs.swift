// SPDX-License-Identifier: Apache-2.0
import Catalogue
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import NodeBuilders
import Specs

/// The specs with which kopslite runs a cluster as kops has run it.
struct KopsSpecs {
    /// What kops has filled in, and running machines depend on.
    private static let pinned = [
        "api", "authorization", "clusterDNSDomain", "dnsZone", "kubeAPIServer.apiAudiences",
        "kubeAPIServer.serviceAccountIssuer",
        "kubeDNS.serverIP", "nodeTerminationHandler.enabled", "nonMasqueradeCIDR", "podCIDR", "serviceClusterIPRange",
        "subnets", "topology.dns",
    ]
    /// kops' cloud controller does not start without this file.
    private static let cloudConfig: JSONValue = [
        "name": "kops-cloud-config", "path": "/etc/kubernetes/cloud.config", "roles": ["ControlPlane"],
        "content": "[global]\n",
    ]

    private let kops: KopsCluster
    /// The cluster's document.
    private(set) var cluster: JSONValue
    private var groups: [JSONValue]

    init(_ kops: KopsCluster) {
        (self.kops, groups) = (kops, kops.groups)
        var spec = kops.config["spec"] ?? [:]
        for field in ["configBase", "configStore", "keyStore", "secretStore"] { spec[field] = nil }
        for path in Self.pinned {
            if let value = kops.completed.member(at: "spec.\(path)") { spec = spec.setting(path, to: value) }
        }
        // Pods with addresses of the cloud's network use no ranges of their Nodes, and kops has taken those from that network.
        let networks = ["podCIDR", "networkCIDR"].compactMap { spec[$0]?.string.flatMap { IPv4CIDR($0) } }
        if networks.count == 2, networks[0].overlaps(networks[1]) {
            spec["podCIDR"] = nil
            let controllers = spec.member(at: "kubeControllerManager.controllers")?.array ?? ["*"]
            spec = spec.setting(
                "kubeControllerManager.controllers",
                to: .array(controllers + ["-node-ipam-controller"])
            )
        }
        spec = Self.statingUnwrittenDefaults(in: spec, completed: kops.completed)
        // Pods that never read their token again would fail after an hour.
        spec = spec.setting("kubeAPIServer.extraArgs", to: ["service-account-extend-token-expiration": "true"])
        spec["etcdClusters"] = .array(
            (spec["etcdClusters"]?.array ?? []).map { Self.etcd($0, completed: kops.completed) }
        )
        spec["fileAssets"] = .array((spec["fileAssets"]?.array ?? []) + [Self.cloudConfig])
        cluster = Self.plain(kops.config)
        cluster["spec"] = spec
    }

    /// kops' templates and models decide these, and no spec says so.
    private static func statingUnwrittenDefaults(in declared: JSONValue, completed: JSONValue) -> JSONValue {
        var defaults: [String: JSONValue] = [:]
        if let calico = declared.member(at: "networking.calico") {
            defaults["networking.calico.\(calico["encapsulationMode"] == "vxlan" ? "vxlanMode" : "ipipMode")"] =
                "CrossSubnet"
        }
        // Cilium must not skip a minor release.
        defaults["networking.cilium.version"] = completed.member(at: "spec.networking.cilium.version")
        if declared.member(at: "api.loadBalancer") != nil, declared.member(at: "topology.dns.type") == "None" {
            defaults["api.loadBalancer.crossZoneLoadBalancing"] = true
        }
        var spec = declared
        for (path, value) in defaults where declared.member(at: path) == nil { spec = spec.setting(path, to: value) }
        // kops runs Envoy inside of Cilium's agent, where the chart would add a DaemonSet.
        if declared.member(at: "networking.cilium") != nil {
            spec["addonOverrides"] = [["name": "cilium", "values": ["envoy": ["enabled": false]]]]
        }
        return spec
    }

    private static func plain(_ document: JSONValue) -> JSONValue {
        document.removing(SpecPath("metadata", "generation"))
    }

    private static func etcd(_ declared: JSONValue, completed: JSONValue) -> JSONValue {
        var etcd = declared.removing(SpecPath("backups", "backupStore"))
        if etcd["backups"]?.object?.isEmpty == true { etcd["backups"] = nil }
        let applied = completed["spec"]?["etcdClusters"]?.array?.first { $0["name"] == declared["name"] }
        etcd["version"] = applied?["version"] ?? declared["version"]
        return etcd
    }

    /// Adds fields below `spec`.
    mutating func add(_ settings: JSONValue) { cluster = cluster.overlaid(with: ["spec": settings]) }

    mutating func apply(_ edits: [FieldEdit]) throws {
        let before = Self.fundamentals(of: cluster)
        cluster = try FieldEdit.apply(edits, to: APIObject(tolerating: cluster)).document
        let after = Self.fundamentals(of: cluster)
        let changed = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] }.sorted()
        guard !changed.isEmpty else { return }
        throw CommandFailure(
            "the running cluster depends on \(changed.map { "spec.\($0)" }.joined(separator: ", "))",
            remedy: "change that under kops first, not with --set or --unset"
        )
    }

    /// What no edit may change, by its path.
    private static func fundamentals(of cluster: JSONValue) -> [String: JSONValue] {
        let spec = cluster["spec"] ?? [:]
        var values: [String: JSONValue] = [
            "networking": .array((spec["networking"]?.object ?? [:]).keys.sorted().map(JSONValue.string)),
            "etcdClusters": .array((spec["etcdClusters"]?.array ?? []).map { $0["name"] ?? .null }),
        ]
        for path in [
            "api.loadBalancer.class", "api.loadBalancer.type", "clusterDNSDomain", "karpenter.enabled",
            "kubeAPIServer.apiAudiences", "kubeAPIServer.serviceAccountIssuer",
            "kubeDNS.serverIP", "podCIDR", "serviceAccountIssuerDiscovery.discoveryStore", "serviceClusterIPRange",
        ] {
            values[path] = spec.member(at: path)
        }
        return values
    }

    /// Where pods have addresses of the cloud's network, kops has computed how many fit on each type of machine.
    mutating func keep(podCapacities: [String: Int]) {
        for (place, group) in groups.enumerated() {
            let stated =
                [group, cluster].lazy.compactMap { $0.member(at: "spec.kubelet.maxPods")?.wholeNumber }.first ?? 110
            guard let found = podCapacities[group["metadata"]?["name"]?.string ?? ""], found < stated else { continue }
            groups[place] = group.setting("spec.kubelet.maxPods", to: .int(found))
        }
    }

    /// Leaves an add-on's objects as kops has applied them.
    mutating func release(addon name: String) { override(addon: name) { $0["managed"] = false } }

    /// Puts patches before the operator's own.
    mutating func patch(addon name: String, with patches: [JSONValue]) {
        guard !patches.isEmpty else { return }
        override(addon: name) { $0["patches"] = .array(patches + ($0["patches"]?.array ?? [])) }
    }

    private mutating func override(addon name: String, _ edit: (inout JSONValue) -> Void) {
        var overrides = cluster["spec"]?["addonOverrides"]?.array ?? []
        let place = overrides.firstIndex { $0["name"]?.string == name } ?? overrides.count
        if place == overrides.count { overrides.append(["name": .string(name)]) }
        edit(&overrides[place])
        add(["addonOverrides": .array(overrides)])
    }

    /// Keeps what the running CoreDNS has beyond ours, and returns a line for each such thing.
    mutating func keepDNS(as theirs: KopsAddons, in resolved: ResolvedCluster) throws -> [String] {
        guard let running = theirs.object("Deployment", named: "coredns") else { return [] }
        var kept: [String] = []
        let own = try KubernetesRelease(resolved.kubernetesVersion.description).image(of: "kube-dns")
        if cluster.member(at: "spec.kubeDNS.coreDNSImage") == nil,
            let image = AddonContinuity.images(of: running, in: "containers")["coredns"],
            AddonContinuity.isNewer(image, than: own)
        {
            add(["kubeDNS": ["coreDNSImage": .string(image)]])
            kept.append("the newer image \(image), as spec.kubeDNS.coreDNSImage")
        }
        if let strategy = running.member(at: "spec.strategy") {
            let change: JSONValue = ["spec": ["strategy": strategy.overlaid(with: ["$patch": "replace"])]]
            patch(addon: "kube-dns", with: [["target": ["kind": "Deployment", "name": "coredns"], "patch": change]])
        }
        let stated = [cluster, kops.completed].map { $0.member(at: "spec.kubeDNS.externalCoreFile")?.string }
        guard let corefile = stated[0] == stated[1] ? theirs.editedCorefile ?? stated[0] : stated[0] else {
            return kept
        }
        // The name has come from kops' hosts file or from its records in DNS, and neither is kept up.
        let rewrite = Catalogue.apiRewrite(of: kops.name, in: resolved.network.dnsDomain)
        let lines = corefile.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            line.split(whereSeparator: \.isWhitespace).first == "kubernetes"
                ? "\(line.prefix(while: \.isWhitespace))\(rewrite)\n\(line)" : String(line)
        }
        add(["kubeDNS": ["externalCoreFile": .string(lines.joined(separator: "\n"))]])
        return kept + ["the cluster's own Corefile, as spec.kubeDNS.externalCoreFile"]
    }

    /// The cluster's document first.
    var documents: [JSONValue] {
        let label: JSONValue = ["metadata": ["labels": .object([ObjectMeta.clusterLabel: .string(kops.name)])]]
        let keys = kops.sshKeys.map { SSHCredential(publicKey: $0, cluster: kops.name).document }
        return [cluster] + groups.map { Self.plain($0).overlaid(with: label) } + keys
    }

    /// Whether kops' workers find the API servers by address records, which control planes then have to keep.
    var needsInternalName: Bool {
        kops.completed.member(at: "spec.dnsZone") != nil
            && kops.completed.member(at: "spec.topology.dns.type") != "None"
            && kops.completed.member(at: "spec.api.loadBalancer.useForInternalApi") != true
    }
}

extension Declaration {
    /// - Throws: `InvalidCluster` with the problems of all documents.
    init(of cluster: String, importing documents: [JSONValue]) throws {
        var (objects, errors) = ([APIObject](), [SpecError]())
        for document in documents {
            do throws(SpecError) { objects.append(try APIObject(tolerating: document)) } catch { errors.append(error) }
        }
        guard errors.isEmpty else { throw InvalidCluster(errors: errors) }
        self.init(clusterName: cluster, objects: objects)
    }
}
