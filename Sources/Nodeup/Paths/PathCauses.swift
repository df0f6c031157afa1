// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Asks the kernel what may explain a loss of packets: the route that wins, a filter that drops, or a link that is too small.
///
/// What cannot be asked explains nothing, and leaves the loss as it was seen.
struct PathCauses {
    typealias Hook = FilterChain.Hook

    struct Cause {
        let sign: String
        let remedy: String
    }

    /// An address of a node's range for which there is a foreign route.
    private struct Stray {
        let address: IPv4Address
        let entry: PodRouteTable.Entry
    }

    /// How long an answer is used, so that a lasting fault does not start programs in every round.
    private static let lifetime = Duration.seconds(15)
    private static let listingInterval = Duration.seconds(60)

    private let inputs: NodeInputs
    private let node: any NodeReader
    private let runner: any CommandRunner
    private let chains: () throws -> [FilterChain]
    private var now = Duration.zero
    private var answers: [[String]: (result: CommandResult?, expiry: Duration)] = [:]
    private var strays: (routes: [Stray], expiry: Duration)?

    init(
        of inputs: NodeInputs,
        node: any NodeReader,
        runner: any CommandRunner,
        chains: @escaping () throws -> [FilterChain] = { try FilterChain.all() }
    ) {
        (self.inputs, self.node, self.runner, self.chains) = (inputs, node, runner, chains)
    }

    private var hasTunnel: Bool { inputs.config.facts.podRouting == .tunnel }

    mutating func begin(at now: Duration, listsRoutes: Bool) {
        if listsRoutes { strays = nil }
        self.now = now
        answers = answers.filter { $0.value.expiry > now }
    }

    mutating func route(toOwnPods place: ProbePlace) async -> Cause? {
        await route(["\(place.address)"], expecting: "dev \(CNIConfiguration.bridge)")
    }

    mutating func route(to path: PeerPath, from place: ProbePlace) async -> Cause? {
        guard let address = path.address else { return nil }
        return await route(to: address, on: path.peer, from: place)
    }

    /// A route into a node's range that wins over ours; the probes would miss one that leaves out their own addresses.
    mutating func strayRoute(
        among routes: PodRoutes,
        from place: ProbePlace
    ) async throws -> (node: String, cause: Cause)? {
        if strays.map({ now >= $0.expiry }) ?? true {
            let found = try await listStrays().lazy.compactMap { route in
                routes.entries.first { $0.range.overlaps(route) }.map { entry in
                    let common = route.prefix > entry.range.prefix ? route : entry.range
                    return Stray(address: common.address(at: 2) ?? common.base, entry: entry)
                }
            }
            strays = (Array(found.prefix(32)), now + Self.listingInterval)
        }
        // Only those that win are asked for again before the next listing.
        while let stray = strays?.routes.first {
            let cause =
                stray.entry.range == place.range
                ? await route(["\(stray.address)"], expecting: "dev \(CNIConfiguration.bridge)")
                : await route(to: stray.address, on: stray.entry, from: place)
            if let cause { return (stray.entry.node, cause) }
            strays?.routes.removeFirst()
        }
        return nil
    }

    /// The rules of iptables that have dropped packets, and the other tables of nftables that filter at some hooks.
    mutating func filters(at hooks: [Hook]) async -> Cause? {
        let hooks = hooks + [.prerouting]
        let saved = await ask(["iptables-save", "--counters"])?.text ?? ""
        let foreign = (forHint(chains) ?? []).filter { chain in
            hooks.contains(chain.hook) && !Self.isKnown(chain)
        }
        let signs =
            foreign.filter(\.drops).map { "the chain \($0.name) of nftables' table \($0.table) has the policy drop" }
            + DroppingRules(saved: saved).descriptions(at: hooks)
            + foreign.filter { !$0.drops }.map { "the chain \($0.name) of nftables' table \($0.table) may drop them" }
        guard !signs.isEmpty else { return nil }
        let pods = inputs.config.network.podCIDR
        return Cause(
            sign: signs.prefix(3).joined(separator: "; "),
            remedy: "let the firewall pass the packets from and to \(pods)\(hasTunnel ? ", and UDP port 8472" : "")"
        )
    }

