// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS

/// Sends packets along the ways of this machine's pods, round after round, and reports which of them arrive.
///
/// A round reads what has arrived since the last one and sends anew, so it never waits for an answer, and a machine that is
/// slow to run it loses none.
struct PathRun<Link: ProbeLink> {
    private static var upkeep: Duration { .seconds(30) }
    /// kube-proxy may take a minute to learn that an API server is back.
    private static var serviceGrace: Duration { .seconds(80) }

    private let inputs: NodeInputs
    private let node: any NodeWriter
    private let client: () async throws -> KubeClient
    private var link: Link
    private var verdict: PathVerdict
    private var token = ""
    private var place: ProbePlace?
    private var nextUpkeep = Duration.zero
    private var paths: [PeerPath] = []
    private var lastRound = Duration.zero
    /// When all kinds of packet were last sent, and whether that was in the last round.
    private var lastFull: (time: Duration, isAwaited: Bool)?
    private var ownPodsLost: Duration?
    private var kubeletLost: Duration?
    private var services = PathVerdict.Services.unknown
    private var told: (notice: PathNotice, at: Duration)?
    /// When the API server is next asked after it has failed, and when it has last answered.
    private var api: (retry: Duration, answered: Duration?) = (.zero, nil)
    private var connection: KubeClient?

    init(
        of inputs: NodeInputs,
        through link: Link,
        node: any NodeWriter,
        causes: PathCauses,
        client: @escaping () async throws -> KubeClient
    ) {
        (self.inputs, self.link, self.node, self.client) = (inputs, link, node, client)
        verdict = PathVerdict(of: inputs, causes: causes)
    }

    /// On how many paths packets are being lost.
    var losses: Int {
        paths.count { $0.loss != nil } + (ownPodsLost == nil ? 0 : 1) + ([.work, .unknown].contains(services) ? 0 : 1)
    }

    /// Makes one round, and returns the pause before the next; a trial waits for all kinds of packet after a change.
    mutating func round(among routes: PodRoutes, isChanging: Bool, at now: Duration) async throws -> Duration {
        guard let range = routes.own else { return PathTiming.round }
        do {
            let place = try await attach(in: range, at: now)
            follow(routes.peers)
            let isAtRest = try await judge(at: place, among: routes, isChanging: isChanging, at: now)
            send(from: place, isFull: !isAtRest || isChanging, at: now)
            // A rolling update waits for the first report.
            return services == .unknown && api.answered != nil ? PathTiming.round / 4 : PathTiming.round
        } catch {
            let failure = Failure(
                .transient,
                code: "probe-unavailable",
                "nodeup cannot try whether packets pass",
                hint: "see journalctl -u nodeup-network",
                cause: error
            )
            let finding = PathReport.Finding(state: .warning, subject: "probes", failure: AgentFailure(failure))
            try await write(PathReport(written: now, proven: now, findings: [finding]))
            return PathTiming.fullRound
        }
    }

    private func write(_ report: PathReport) async throws { try await node.write(note: report, to: PathReport.path) }

    private mutating func attach(in range: IPv4CIDR, at now: Duration) async throws -> ProbePlace {
        if let place, place.range == range, now < nextUpkeep, ownPodsLost == nil { return place }
        let former = exchange(&place, with: nil)
        let found = try await link.attach(in: range)
        (place, nextUpkeep) = (found, now + Self.upkeep)
        if found != former {
            token = String(UInt64.random(in: 0...UInt64.max), radix: 36)
            (paths, lastFull, lastRound) = ([], nil, now)
        }
        return found
    }

    private mutating func follow(_ peers: [PodRouteTable.Entry]) {
        paths = peers.map { peer in paths.first { $0.peer == peer } ?? PeerPath(to: peer) }
    }

