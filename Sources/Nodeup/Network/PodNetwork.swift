// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks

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
    /// The MTU of the machine's link to other nodes, if it is known; a tunnel finds its own.
    var linkMTU: Int?
    /// The pods' MTU according to the spec.
    var declaredMTU: Int?
    var runtime = ContainerRuntime.containerd
    var enforcesPolicies = false

    /// Sets up whatever is missing; a node that cannot be reached does not hold up the others.
    func converge(_ routes: PodRoutes) async throws {
        guard let own = routes.own else {
            throw Failure(
                .waiting,
                code: "pod-cidr-missing",
                "this node has no spec.podCIDR yet",
                hint: "the controller manager assigns it, and protokube publishes it"
            )
        }
        try await masquerade(own)
        for side in ["-s", "-d"] { try await rule("filter", ["FORWARD", side, "\(pods)"], "ACCEPT") }
        let possible = try await tunnel?.converge(own: own, among: pods) ?? linkMTU
        if tunnel != nil {
            // The answer to any other address would return outside the tunnel.
            try await rule("nat", ["POSTROUTING", "!", "-s", "\(pods)", "-o", PodTunnel.link], "MASQUERADE")
        }
        let bridge = try await PodBridge(observedBy: runner)
        // A bridge silently drops what is too large for a pod, so new pods get no more than those that are running.
        let running = try await PodBridge.podMTUs(on: node)
        let mtu = declaredMTU ?? possible.map { running.reduce($0, min) }
        try await CNIConfiguration.file(for: own, mtu: mtu, enforcesPolicies: enforcesPolicies).converge(on: node)
        try await bridge.leaveRanges(besides: own, runtime: runtime, on: node)
        try await route(routes.others)
    }

    /// Masquerades this node's range instead of any that it had before, which may belong to another node.
    private func masquerade(_ own: IPv4CIDR) async throws {
        func command(_ verb: String, _ range: String) -> Command {
            iptables(verb, "nat", ["POSTROUTING", "-s", range, "!", "-d", "\(pods)"], "MASQUERADE")
        }
        if try await runner.findsRule(command("--check", "\(own)")) { return }
        let rules = try await runner.output("iptables", "--wait=5", "-t", "nat", "-S", "POSTROUTING") ?? ""
        for words in rules.table where words.starts(with: ["-A", "POSTROUTING", "-s"]) && words.count > 3 {
            // This matches only a rule with our comment.
            _ = try await runner.result(of: command("--delete", words[3]))
        }
        try await runner.run(command("--append", "\(own)"))
    }

    private func rule(_ table: String, _ match: [String], _ target: String) async throws {
        if try await runner.findsRule(iptables("--check", table, match, target)) { return }
        try await runner.run(iptables("--append", table, match, target))
    }

    private func iptables(_ verb: String, _ table: String, _ match: [String], _ target: String) -> Command {
        Command(
            "iptables",
            ["--wait=5", "-t", table, verb] + match + ["-m", "comment", "--comment", Self.comment, "-j", target]
        )
    }

    /// Changes the routes that differ, in one batch.
    func route(_ others: [IPv4CIDR: IPv4Address]) async throws {
        let link = (tunnel == nil ? "" : " dev \(PodTunnel.link)") + " proto \(Self.routeProtocol)"
        var show = Command("ip", ("route show" + link).split(separator: " ").map(String.init))
        show.outputLimit = 16 << 20
        let listed = try await runner.run(show, failing: "pod-route-failed", hint: hint)
        let found = Set(listed.table.map { $0.prefix(3).joined(separator: " ") })
        let wanted = Dictionary(others.map { ("\($0) via \($1)", $1) }) { $1 }
        let (stale, missing) = (found.filter { wanted[$0] == nil }.sorted(), wanted.filter { !found.contains($0.key) })
        let peers = Set(others.values)
        let gone = stale.compactMap { $0.split(separator: " ").last.flatMap { IPv4Address(String($0)) } }
            .filter { !peers.contains($0) }
        // A route that is replaced never disappears, unlike one that is deleted first.
        let replaced = Set(missing.keys.map { $0.prefix { $0 != " " } })
        let deletions = stale.filter { !replaced.contains($0.prefix { $0 != " " }) }.map { "route delete \($0)\(link)" }
        let additions = missing.keys.sorted().map { "route replace \($0)\(tunnel == nil ? "" : " onlink")\(link)" }
        let batch = IPBatch(node: node, runner: runner)
        var refusal: (any Error)?
        do { try await tunnel?.add(missing.values.sorted(), with: batch) } catch { refusal = error }
        try await batch.run("ip", deletions + additions, failing: "pod-route-failed", hint: hint)
        await tunnel?.remove(gone, with: batch)
        if let refusal { throw refusal }
    }

    private var hint: String { tunnel == nil ? "all nodes have to be on the same link" : "check the node's InternalIP" }
}
