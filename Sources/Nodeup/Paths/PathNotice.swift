// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI

/// What a machine tells its peers about its probe.
///
/// - Shape: JSON in the annotation ``annotation`` of its Node. It does not change while all paths work.
struct PathNotice: Codable, Equatable, Sendable {
    static let annotation = "kopslite.io/probe"

    let address: String
    let mtu: Int
    /// New at each start, so that what a peer has said of an earlier one does not count.
    let token: String
    /// The tokens of the peers with which packets are lost.
    var lost: [String] = []
    /// Whether that is so with every peer that has a probe.
    var isCutOff = false
    /// Whether it has taken the blame for its losses.
    var isAtFault = false
    /// Changes twice a minute while a peer confirms a loss, since a notice outlives the agent that has written it.
    var beat = 0

    init(_ place: ProbePlace, token: String) {
        (address, mtu, self.token) = ("\(place.address)", place.mtu, token)
    }

    /// Reads a Node; `nil` unless it tells of a probe among its own pods.
    init?(of node: JSONValue, range: IPv4CIDR) {
        // A machine writes this itself, so whatever it holds must not stop the others.
        guard let text = node.annotation(Self.annotation),
            let notice = try? JSONDecoder().decode(Self.self, from: Data(text.utf8)),
            IPv4Address(notice.address).map(range.contains) == true, notice.mtu >= 68, notice.token.utf8.count <= 32
        else { return nil }
        self = notice
    }

    func patch() throws -> JSONValue {
        let text = String(decoding: try JSONEncoder().encode(self), as: UTF8.self)
        return ["metadata": ["annotations": .object([Self.annotation: .string(text)])]]
    }
}
