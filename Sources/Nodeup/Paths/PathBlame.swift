// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders

/// Decides who is to blame for the packets that are lost between this machine and its peers.
///
/// A loss counts only if both ends report it. A peer that is down, overloaded or without a probe reports nothing.
struct PathBlame {
    /// How long packets have to be lost before a machine says so.
    static let grace = Duration.seconds(12)
    /// How long a peer has to take the blame before both are named.
    private static let sharing = Duration.seconds(30)
    /// How long a peer has to confirm a loss before it no longer keeps a verdict open.
    private static let patience = Duration.seconds(45)
    /// How long a peer's word counts without a new beat.
    private static let validity = Duration.seconds(75)

    /// The paths that have been lost for long enough.
    let lasting: [PeerPath]
    let isCutOff: Bool
    let hasConfirmation: Bool
    /// Those for which this machine is to blame: it reaches nobody, several peers say so, and one of them reaches others.
    private(set) var own: [PeerPath] = []
    /// Those for which either machine may be to blame, or what lies between them.
    private(set) var shared: [PeerPath] = []
    /// Those that are not decided yet.
    private(set) var open: [PeerPath] = []

    init(_ paths: [PeerPath], token: String, at now: Duration) {
        func age(_ path: PeerPath) -> Duration { path.lostSince.map { now - $0 } ?? .zero }
        func isConfirmed(_ path: PeerPath) -> Bool {
            let isFresh = path.changedAt.map { now - $0 < Self.validity } == true
            return age(path) >= Self.grace && isFresh && path.notice?.lost.contains(token) == true
        }
        lasting = paths.filter { age($0) >= Self.grace }
        isCutOff = !lasting.isEmpty && !paths.contains(where: \.works)
        hasConfirmation = paths.contains(where: isConfirmed)
        let suspects = paths.filter { !$0.works && $0.isReady && $0.notice?.isAtFault == false }
        let confirmed = suspects.filter(isConfirmed)
        if isCutOff, confirmed.count > 1, confirmed.contains(where: { $0.notice?.isCutOff == false }) {
            own = confirmed
        } else {
            // A peer beats only once it has read the confirmations, by which it decides whether it is to blame.
            shared = confirmed.filter { age($0) >= Self.sharing && $0.notice?.beat != 0 }
            let names = shared.map(\.peer.node)
            open = suspects.filter { !names.contains($0.peer.node) && (age($0) < Self.patience || isConfirmed($0)) }
        }
    }
}
