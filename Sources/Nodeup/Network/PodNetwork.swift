// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS
import NodeTasks
import SystemPackage

/// A bridge for this machine's pods, and a route to those of every other node, on the same link or through a tunnel.
struct PodNetwork {
    /// Marks the routes; no routing daemon uses this number.
    static let routeProtocol = "87"
    /// Marks the firewall rules.
    static let comment = "kopslite pod-network"

    let node: any NodeWriter
    let runner: any CommandRunner
    /// The addresses of all pods.
    let pods: IPv4CIDR
    /// `nil` if all nodes are on the same link.
    var tunnel: PodTunnel?

    /// Sets up whatever is missing; a node that cannot be reached does not hold up the others.
    func converge(_ routes: PodRoutes) async throws {
        guard let own = routes.own else {
            throw Failure(.waiting, code: "pod-cidr-missing", "this node has no spec.podCIDR yet")
        }
        try await rule("nat", ["POSTROUTING", "-s", "\(own)", "!", "-d", "\(pods)"], "MASQUERADE")
        for side in ["-s", "-d"] { try await rule("filter", ["FORWARD", side, "\(pods)"], "ACCEPT") }
        let mtu = try await tunnel?.converge(own: own, among: pods)
        if tunnel != nil {
            // The answer to any other address would return outside the tunnel.
            try await rule("nat", ["POSTROUTING", "!", "-s", "\(pods)", "-o", PodTunnel.link], "MASQUERADE")
        }
        try await CNIConfiguration.file(for: own, mtu: mtu).converge(on: node)
        try await route(routes.others)
    }

    private func rule(_ table: String, _ match: [String], _ target: String) async throws {
        func command(_ verb: String) -> Command {
            Command(
                "iptables",
                ["--wait=5", "-t", table, verb] + match + ["-m", "comment", "--comment", Self.comment, "-j", target]
            )
        }
        if try await runner.result(of: command("--check")).code != 0 { try await runner.run(command("--append")) }
    }

    private func route(_ others: [IPv4CIDR: IPv4Address]) async throws {
        let wanted = others.sorted { $0.key < $1.key }.map { (route: ["\($0)", "via", "\($1)"], peer: $1) }
        let found = try await ip(["show"]).table.map { Array($0.prefix(3)) }
        var failure: (any Error)?
        for route in found where !wanted.contains(where: { $0.route == route }) {
            do { try await ip(["delete"] + route) } catch { failure = error }
            if let peer = route.last.flatMap({ IPv4Address($0) }), !others.values.contains(peer) {
                await tunnel?.remove(peer)
            }
        }
        for (route, peer) in wanted where !found.contains(route) {
            do {
                try await tunnel?.add(peer)
                try await ip(["replace"] + route + (tunnel == nil ? [] : ["onlink"]))
            } catch { failure = error }
        }
        if let failure { throw failure }
    }

    @discardableResult
    private func ip(_ words: [String]) async throws -> String {
        let link = tunnel == nil ? [] : ["dev", PodTunnel.link]
        return try await runner.run(
            Command("ip", ["route"] + words + link + ["proto", Self.routeProtocol]),
            failing: "pod-route-failed",
            hint: tunnel == nil ? "all nodes have to be on the same link" : "check the node's InternalIP"
        )
    }
}
