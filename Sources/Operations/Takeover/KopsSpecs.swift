// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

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
        // Pods that never read their token again would fail after an hour.
        spec = spec.setting("kubeAPIServer.extraArgs", to: ["service-account-extend-token-expiration": "true"])
        spec["etcdClusters"] = .array(
            (spec["etcdClusters"]?.array ?? []).map { Self.etcd($0, completed: kops.completed) }
        )
        spec["fileAssets"] = .array((spec["fileAssets"]?.array ?? []) + [Self.cloudConfig])
        cluster = Self.plain(kops.config)
        cluster["spec"] = spec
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
            "clusterDNSDomain", "karpenter.enabled", "kubeAPIServer.apiAudiences", "kubeAPIServer.serviceAccountIssuer",
            "kubeDNS.serverIP", "podCIDR", "serviceAccountIssuerDiscovery.discoveryStore", "serviceClusterIPRange",
        ] {
            values[path] = spec.member(at: path)
        }
        return values
    }

    /// Gives control planes the default type of machine if they cannot run on theirs, and returns a warning for each such group.
    mutating func replaceTypes(unless objection: (String) async throws -> String?) async throws -> [String] {
        var warnings: [String] = []
        for (place, group) in groups.enumerated()
        where ["Master", "ControlPlane"].contains(group["spec"]?["role"]?.string) {
            guard let type = group["spec"]?["machineType"]?.string, let reason = try await objection(type) else {
                continue
            }
            groups[place] = group.removing(SpecPath("spec", "machineType"))
            let name = group["metadata"]?["name"]?.string ?? ""
            warnings.append(
                "InstanceGroup \(name): \(reason), so it gets the default type; for another one, change it under kops first"
            )
        }
        return warnings
    }

    /// Leaves an add-on's objects as kops has applied them.
    mutating func release(addon name: String) {
        var overrides = cluster["spec"]?["addonOverrides"]?.array ?? []
        if !overrides.contains(where: { $0["name"]?.string == name }) { overrides.append(["name": .string(name)]) }
        add([
            "addonOverrides": .array(
                overrides.map { $0["name"]?.string == name ? $0.overlaid(with: ["managed": false]) : $0 }
            )
        ])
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

    /// What a new cluster could have, but no takeover can keep.
    var obstacles: [String] {
        func has(_ path: String) -> JSONValue? { kops.completed.member(at: "spec.\(path)") }
        let anew = "create a new cluster from its files instead"
        var lines: [String] = []
        if kops.name.hasSuffix(".k8s.local"), has("topology.dns.type") != "None" {
            lines.append(
                "its workers find the API by kops' gossip; set spec.topology.dns.type to None under kops first, and roll it out"
            )
        }
        if has("api.loadBalancer") != nil, has("api.loadBalancer.class") != "Network" {
            lines.append(
                "its API has a classic load balancer; set spec.api.loadBalancer.class to Network under kops first"
            )
        }
        if has("networking.kubenet") != nil {
            lines.append(
                "kops' kubenet has routes in the VPC where kopslite has tunnels, so old and new pods would not connect; \(anew)"
            )
        }
        if has("authentication") != nil {
            lines.append(
                "spec.authentication needs files that kops puts on its control planes; remove it under kops until the commit"
            )
        }
        if has("target.terraform") != nil {
            lines.append(
                "Terraform manages it, and would undo the takeover; remove spec.target, and Terraform's state of it"
            )
        }
        let versions = [kops.config, kops.completed, cluster].map {
            $0["spec"]?["kubernetesVersion"]?.scalarText.flatMap { KubernetesVersion($0) }
        }
        let networks = [kops.config, kops.completed].map { $0["spec"]?["networking"]?.object?.keys.sorted() }
        if versions[0] != versions[1] || networks[0] ?? networks[1] != networks[1] {
            lines.append(
                "its spec has changed since the last update; run kops update cluster --yes and kops rolling-update cluster --yes"
            )
        } else if versions[2] != versions[1] {
            lines.append("spec.kubernetesVersion has to stay as it is; upgrade after the takeover")
        }
        return lines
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
