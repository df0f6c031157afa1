// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// How the CNI plugins have connected a running pod.
///
/// - Source: the cache of libcni (`cniCacheV1`), and the plugin `portmap`, whose ADD can be repeated.
struct PodAttachment: Sendable {
    static let cache: FilePath = "/var/lib/cni/results"

    private let entry: JSONValue
    /// The machine's end of the pod's link.
    let link: String

    /// The cache outlives a reboot, but the links do not.
    static func all(on node: any NodeReader) async throws -> [Self] {
        let links = try await node.list("/sys/class/net").map(\.legible)
        var attachments: [Self] = []
        for name in try await node.list(cache) where !name.hasSuffix("-lo") {
            // The pod may just be coming or going, and a loss of power leaves empty entries.
            guard let text = try await node.text(at: cache.appending(name)),
                let entry = try? JSONValue(parsing: Array(text.utf8))
            else { continue }
            let outer = entry.member(at: "result.interfaces")?.array?.last { $0["sandbox"]?.string == nil }
            if let link = outer?["name"]?.string, links.contains(link) {
                attachments.append(Self(entry: entry, link: link))
            }
        }
        return attachments
    }

    var sandbox: String { entry["containerId"]?.string ?? "" }
    var isOnOwnBridge: Bool { entry["networkName"]?.string == "kopslite" }

    /// The commands of ip(8) that give it its bridge back.
    var bridging: [[String]] {
        let bridge = CNIConfiguration.bridge
        let address = entry.member(at: "result.ips")?.array?.first
        let prefix = address?["address"]?.string?.drop { $0 != "/" } ?? ""
        return [
            ["address", "replace", (address?["gateway"]?.string ?? "") + prefix, "dev", bridge],
            ["link", "set", link, "master", bridge], ["link", "set", link, "type", "bridge_slave", "hairpin", "on"],
            ["link", "set", bridge, "up"],
        ]
    }

    /// The command that writes the rules of its host ports; `nil` if it has none, or iptables does not serve them.
    func portMapping() throws -> Command? {
        guard let ports = entry.member(at: "capabilityArgs.portMappings"), ports.array?.isEmpty == false,
            let bytes = Data(base64Encoded: entry["config"]?.string ?? "")
        else { return nil }
        let network = try JSONValue(parsing: Array(bytes))
        guard var plugin = network["plugins"]?.array?.first(where: { $0["type"] == "portmap" }),
            plugin["backend"] != "nftables"
        else { return nil }
        plugin["name"] = network["name"]
        plugin["cniVersion"] = network["cniVersion"]
        plugin["runtimeConfig"] = ["portMappings": ports]
        plugin["prevResult"] = entry["result"]
        let namespace = entry.member(at: "result.interfaces")?.array?.compactMap { $0["sandbox"]?.string }.first
        let environment = [
            "CNI_COMMAND": "ADD", "CNI_CONTAINERID": sandbox, "CNI_NETNS": namespace ?? "",
            "CNI_IFNAME": entry["ifName"]?.string ?? "", "CNI_PATH": NodePaths.cniBinaries.string,
            "REQUEST": String(decoding: try plugin.encoded(pretty: false), as: UTF8.self),
        ]
        return Command("sh", ["-c", #"printf %s "$REQUEST" | "$CNI_PATH/portmap" >&2"#], environment: environment)
    }
}
