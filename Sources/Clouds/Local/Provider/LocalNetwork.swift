// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import HostFiles
import Processes

/// The machines' bridge, the host's address on it, and their way out of the host.
struct LocalNetwork: CloudObject {
    static let kind = "network"
    /// The limit for all machines together: systemd, Docker and kubelet need dozens each, and the default of 128 is not
    /// enough for three machines.
    static let inotifyInstances = 1024

    let names: LocalNames
    let subnet: IPv4CIDR
    /// The ranges of pods and Services.
    let clusterRanges: [IPv4CIDR]
    var record: NetworkRecord?
    var hasBridge = true
    var hasAddress = true
    var forwards = true
    /// Without this module, a Service does not answer between pods of one node; machines cannot load it themselves.
    var hasBridgeNetfilter = true
    var inotifyInstances = Self.inotifyInstances
    var hasRules = true
    /// The address of another interface that is in the same network.
    var conflict: String?

    init(names: LocalNames, subnet: IPv4CIDR, clusterRanges: [String]) {
        self.names = names
        self.subnet = subnet
        self.clusterRanges = clusterRanges.compactMap { IPv4CIDR($0) }
        record = NetworkRecord(clusterName: names.clusterName, bridge: names.bridge, networkCIDR: subnet.description)
        record?.clusterRanges = clusterRanges
    }

    var name: String { names.clusterName }
    var isComplete: Bool { record != nil }
    /// The host's name servers within the ``clusterRanges``, such as Tailscale's, which the machines have to reach.
    var enclosedNameServers: [IPv4Address] {
        LocalRootFileSystem.resolverConfiguration().split(whereSeparator: \.isWhitespace)
            .compactMap { IPv4Address(String($0)) }.filter { address in clusterRanges.contains { $0.contains(address) }
            }
    }
    private var address: String { "\(subnet.gateway)/\(subnet.prefix)" }

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = [
            "net.ipv4.ip_forward": .text(forwards ? "1" : "0"),
            // A higher limit is left alone.
            "fs.inotify.max_user_instances": .text(String(min(inotifyInstances, Self.inotifyInstances))),
        ]
        if let record, record.clusterName == name, record.bridge == names.bridge {
            all["network"] = .text(record.networkCIDR)
        }
        if hasBridgeNetfilter { all["br_netfilter"] = .text("loaded") }
        if hasBridge { all["bridge"] = .text(names.bridge) }
        if hasAddress { all["address"] = .text(address) }
        if hasRules { all["packet filter"] = .text("on") }
        return all
    }

    func check(against found: LocalNetwork) throws {
        if let conflict = found.conflict {
            throw Failure(
                .permanent,
                code: "network-taken",
                "the machine network \(subnet) overlaps with \(conflict) on this host",
                hint: "choose another one with --network-cidr or spec.networkCIDR, or delete the cluster that uses it"
            )
        }
        if let record = found.record, record.networkCIDR != subnet.description {
            throw Failure(
                .permanent,
                code: "network-fixed",
                "the machine network of \(names.clusterName) is \(record.networkCIDR) and cannot be changed to"
                    + " \(subnet)",
                hint: "set spec.networkCIDR back to \(record.networkCIDR)"
            )
        }
    }

    func find(in host: LocalHostReader) async throws -> LocalNetwork? { try await host.network(like: self) }

    func write(_ changed: Set<String>, over found: LocalNetwork?, in host: LocalHost) async throws {
        if changed.contains("br_netfilter") { try await Self.loadBridgeNetfilter() }
        if !changed.isDisjoint(with: ["network", "packet filter"]), let record {
            try host.layout.cluster.makeDirectory()
            try FileTree.host.write(LocalJSON.encode(record), to: host.layout.network)
        }
        if changed.contains("bridge") {
            let mac = names.bridgeHardwareAddress
            try await Command.onHost("ip", "link", "add", "name", names.bridge, "address", mac, "type", "bridge").run()
        }
        if changed.contains("address") {
            try await Command.onHost("ip", "address", "replace", address, "dev", names.bridge).run()
            try await Command.onHost("ip", "link", "set", names.bridge, "up").run()
        }
        // Both settings are kept when the cluster is deleted, since something else may rely on them by then.
        if changed.contains("net.ipv4.ip_forward") { try LocalHostReader.forwarding.overwrite(with: "1") }
        if changed.contains("fs.inotify.max_user_instances") {
            try LocalHostReader.inotify.overwrite(with: String(inotifyInstances))
        }
        if changed.contains("packet filter") { try await LocalFirewall.ofHost().complete(self) }
    }

    private static func loadBridgeNetfilter() async throws {
        try Command.require("modprobe")
        do {
            try await Command.onHost("modprobe", "br_netfilter").run()
        } catch let failure as Failure {
            throw Failure(
                .permanent,
                code: "host-module-missing",
                "the local cloud needs the kernel module br_netfilter, which cannot be loaded",
                hint:
                    "run modprobe br_netfilter as root, outside any container; after an upgrade of the kernel, reboot first",
                cause: failure
            )
        }
    }

    func delete(in host: LocalHost) throws {
        throw Failure(.permanent, code: "unexpected", "the network of \(name) can only be deleted with its cluster")
    }
}
