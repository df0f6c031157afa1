// SPDX-License-Identifier: Apache-2.0
import Core

/// Decides who is to blame for the packets that are lost between this machine and its peers.
///
/// A loss counts only if both ends report it. A peer that is down, overloaded or without a probe reports nothing.
struct PathBlame {
    /// How long packets have to be lost before a machine says so.
    static let grace = Duration.seconds(12)
    /// How long a peer has to confirm a loss before it no longer keeps a verdict open.
    private static let patience = Duration.seconds(45)

    /// The paths that have been lost for long enough.
    let lasting: [PeerPath]
    let isCutOff: Bool
    /// Those for which this machine is to blame: it reaches nobody, while a peer that it has lost reaches others.
    private(set) var own: [PeerPath] = []
    /// Those for which either machine may be to blame, or what lies between them.
    private(set) var shared: [PeerPath] = []
    /// Those on which the peer's word is still awaited.
    let open: [PeerPath]

    init(_ paths: [PeerPath], token: String, at now: Duration) {
        func age(_ path: PeerPath) -> Duration? { path.lostSince.map { now - $0 } }
        func isConfirmed(_ path: PeerPath) -> Bool {
            age(path) ?? .zero >= Self.grace && path.notice?.lost.contains(token) == true
        }
        lasting = paths.filter { age($0) ?? .zero >= Self.grace }
        isCutOff = !lasting.isEmpty && !paths.contains(where: \.works)
        let suspects = paths.filter { $0.isReady && $0.notice?.isAtFault == false }
        open = suspects.filter { !$0.works && !isConfirmed($0) && age($0) ?? .zero < Self.patience }
        let confirmed = suspects.filter(isConfirmed)
        if isCutOff, confirmed.contains(where: { $0.notice?.isCutOff == false }) {
            own = confirmed
        } else {
            shared = confirmed.filter { [isCutOff] in $0.notice?.isCutOff == isCutOff }
        }
    }
}
