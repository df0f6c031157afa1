// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import EtcdRecords
import FoundationEssentials
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage
import Turns

/// Asks the other control planes what their volumes say, and answers them.
///
/// - Shape: `GET /CLUSTER/etcd/NAME/answers/NONCE.json` over plain HTTP. The ``PeerAnswer`` carries the code that an
///   object at that place of the store would have, so it can be neither forged nor replayed. It holds no secret.
struct PeerExchange: MemberPeers {
    static let port = ControlPlaneSurvey.port
    private static let timeouts = Timeouts(connect: .seconds(2), total: .seconds(5), stall: .seconds(5))

    let etcdCluster: String
    let nodeState: NodeState
    let http: any HTTPClient
    let note: @Sendable () async throws -> VolumeNote?
    var port = Self.port

    /// Exists while an operator's order holds: until the store is read, or the machine boots.
    static func order(for etcdCluster: String) -> FilePath { FilePath("/run/kopslite-forced-etcd-\(etcdCluster)") }

    func answers(from addresses: [String]) async -> [PeerAnswer] {
        await withTaskGroup(of: PeerAnswer?.self) { group in
            // The rule that waits for a silent machine names it.
            for address in addresses { group.addTask { try? await answer(from: address) } }
            var answers: [PeerAnswer] = []
            for await case let answer? in group { answers.append(answer) }
            return answers.sorted { $0.note.member < $1.note.member }
        }
    }

    func isForced() async throws -> Bool { try await nodeState.node.status(of: Self.order(for: etcdCluster)) != nil }

    func setForced(_ isForced: Bool) async throws {
        guard try await self.isForced() != isForced else { return }
        let path = Self.order(for: etcdCluster)
        guard isForced else { return try await nodeState.node.remove(path) }
        try await nodeState.node.write([], to: path, attributes: .init(mode: 0o600))
    }

    /// This machine's answer to a request; `nil` if that is for another etcd cluster, or the volume has no note.
    func answer(to path: String) async throws -> [UInt8]? {
        let place = try StoreKey(String(path.dropFirst()))
        guard place.parts.dropLast().elementsEqual(try await folder()), let note = try await note() else { return nil }
        let bytes = try encodeForStore(PeerAnswer(note: note, isForced: try await isForced()))
        return try await authenticators().first?.adding(to: bytes, at: place)
    }

    private func answer(from address: String) async throws -> PeerAnswer? {
        let place = try StoreKey(parts: await folder() + ["\(UUID().uuidString.lowercased()).json"])
        var request = HTTPRequest(
            url: "http://\(address):\(port)/\(place)",
            bodyLimit: 64 << 10,
            followsRedirects: false,
            timeouts: Self.timeouts
        )
        request.isDirect = true
        let body = try await http.send(request).body
        guard try await authenticators().contains(where: { $0.accepts(body, at: place) }) else { return nil }
        return try JSONDecoder().decode(PeerAnswer.self, from: Data(body))
    }

    private func folder() async throws -> [String] {
        [try await nodeState.inputs().config.clusterName, "etcd", etcdCluster, "answers"]
    }

    private func authenticators() async throws -> [ObjectAuthenticator] {
        try await nodeState.endpointKeys().map { ObjectAuthenticator($0) }
    }
}
