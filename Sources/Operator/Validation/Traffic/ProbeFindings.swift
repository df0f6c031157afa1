// SPDX-License-Identifier: Apache-2.0

/// What the pod on one node has found; see `probe.sh`.
struct ProbeFindings: Sendable {
    let node: String
    /// The nodes whose pods it has asked.
    let peers: [String]
    private let lines: [Substring: [Substring]]

    /// Returns `nil` if the message lacks a line, as that of an image without a working shell would.
    init?(node: String, peers: [String], metadataRequests: Int, message: String) {
        (self.node, self.peers) = (node, peers)
        let rows = message.split(separator: "\n").map { $0.split(separator: " ") }.filter { $0.count >= 2 }
        lines = Dictionary(rows.map { ($0[0], Array($0.dropFirst())) }) { $1 }
        let expected =
            ["service", "dns", "api"] + (0..<metadataRequests).map { "metadata/\($0)" }
            + peers.indices.map { "pods/\($0)" } + peers.indices.filter { passed("pods/\($0)") }.map { "mtu/\($0)" }
        guard expected.allSatisfy({ lines[$0[...]] != nil }) else { return nil }
    }

    func passed(_ name: String) -> Bool { lines[name[...]]?.first == "ok" }
    func says(_ word: Substring, of name: String) -> Bool { lines[name[...]]?.contains(word) == true }
    func numbers(_ name: String) -> [Int] { lines[name[...]]?.compactMap { Int($0) } ?? [] }
}