    /// Takes in the answers to the last round, and returns whether all is well.
    private mutating func judge(
        at place: ProbePlace,
        among routes: PodRoutes,
        isChanging: Bool,
        at now: Duration
    ) async throws -> Bool {
        guard let sightings = try link.receive() else { return true }
        for index in paths.indices { paths[index].note(sightings, from: lastRound, to: now) }
        lastRound = now
        guard let full = lastFull else {
            await tell(PathNotice(place, token: token), at: now)
            await readPeers(at: now)
            return false
        }
        if full.isAwaited {
            ownPodsLost = sightings.contains(.answer(to: .knock, from: place.address)) ? nil : ownPodsLost ?? now
            let isOpen = machineAddress.map { sightings.contains(.answer(to: .kubelet, from: $0)) } ?? true
            kubeletLost = isOpen ? nil : kubeletLost ?? now
            await noteServices(sightings, at: now)
        }
        await readPeers(at: now)
        let blame = PathBlame(paths, token: token, at: now)
        let seen = PathVerdict.Observation(
            place: place,
            routes: routes,
            ownPodsLost: ownPodsLost.map { now - $0 },
            kubeletLost: kubeletLost.map { now - $0 },
            services: services,
            paths: paths,
            blame: blame,
            isChanging: isChanging
        )
        var (report, isAtFault) = await verdict.report(on: seen, at: now)
        report.proven = paths.filter(\.works).compactMap(\.heardAfter).reduce(full.time, min)
        try await write(report)

        var notice = PathNotice(place, token: token)
        notice.lost = blame.lasting.compactMap { $0.notice?.token }
        (notice.isCutOff, notice.isAtFault) = (blame.isCutOff, isAtFault)
        if blame.hasConfirmation { notice.beat = Int(now / .seconds(30)) }
        await tell(notice, at: now)
        return report.findings.allSatisfy { $0.state == .warning } && services == .work
    }

    private mutating func send(from place: ProbePlace, isFull: Bool, at now: Duration) {
        let isFull = isFull || lastFull.map { now - $0.time >= PathTiming.fullRound } ?? true
        for index in paths.indices {
            guard let address = paths[index].address else { continue }
            for packet in paths[index].packets(isFull: isFull, mtu: place.mtu) { link.send(packet, to: address) }
        }
        lastFull?.isAwaited = false
        guard isFull else { return }
        link.knockFromMachine()
        if let machineAddress { link.send(.kubelet, to: machineAddress) }
        if let serviceAddress { link.send(.service, to: serviceAddress) }
        lastFull = (now, true)
    }

    private var machineAddress: IPv4Address? { IPv4Address(inputs.boot.address) }
    /// The API's Service has no pod behind it, and so no NetworkPolicy.
    private var serviceAddress: IPv4Address? { IPv4Address(inputs.config.network.apiServiceAddress) }

    /// Services count as lost only for as long as the machine itself reaches the API server.
    private mutating func noteServices(_ sightings: Set<Sighting>, at now: Duration) async {
        if let serviceAddress, sightings.contains(.answer(to: .service, from: serviceAddress)) {
            services = .work
            return
        }
        if services == .work || api.answered.map({ now - $0 >= PathTiming.fullRound }) ?? true {
            await ask(at: now) { _ = try await $0.get("/version") }
        }
        switch services {
        case _ where api.answered == nil: services = .unknown
        case .lost(let since, _): services = .lost(since: since, isLasting: now - since >= Self.serviceGrace)
        default: services = .lost(since: now, isLasting: false)
        }
    }

    private mutating func readPeers(at now: Duration) async {
        // Of two machines that start at once, at least one thus reads the other's notice.
        guard told?.notice.token == token else { return }
        for (index, path) in paths.enumerated() where path.needsReading(at: now) {
            var found: JSONValue?
            let isRead = await ask(at: now) { found = try await $0.get("/api/v1/nodes/\(path.peer.node)") }
            if isRead { paths[index].note(found, at: now) }
        }
    }

    /// A restore or a new registration may have lost the notice, so it is renewed now and then.
    private mutating func tell(_ notice: PathNotice, at now: Duration) async {
        guard notice != told?.notice || now - (told?.at ?? now) >= .seconds(600) else { return }
        let path = "/api/v1/nodes/\(inputs.boot.instance)"
        if await ask(at: now, { try await $0.merge(notice.patch(), into: path) }) { told = (notice, now) }
    }

    /// Whether a request has succeeded; the API server's outages are reported by the check of kubelet's Lease.
    @discardableResult
    private mutating func ask(at now: Duration, _ request: (KubeClient) async throws -> Void) async -> Bool {
        guard now >= api.retry else { return false }
        do {
            let kube = if let connection { connection } else { try await client() }
            try await request(kube)
            (connection, api.answered) = (kube, now)
            return true
        } catch {
            // libcurl would keep using its HTTP/2 connection to an API server that has vanished.
            (connection, api) = (nil, (now + PathTiming.fullRound, nil))
            return false
        }
    }
}

enum PathTiming {
    /// How often a machine opens a connection to each peer, which thus knows that it can be reached.
    static let round = Duration.seconds(2)
    /// How often it sends the other packets while all is well.
    static let fullRound = Duration.seconds(10)
}
