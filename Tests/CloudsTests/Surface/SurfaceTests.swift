// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import MetalProvider
import NodeTesting
import TestSupport
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import NodeAPI

/// Sets every field of kops' API in a valid cluster of each cloud: each one changes an output, gets a warning or is
/// refused as unsupported, except for those that ``SurfaceExamples`` names.
@Suite(.tier(.integration))
struct SurfaceTests {
    /// Valid values for fields whose type is not enough to choose one.
    private static let examples: [String: [JSONValue]] = [
        "additionalUserData": [[["name": "a.sh", "type": "text/x-shellscript", "content": "x"]]],
        "additionalSans": [["api2.example.com"]], "clusterDNSDomain": ["example.org"],
        "bootstrapper": ["kubeadm"],
        "containerRuntime": ["docker"], "domain": ["example.org"],
        "fileAssets": [[["name": "f", "content": "x"]]], "fileRepository": ["http://10.0.0.2/files"],
        "kubernetesVersion": ["1.21.14"], "masterInternalName": ["api.internal.example.org"],
        "masterPublicName": ["api.example.org"], "mirrors": [["http://10.0.0.2/files"]],
        "networkCIDR": ["10.70.0.0/24"], "nonMasqueradeCIDR": ["10.128.0.0/10"], "podCIDR": ["100.112.0.0/12"],
        "serverIP": ["100.64.0.20"], "serviceClusterIPRange": ["100.72.0.0/16"], "subnets": [["a"], ["b"]],
        "maxSurge": [1], "maxUnavailable": [2],
        "featureGates": [["A": "true"]],
        "sysctlParameters": [["vm.max_map_count=262144"]], "taints": [["a=b:NoSchedule"]],
        "upstreamNameservers": [["10.0.0.1"]], "version": ["3.5.9"], "volumeSize": [5], "zones": [["local-a"], ["b"]],
    ]

    struct Field {
        let path: [String]
        let values: [JSONValue]

        var name: String { path.dropFirst().joined(separator: ".") }

        /// Its row, if it is the field of a component.
        var setting: ComponentSetting? {
            let section = path[1] == "masterKubelet" ? "kubelet" : path[1]
            return Component.allCases.map(FlagTable.of).first { $0.section == section }?
                .setting(ofField: path.dropFirst(2).joined(separator: "."))
        }
    }

    @Test("fields of a cluster", arguments: KnownClouds.supported.all.map(\.name))
    func clusterFields(cloud name: String) throws {
        let cloud = try #require(KnownClouds.supported.named(name))
        let bastion = SampleSpecs.document("InstanceGroup", name: "bastions", spec: ["role": "Bastion"])
        try check(Self.fields(of: "cluster", below: ["spec"]), of: CloudSurface.cluster(in: cloud), in: cloud) {
            cluster in
            let hasBastion = cluster["spec"]?["topology"]?["bastion"]?.object != nil
            let groups = CloudSurface.groups(in: cloud)
            return try ClusterOutput(cluster, hasBastion ? groups + [bastion] : groups).lines()
        }
    }

    @Test("fields of an instance group", arguments: KnownClouds.supported.all.map(\.name))
    func groupFields(cloud name: String) throws {
        let cloud = try #require(KnownClouds.supported.named(name))
        let subnets: JSONValue = [
            ["name": "a", "zone": .string(cloud.defaults.zones[0])],
            ["name": "b", "zone": SurfaceExamples(cloud: cloud).otherZone],
        ]
        let (base, groups) = (CloudSurface.cluster(in: cloud), CloudSurface.groups(in: cloud))
        var cluster =
            cloud.has(.regionalSubnets) ? base : SampleSpecs.setting(["spec", "subnets"], to: subnets, in: base)
        if cloud.support.group["autoscale"] != nil {
            cluster["spec"]?["clusterAutoscaler"] = ["enabled": true, "expander": "priority"]
        }
        let controlPlane = SampleSpecs.setting(["spec", "subnets"], to: ["a"], in: groups[0])
        try check(Self.fields(of: "instanceGroup", below: ["spec"]), of: groups[1], in: cloud) {
            try ClusterOutput(cluster, [controlPlane, $0]).lines()
        }
    }

    @Test("bare metal refuses a surge") func surgeOnMetal() throws {
        let (path, metal) = (["spec", "rollingUpdate", "maxSurge"], SampleSpecs.base(in: MetalProvider()))
        let (cluster, group) = (
            SampleSpecs.setting(path, to: 1, in: metal), SampleSpecs.setting(path, to: 1, in: SampleSpecs.groups[1])
        )
        let expected = "spec.rollingUpdate.maxSurge: has no effect on bare metal"
        #expect(Self.refusal(cluster, SampleSpecs.groups[1]).contains(expected))
        #expect(Self.refusal(metal, group).contains(expected))
        #expect(Self.refusal(SampleSpecs.setting(path, to: 0, in: metal), SampleSpecs.groups[1]).isEmpty)
    }

