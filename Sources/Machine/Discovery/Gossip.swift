// SPDX-License-Identifier: Apache-2.0

import Core
import FoundationEssentials
public import NodeAPI
public import NodeProtocols
public import Processes
public import SystemPackage

/// Carries signed records as the user events of a Serf agent on this machine.
///
/// Every member passes an event on, so no single one can hold it back. Serf's word on tags and on failed members is never used.
public struct Gossip: Carrier {
    /// The port of the agents, for TCP and for UDP.
    public static let port = 4000
    /// How often a server sends its record, so that a machine which has missed it soon gets another.
    public static let interval = Duration.seconds(15)
    private static let event = "endpoint"
    private static let control = "127.0.0.1:3999"

    private struct Message: Codable {
        let machine: String
        let record: EndpointRecord
    }

    /// `gossip`.
    public let name = "gossip"
    private let secret: [UInt8]
    private let directory: FilePath
    private let node: any NodeWriter
    private let runner: any CommandRunner

    /// The agent with a secret, which leaves what it receives in a directory.
    public init(secret: [UInt8], directory: FilePath, node: any NodeWriter, runner: any CommandRunner) {
        (self.secret, self.directory, self.node, self.runner) = (secret, directory, node, runner)
    }

    /// The configuration file of that agent; it remembers its peers in `snapshot`.
    public static func configuration(
        of machine: String,
        at address: String,
        secret: [UInt8],
        directory: FilePath,
        snapshot: FilePath
    ) throws -> [UInt8] {
        let inbox = directory.appending("inbox").string.replacing("'", with: #"'\''"#)
        let digits = Array(key("encryption", from: secret))
        let encryptionKey = stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(String(digits[$0...$0 + 1]), radix: 16)
        }
        let document: JSONValue = [
            // Serf does not let a name move to another address.
            "node_name": .string("\(machine)@\(address)"), "bind": "0.0.0.0:\(port)", "advertise": "\(address):\(port)",
            "encrypt_key": .string(Data(encryptionKey).base64EncodedString()),
            "rpc_addr": .string(control), "rpc_auth": .string(key("control", from: secret)),
            "event_handlers": [.string("user:\(event)=cat >> '\(inbox)'")],
            "snapshot_path": .string(snapshot.string), "rejoin_after_leave": true, "reconnect_interval": "10s",
            "reconnect_timeout": "1h", "disable_coordinates": true, "log_level": "warn",
        ]
        return try document.encoded()
    }

    /// Takes a machine's own names out of the snapshot of its stopped agent.
    ///
    /// Serf rejoins through one remembered member at a time, in random order, and waits ten seconds for a silent address.
    package static func forgetFormerAddresses(
        of machine: String,
        in snapshot: FilePath,
        on node: any NodeWriter
    ) async throws {
        guard let bytes = try await node.readIfPresent(snapshot) else { return }
        let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        let kept = lines.filter { !$0.starts(with: "alive: \(machine)@".utf8) }
        try await node.write(Array(kept.joined(separator: [0x0A])), to: snapshot, attributes: FileAttributes())
    }

    /// Sends the machine's own record.
    public func carry(_ records: Endpoints, from machine: String) async throws {
        guard let record = records[machine] else { return }
        let payload = String(
            decoding: try JSONEncoder().encode(Message(machine: machine, record: record)),
            as: UTF8.self
        )
        try await serf(["event", "-coalesce=false", Self.event, payload])
    }

    /// What has arrived since the last call, unverified.
    public func received() async throws -> [(machine: String, record: EndpointRecord)] {
        let (inbox, taken) = (directory.appending("inbox"), directory.appending("taken"))
        guard try await node.status(of: inbox) != nil else { return [] }
        try await node.rename(inbox, to: taken)
        // The agent's user owns the directory, and may have put anything there.
        let status = try await node.status(of: taken)
        let bytes = status?.kind == .regular && status?.size ?? 0 < 1 << 22 ? try await node.read(taken) : []
        try await node.remove(taken)
        return bytes.split(separator: 0x0A).compactMap {
            try? JSONDecoder().decodeBounded(Message.self, from: Array($0))
        }
        .map { ($0.machine, $0.record) }
    }

    /// Makes the agent known to those at some addresses; it is enough if one answers.
    public func join(_ addresses: [String]) async throws {
        try await serf(["join", "-replay"] + addresses.map { "\($0):\(Self.port)" })
    }

    /// The addresses of the members that Serf takes to be alive, which only serves to find a blocked port.
    public func members() async throws -> Set<String> {
        let listed = try JSONValue(parsing: Array(try await serf(["members", "-status=alive", "-format=json"]).utf8))
        return Set(
            (listed["members"]?.array ?? []).compactMap { $0["addr"]?.string.map { String($0.prefix { $0 != ":" }) } }
        )
    }

    @discardableResult
    private func serf(_ arguments: [String]) async throws -> String {
        let environment = ["SERF_RPC_ADDR": Self.control, "SERF_RPC_AUTH": Self.key("control", from: secret)]
        let result = try await runner.result(
            of: Command("serf", arguments, environment: environment, timeout: .seconds(3), outputLimit: 1 << 25)
        )
        guard result.code != 0 else { return result.text }
        let reason = result.text.split(whereSeparator: \.isWhitespace).joined(separator: " ").prefix(300)
        throw Failure(
            .transient,
            code: "gossip-failed",
            "serf \(arguments[0]) failed: \(reason)",
            hint: "see the log of the Serf agent"
        )
    }

    private static func key(_ purpose: String, from secret: [UInt8]) -> String {
        (Array("kopslite gossip \(purpose) ".utf8) + secret).sha256
    }
}
