// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Foundation
import Testing

@testable import ClusterAPI
@testable import KopsLite
@testable import Operations

/// Sets every field of kops' API in a valid cluster: each one either has an effect or is refused by name.
struct SurfaceTests {
    static let cluster = document(
        "Cluster",
        name: "demo.example.com",
        spec: [
            "cloudProvider": "local", "kubernetesVersion": "1.20.2", "subnets": [["name": "a", "zone": "local-a"]],
            "assets": ["fileRepository": "http://10.0.0.1/files"],
            "etcdClusters": [["name": "main", "etcdMembers": [["name": "a", "instanceGroup": "cp"]]]],
        ]
    )
    static let groups = [("cp", "Master"), ("nodes", "Node")].map { name, role in
        document("InstanceGroup", name: name, spec: ["role": .string(role), "minSize": 1, "maxSize": 1])
    }

    private static func document(_ kind: String, name: String, spec: JSONValue) -> JSONValue {
        [
            "apiVersion": "kops.k8s.io/v1alpha2", "kind": .string(kind), "spec": spec,
            "metadata": ["name": .string(name), "labels": ["kops.k8s.io/cluster": "demo.example.com"]],
        ]
    }

    /// Valid values for fields whose type is not enough to choose one.
    private static let examples: [String: [JSONValue]] = [
        "additionalUserData": [[["name": "a.sh", "type": "text/x-shellscript", "content": "x"]]],
        "additionalSans": [["api2.example.com"]], "clusterDNSDomain": ["example.org"],
        "bootstrapper": ["kubeadm"],
        "containerRuntime": ["containerd"], "domain": ["example.org"],
        "fileAssets": [[["name": "f", "content": "x"]]], "fileRepository": ["http://10.0.0.2/files"],
        "kubernetesVersion": ["1.21.14"], "masterInternalName": ["api.internal.example.org"],
        "masterPublicName": ["api.example.org"], "mirrors": [["http://10.0.0.2/files"]],
        "networkCIDR": ["10.70.0.0/24"], "nonMasqueradeCIDR": ["10.128.0.0/10"], "podCIDR": ["100.112.0.0/12"],
        "serverIP": ["100.64.0.20"], "serviceClusterIPRange": ["100.72.0.0/16"], "subnets": [["a"], ["b"]],
        "maxSurge": [1], "maxUnavailable": [2],
        "featureGates": [["A": "true"]], "kubeReserved": [["cpu": "1"]], "systemReserved": [["cpu": "1"]],
        "evictionHard": ["pid.available<1"], "evictionMinimumReclaim": ["pid.available=1"],
        "evictionSoftGracePeriod": ["pid.available=1s"], "containerLogMaxSize": ["7Mi"], "minResyncPeriod": ["7h"],
        "runtimeConfig": [["api/all": "true"]], "metricsBindAddress": ["0.0.0.0"],
        "serviceNodePortRange": ["28000-32767"],
        "sysctlParameters": [["vm.max_map_count=262144"]], "taints": [["a=b:NoSchedule"]],
        "upstreamNameservers": [["10.0.0.1"]], "version": ["3.5.9"], "volumeSize": [5], "zones": [["local-a"], ["b"]],
    ]
    /// Fields that may only be set to their default, and fields that others refer to or are limited by.
    private static let statements: Set = [
        "spec.api.dns", "spec.authorization.rbac", "spec.maxSize", "spec.networking.kubenet", "spec.subnets.[].name",
        "spec.rollingUpdate.drainAndTerminate",
    ]

    struct Field {
        let path: [String]
        let values: [JSONValue]
    }

    @Test("fields of a cluster") func clusterFields() throws {
        try check(Self.fields(of: "cluster", below: ["spec"]), in: Self.cluster) { try rendered($0, Self.groups) }
    }

    @Test("fields of an instance group") func groupFields() throws {
        try check(Self.fields(of: "instanceGroup", below: ["spec"]), in: Self.groups[1]) {
            try rendered(Self.cluster, [Self.groups[0], $0])
        }
    }

