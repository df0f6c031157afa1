// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders

/// What has been seen of the way between this machine's pods and those of one other machine.
struct PeerPath {
    enum Loss: Equatable {
        case outbound, inbound, bothWays, datagrams
        case packets(ofSize: Int)
    }

    let peer: PodRouteTable.Entry
    /// `nil` if it has no probe, or if that is not known yet.
    private(set) var notice: PathNotice?
    private(set) var address: IPv4Address?
    private(set) var isReady = false
    /// When its Node was last read, and when the notice was then last found changed.
    private(set) var readAt: Duration?
    private(set) var changedAt: Duration?
    private(set) var loss: Loss?
    private(set) var lostSince: Duration?
    /// A time after which one of its probes has arrived.
    private(set) var heardAfter: Duration?
    /// Whether a probe has come from an address of its pods that no notice has named.
    private(set) var hasNews = false
    private var sent: [ProbePacket] = []
    private var unanswered: Set<ProbePacket> = []
    private var lastHeard: [ProbePacket: Duration] = [:]

    init(to peer: PodRouteTable.Entry) { self.peer = peer }

    var works: Bool { heardAfter != nil && loss == nil }

    /// Its Node is read when packets are lost or it may have got a probe, and never while the path works.
    func needsReading(at now: Duration) -> Bool {
        guard let readAt, let changedAt else { return true }
        let quick = PathTiming.round * 2
        if hasNews { return now - readAt >= quick }
        if let lostSince { return now - readAt >= (now - lostSince > .seconds(60) ? .seconds(15) : quick) }
        // A new machine that is cut off has no other way to tell of its probe.
        return notice == nil && now - readAt >= min(max(quick, readAt - changedAt), .seconds(60))
    }

    /// Takes in its Node; a probe that has started anew begins with a clean record.
    mutating func note(_ node: JSONValue?, at now: Duration) {
        let new = node.flatMap { PathNotice(of: $0, range: peer.range) }
        if new?.token != notice?.token {
            self = Self(to: peer)
            lastHeard = [.knock: now, .datagram: now]
        }
        if new != notice || changedAt == nil { changedAt = now }
        (notice, readAt, hasNews) = (new, now, false)
        isReady = node?.isReady == true
        address = new.flatMap { IPv4Address($0.address) }
    }

    /// The packets of the next round; the largest is what TCP would agree on.
    mutating func packets(isFull: Bool, mtu: Int) -> [ProbePacket] {
        guard let notice else { return [] }
        sent = isFull ? [.knock, .datagram, .smallPing, .ping(size: min(mtu, notice.mtu))] : [.knock]
        if isFull { unanswered.formIntersection(sent) }
        return sent
    }

    /// Takes in what has arrived between two times.
    mutating func note(_ sightings: Set<Sighting>, from start: Duration, to now: Duration) {
        for case .probe(let packet, let source) in sightings where peer.range.contains(source) {
            if source == address { lastHeard[packet] = now } else { hasNews = true }
            if source == address, packet == .knock { heardAfter = start }
        }
        guard let address else { return }
        unanswered.subtract(sent)
        unanswered.formUnion(exchange(&sent, with: []).filter { !sightings.contains(.answer(to: $0, from: address)) })
        loss = findLoss(at: now)
        lostSince = loss == nil ? nil : lostSince ?? now
    }

    private func findLoss(at now: Duration) -> Loss? {
        func silence(_ packet: ProbePacket) -> Duration { now - (lastHeard[packet] ?? now) }
        let isUnheard = silence(.knock) > PathTiming.round * 4
        if unanswered.contains(.knock) { return isUnheard ? .bothWays : .outbound }
        if isUnheard { return .inbound }
        // The other answers come as ICMP, without which pods work.
        guard !unanswered.contains(.smallPing) else { return nil }
        for case .ping(let size) in unanswered { return .packets(ofSize: size) }
        return unanswered.contains(.datagram) || silence(.datagram) > PathTiming.fullRound * 3 ? .datagrams : nil
    }
}