    /// This machine's own link, if it carries less than its pods send.
    func smallLink(for place: ProbePlace) async -> Cause? {
        guard let link = await linkMTU(), link < place.mtu else { return nil }
        return Cause(
            sign: "its pods have an MTU of \(place.mtu), but its link to other machines has one of \(link)",
            remedy: "give the link its former MTU, or drain and reboot the machine so that its pods get the new one"
        )
    }

    func narrowNetwork(for place: ProbePlace) async -> Cause {
        let link = await linkMTU().map { " and its link one of \($0)" } ?? ""
        return Cause(
            sign: "small ones pass, and its pods have an MTU of \(place.mtu)\(link)",
            remedy: "raise the MTU of the network between the machines, or lower spec.kubelet.networkPluginMTU"
        )
    }

    /// Those of iptables, whose rules say more, kube-proxy's, and that of the policies, which isolate no probe.
    private static func isKnown(_ chain: FilterChain) -> Bool {
        let isOfIPTables = ["filter", "mangle", "raw", "security"].contains { chain.table == "ip \($0)" }
        return ["ip kube-proxy", "inet \(PolicyTable.name)"].contains(chain.table)
            || isOfIPTables && chain.name == "\(chain.hook)".uppercased()
    }

    private func linkMTU() async -> Int? {
        await forHint { try await LinkMTU.of(inputs.boot.address, on: node) }
            .map { hasTunnel ? $0 - PodTunnel.overhead : $0 }
    }

    private mutating func route(
        to address: IPv4Address,
        on peer: PodRouteTable.Entry,
        from place: ProbePlace
    ) async
        -> Cause?
    {
        guard let gateway = peer.address else { return nil }
        let query = ["\(address)", "from", "\(place.address)", "iif", CNIConfiguration.bridge]
        return await route(query, expecting: "via \(gateway)" + (hasTunnel ? " dev \(PodTunnel.link)" : ""))
    }

    private mutating func route(_ query: [String], expecting way: String) async -> Cause? {
        guard let result = await ask(["ip", "route", "get"] + query) else { return nil }
        let words = (result.code == 0 ? result.text : String(decoding: result.errors, as: UTF8.self)).table.first ?? []
        let route = words.prefix { $0 != "uid" }.joined(separator: " ")
        guard !(route + " ").contains(" \(way) ") else { return nil }
        return Cause(
            sign: result.code == 0
                ? "the route that wins is \(route), and not one \(way)"
                : "no route leads to \(query[0]), as with one of the type blackhole (\(route))",
            remedy: "keep other links, routes and rules away from \(inputs.config.network.podCIDR); see ip rule and"
                + " ip route show table all"
        )
    }

    /// The routes among the pods' addresses that are not ours.
    private func listStrays() async throws -> [IPv4CIDR] {
        let pods = inputs.config.network.podCIDR
        let arguments = ["-4", "route", "show", "table", "all", "root", pods]
        let listing = try await runner.run(Command("ip", arguments, outputLimit: 256 << 20))
        let marks = ["proto \(PodNetwork.routeProtocol)", "dev \(CNIConfiguration.bridge)", "dev \(PodTunnel.link)"]
        let ours = marks.map { Array(" \($0) ".utf8) }
        return listing.utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
            guard !ours.contains(where: { line.firstRange(of: $0) != nil }) else { return nil }
            let words = String(decoding: line, as: UTF8.self).split(separator: " ").prefix(2)
            return words.lazy.compactMap { IPv4CIDR($0.contains("/") ? String($0) : "\($0)/32") }.first
        }
    }

    private mutating func ask(_ words: [String]) async -> CommandResult? {
        if let answer = answers[words] { return answer.result }
        let command = Command(words[0], Array(words.dropFirst()), timeout: .seconds(5), outputLimit: 64 << 20)
        let result = await forHint { [runner] in try await runner.result(of: command) }
        answers[words] = (result, now + Self.lifetime)
        return result
    }
}
