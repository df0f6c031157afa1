// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage
import Turns

/// A machine's files and the store, as its `ChangeGate` uses them.
///
/// It reads the note once, since only the run that has the lock writes it.
actor MachineGateSite: GateSite {
    static let path: FilePath = "/var/lib/kopslite/trial.json"

    private let node: any NodeWriter
    private let clock: any Clock<Duration>
    /// `nil` unless the machine is one of several control planes.
    private let board: TrialBoard?
    private let isReady: @Sendable () async -> Bool
    private var kept: GateNote

    init(
        node: any NodeWriter,
        clock: any Clock<Duration>,
        board: TrialBoard? = nil,
        isReady: @escaping @Sendable () async -> Bool = { false }
    ) async throws {
        kept = try await Self.note(on: node)
        self.node = node
        self.clock = clock
        self.board = board
        self.isReady = isReady
    }

    static func note(on node: any NodeReader) async throws -> GateNote { try await node.note(at: path) ?? GateNote() }

    /// Whether other machines are known to have been told how the last trial has ended.
    static func isSettled(on node: any NodeReader) async -> Bool {
        do { return try await note(on: node).isSettled } catch {
            Console.warn(error)
            return false
        }
    }

    func note() -> GateNote { kept }

    func keep(_ note: GateNote) async throws {
        try await node.write(note: note, to: Self.path)
        kept = note
    }

    /// An outage that cannot be read lets no change past the turn.
    func localServer() async -> GateObservation.LocalServer {
        do {
            guard let since = try await node.text(at: NodePaths.apiOutage).flatMap({ TimeInterval($0) }) else {
                return .init(downSince: nil, isBroken: false)
            }
            var isBroken = try await ProtokubeProbe.status(on: node)?.failure?.code == StaticPodRecords.failureCode
            if !isBroken {
                isBroken = try await StaticPodRecords(node: node).haveBothFailed(NodePaths.apiServerManifest)
            }
            return .init(downSince: Date(timeIntervalSince1970: since), isBroken: isBroken)
        } catch {
            Console.warn(error)
            return .init(downSince: nil, isBroken: false)
        }
    }

    func serves() async -> Bool { await isReady() }

    func reports() async throws -> [String: TrialReport] { try await board?.others() ?? [:] }

    func publish(_ report: TrialReport) async throws { try await board?.publish(report) }

    func pause() async throws { try await clock.sleep(for: .seconds(1)) }

    nonisolated func warn(_ message: String) { Console.error("nodeup: \(message)") }
}