    @Test("a group's zones must agree with its subnets") func zonesBesideSubnets() throws {
        let subnets: JSONValue = [["name": "a", "zone": "local-a"], ["name": "b", "zone": "local-b"]]
        let cluster = SampleSpecs.setting(["spec", "subnets"], to: subnets, in: SampleSpecs.cluster)
        let group = SampleSpecs.setting(["spec", "subnets"], to: ["a"], in: SampleSpecs.groups[1])
        let (same, other) = (
            SampleSpecs.setting(["spec", "zones"], to: ["local-a"], in: group),
            SampleSpecs.setting(["spec", "zones"], to: ["local-b"], in: group)
        )
        #expect(Self.refusal(cluster, same).isEmpty)
        #expect(Self.refusal(cluster, other).contains("spec.zones: are not the zones of spec.subnets"))
    }

    private static func refusal(_ cluster: JSONValue, _ workers: JSONValue) -> String {
        do { _ = try ClusterOutput(cluster, [SampleSpecs.groups[0], workers]) } catch { return "\(error)" }
        return ""
    }

    /// Every twelfth field, or all of them in a thorough run.
    private static func sample(of fields: [Field]) -> [Field] {
        let offsets = Set(Seeded.seeds(12, sample: 1).map { Int($0 % 12) })
        return fields.indices.filter { offsets.contains($0 % 12) }.map { fields[$0] }
    }

    private func check(
        _ fields: [Field],
        of document: JSONValue,
        in cloud: any CloudRules,
        _ render: (JSONValue) throws -> [String]
    ) throws {
        let (plain, examples) = (try render(document), SurfaceExamples(cloud: cloud))
        #expect(fields.count > 180)
        for field in Self.sample(of: fields) {
            let prepared = examples.preparing(document, for: field)
            let before = try prepared == document ? plain : render(prepared)
            let isFelt = examples.values(of: field).contains { value in
                do {
                    let changed = SampleSpecs.setting(field.path, to: value, in: prepared)
                    return try render(changed) != before || examples.invisible.contains(field.name)
                        || field.setting?.takesEffect == false || Self.isWarnedOf(field, in: changed)
                } catch {
                    let isFixed = examples.fixed.contains(field.name) && Self.names(field, "\(error)")
                    let isRight = isFixed || Self.isUnsupported(field, error)
                    #expect(isRight, "\(field.name) = \(value) needs a valid example on \(cloud.name): \(error)")
                    return true
                }
            }
            #expect(isFelt, "\(field.name) is taken on \(cloud.name), and changes nothing")
        }
    }

    /// Whether the field is left out with a warning.
    private static func isWarnedOf(_ field: Field, in document: JSONValue) throws -> Bool {
        let written =
            document["kind"] == "Cluster"
            ? try Cluster(document: document).written : try InstanceGroup(document: document).written
        return written.warnings.contains { $0.covers(field.path) }
    }

    /// Whether the field itself is refused; the refusal of a malformed value says nothing about it.
    private static func isUnsupported(_ field: Field, _ error: any Error) -> Bool {
        let phrases = [
            "is not supported", "needs Kubernetes 1.", "is only supported on", "has no effect on bare metal",
            "bare metal has nothing", "bare-metal machines are not launched", "the local cloud cannot restrict",
            "the metal cloud cannot restrict", "the vsphere cloud cannot restrict",
            "needs a name server outside of",
        ]
        let problems: [SpecProblem] = (error as? InvalidCluster)?.errors.flatMap(\.problems) ?? []
        return problems.contains { problem in
            problem.covers(field.path) && phrases.contains { problem.message.hasPrefix($0) }
        }
    }

    /// Whether a message names a field, or an object that contains it.
    private static func names(_ field: Field, _ message: String) -> Bool {
        let path = field.path.joined(separator: ".").replacing(".[]", with: "[0]")
        let names = path.indices.filter { ".[".contains(path[$0]) }.map { path[..<$0] }.dropFirst() + [path[...]]
        if message.contains("\(path) ") { return true }
        return names.contains { message.contains("\($0): ") || message.contains("\($0)[0]: ") }
    }

    /// The paths of all fields with a value; `[]` stands for an element of a list.
    static func fields(of type: String, below path: [String], _ seen: [String] = []) -> [Field] {
        (Schema.kops.types[type] ?? [:]).sorted { $0.key < $1.key }.flatMap { name, field -> [Field] in
            let path = path + [name]
            if let values = examples[name], !(name == "subnets" && field.kind == .list),
                !(name == "containerRuntime" && field.kind == .texts)
            {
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
}