    private func check(_ fields: [Field], in document: JSONValue, _ render: (JSONValue) throws -> [String]) throws {
        let before = try render(document)
        #expect(fields.count > 180)
        for field in fields where !Self.statements.contains(field.path.joined(separator: ".")) {
            let isFelt = field.values.contains { value in
                do {
                    return try render(Self.setting(field.path, to: value, in: document)) != before
                } catch {
                    // A field may also be refused by the name of the object that contains it.
                    let path = field.path.joined(separator: ".").replacing(".[]", with: "[0]")
                    let names =
                        path.indices.filter { ".[".contains(path[$0]) }.map { path[..<$0] }.dropFirst() + [path[...]]
                    let isNamed = names.contains { "\(error)".contains("\($0): ") || "\(error)".contains("\($0)[0]: ") }
                    #expect(isNamed, "\(path) = \(value) is refused without its name: \(error)")
                    return true
                }
            }
            #expect(isFelt, "\(field.path.joined(separator: ".")) is taken, and changes nothing")
        }
    }

    /// Everything that machines, the cloud, downloads and upgrades depend on.
    private func rendered(_ cluster: JSONValue, _ groups: [JSONValue]) throws -> [String] {
        let resolved = try ResolvedCluster(
            Cluster(document: cluster),
            groups: groups.map { try InstanceGroup(document: $0) },
            store: "file:///store"
        )
        let objects = try GenerationRenderer(
            cluster: resolved,
            declared: [:],
            keys: PublishedKeys(),
            lock: AssetLock(assets: [])
        ).objects()
        var lines = objects.map { "\($0.key) \(String(decoding: $0.value, as: UTF8.self))" }.sorted()
        for machine in resolved.machines {
            lines.append("\(machine) \(resolved.cloudLabels(of: machine.group).sorted(by: <))")
        }
        lines += resolved.groups.map {
            UserData.combining("", with: $0.spec.additionalUserData, compressing: $0.spec.compressUserData)
        }
        lines += resolved.groups.map { "\($0.spec.rollingUpdate as Any) \(resolved.cluster.spec.rollingUpdate as Any)" }
        for volume in DesiredVolumes(cluster: resolved).all { lines.append("\(volume.name) \(volume.size)") }
        lines.append("\(resolved.networkCIDR) \(String(describing: resolved.cluster.spec.assets))")
        lines.append(resolved.cluster.spec.channel)
        return lines
    }

    /// The paths of all fields with a value; `[]` stands for an element of a list.
    static func fields(of type: String, below path: [String], _ seen: [String] = []) -> [Field] {
        (Schema.kops.types[type] ?? [:]).sorted { $0.key < $1.key }.flatMap { name, field -> [Field] in
            let path = path + [name]
            if let values = examples[name], !(name == "subnets" && field.kind == .list) {
                return [Field(path: path, values: values)]
            }
            switch field.kind {
            case .object: return fields(of: field.type, below: path)
            case .list: return fields(of: field.type, below: path + ["[]"])
            case .bool: return [Field(path: path, values: [true, false])]
            case .int: return [Field(path: path, values: [7])]
            case .text, .textOrInt: return [Field(path: path, values: ["x"])]
            case .duration: return [Field(path: path, values: ["7m0s"])]
            case .quantity: return [Field(path: path, values: ["70Mi"])]
            case .texts: return [Field(path: path, values: [["x"]])]
            case .map: return [Field(path: path, values: [["a": "b"]])]
            case .lists: return [Field(path: path, values: [["a": ["b"]]])]
            case .any: return [Field(path: path, values: [[:]])]
            case .anys: return [Field(path: path, values: [[[:]]])]
            }
        }
    }

    static func setting(_ path: [String], to value: JSONValue, in document: JSONValue?) -> JSONValue {
        guard let first = path.first else { return value }
        let rest = Array(path.dropFirst())
        guard first == "[]" else {
            var members = document?.object ?? [:]
            members[first] = setting(rest, to: value, in: members[first])
            return .object(members)
        }
        var elements = document?.array ?? [[:]]
        elements[0] = setting(rest, to: value, in: elements[0])
        return .array(elements)
    }
}
