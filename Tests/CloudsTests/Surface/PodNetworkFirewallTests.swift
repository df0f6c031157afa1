// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Catalogue
@testable import CloudObjects
@testable import Clouds
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import DigitalOceanProvider
@testable import KopsLite
@testable import NodeAPI
@testable import OpenStackProvider

/// What a pod network sends between machines passes the firewalls of each cloud, or that cloud refuses the spec.
struct PodNetworkFirewallTests {
    /// What a firewall admits from workers, which are trusted least.
    private struct Opening {
        let transport: String
        var ports = 1...65535

        init(_ transport: String, _ range: String) {
            self.transport = transport == "ipip" ? "4" : transport
            let ends = range.split(separator: "-").compactMap { Int($0) }.filter { $0 > 0 }
            if let first = ends.first, let last = ends.last { ports = first...last }
        }

        /// Takes a need such as `udp/8472` or `ip/4`.
        func admits(_ need: String) -> Bool {
            let parts = need.split(separator: "/").map(String.init)
            if transport == "-1" { return true }
            return parts[0] == "ip"
                ? transport == parts[1] : transport == parts[0] && ports.contains(Int(parts[1]) ?? 0)
        }
    }

    private static let variants: [String: [JSONValue]] = [
        "calico": [["encapsulationMode": "vxlan"], ["typhaReplicas": 1, "wireguardEnabled": true]],
        "cilium": [["tunnel": "geneve"], ["enableEncryption": true, "encryptionType": "wireguard"]],
    ]

    @Test(arguments: KnownClouds.supported.all.filter { $0.has(.firewall) }.map(\.name))
    func everyNeedIsMetOrRefused(cloud name: String) throws {
        let cloud = try #require(KnownClouds.supported.named(name))
        var accepted: Set<String> = []
        for entry in Catalogue.standard.entries where entry.isPodNetwork {
            for settings in [[:]] + Self.variants[entry.name, default: []] {
                let fields: [String: JSONValue] = ["kubernetesVersion": "1.34.3", entry.field: settings]
                let cluster = CloudSurface.setting(fields, in: CloudSurface.cluster(in: cloud))
                let output: ClusterOutput
                do { output = try ClusterOutput(cluster, CloudSurface.groups(in: cloud)) } catch {
                    let said = CommandFailure.lines(of: error).joined(separator: "\n")
                    let reasons = ["firewalls drop IP-in-IP", "has no tunnel", "is not supported on"]
                    #expect(said.contains(entry.field) && reasons.contains(where: said.contains), "\(said)")
                    continue
                }
                accepted.insert(entry.name)
                for role in InstanceRole.allCases {
                    let openings = try openings(of: role, in: output)
                    for need in output.resolved.addonNeeds.flatMap(\.ports) {
                        #expect(openings.contains { $0.admits(need) }, "\(entry.name) \(settings): \(need) to \(role)")
                    }
                    #expect(role == .node || !openings.contains { $0.admits("tcp/2379") }, "workers reach etcd")
                    #expect(role == .node || !openings.contains { $0.admits("tcp/3996") }, "workers reach protokube")
                }
            }
        }
        #expect(accepted.isSuperset(of: ["calico", "cilium", "flannel"]))
        #expect(accepted.contains("kube-router") == cloud.has(.anyProtocol))
    }

    @Test(arguments: KnownClouds.supported.all.filter { $0.has(.firewall) }.map(\.name), ["0.0.0.0", "127.0.0.1"])
    func workersReachEtcdsMetricsAndNothingElseOfIt(cloud name: String, host: String) throws {
        let cloud = try #require(KnownClouds.supported.named(name))
        let members: JSONValue = [["name": "a", "instanceGroup": "cp"]]
        let manager: JSONValue = ["listenMetricsURLs": [.string("http://\(host):2381")]]
        let main: JSONValue = ["name": "main", "etcdMembers": members, "manager": manager]
        let fields: [String: JSONValue] = ["etcdClusters": [main, ["name": "events", "etcdMembers": members]]]
        let cluster = CloudSurface.setting(fields, in: CloudSurface.cluster(in: cloud))
        let output = try ClusterOutput(cluster, CloudSurface.groups(in: cloud))
        let openings = try openings(of: .controlPlane, in: output)
        func isOpen(_ port: Int) -> Bool { openings.contains { $0.admits("tcp/\(port)") } }
        let own = output.resolved.etcdClusters.flatMap { [$0.clientPort, $0.peerPort] }
        #expect(!own.contains(where: isOpen))
        #expect([9100, 10249, 10257, 10259].allSatisfy(isOpen))
        #expect(isOpen(2381) == (host == "0.0.0.0"))
    }

    private func openings(of role: InstanceRole, in output: ClusterOutput) throws -> [Opening] {
        let cluster = output.resolved
        switch cluster.rules.name {
        case "aws":
            let model = output.awsModel()
            return model.firewall.compactMap { $0 as? Ingress }.filter { $0.name == model.names.role(role) }
                .flatMap(\.rules).filter { $0.source == .group(model.names.role(.node)) }
                .map { Opening($0.transport, $0.from < 0 ? "" : "\($0.from)-\($0.to)") }
        case "gce":
            let name = role == .node ? "node-to-node" : "node-to-master"
            let rule = try CloudSurface.gceObjects(of: cluster, [:]).first { $0.name.hasPrefix(name) }
            return elements(of: rule?.attributes["allow"]).flatMap { block -> [Opening] in
                guard case .map(let members) = block else { return [] }
                let ranges = elements(of: members["ports"]).map(\.description)
                return (ranges.isEmpty ? [""] : ranges).map { Opening(members["protocol"]?.description ?? "", $0) }
            }
        default:
            var rules: [AttributeValue] = []
            _ = try CloudSurface.lines(of: cluster) { model in
                let isOpenStack = cluster.rules.name == "openstack"
                let objects =
                    isOpenStack
                    ? OpenStackModel(model: model, borrowed: .init(), store: "").objects
                    : DigitalOceanModel(model: model, store: "").objects
                let firewalls = objects.compactMap { $0.attributes[isOpenStack ? "rules" : "inbound_rules"] }
                rules = zip(InstanceRole.allCases, firewalls).filter { $0.0 == role }.flatMap { elements(of: $0.1) }
                return []
            }
            return rules.compactMap { rule -> Opening? in
                let words: [String] = rule.description.split(separator: " ").map(String.init)
                return words[2] == cluster.networkCIDR.description ? Opening(words[0], words[1]) : nil
            }
        }
    }

    private func elements(of value: AttributeValue?) -> [AttributeValue] {
        if case .list(let elements)? = value { elements } else { [] }
    }
}
