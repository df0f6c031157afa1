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
struct MachineGateSite: GateSite {
    static let path: FilePath = "/var/lib/kopslite/trial.json"

    let node: any NodeWriter
    let clock: any Clock<Duration>
    /// `nil` unless the machine is one of several control planes.
    var board: TrialBoard?
    var isReady: @Sendable () async -> Bool = { false }

    static func note(on node: any NodeReader) async -> GateNote {
        (try? await JSONDecoder().decode(GateNote.self, from: Data(node.read(path)))) ?? GateNote()
    }

    func note() async -> GateNote { await Self.note(on: node) }

    func keep(_ note: GateNote) async throws {
        try await node.write(note: note, to: Self.path)
    }

    func localServer() async -> GateObservation.LocalServer {
        let since = try? await node.text(at: NodePaths.apiOutage).flatMap { TimeInterval($0) }
        let code = await ProtokubeProbe.status(on: node)?.failure?.code
        var isBroken = code == StaticPodRecords.failureCode
        if !isBroken {
            isBroken = (try? await StaticPodRecords(node: node).haveBothFailed(NodePaths.apiServerManifest)) == true
        }
        return .init(downSince: since.map(Date.init(timeIntervalSince1970:)), isBroken: isBroken && since != nil)
    }

    func serves() async -> Bool { await isReady() }

    func reports() async throws -> [String: TrialReport] { try await board?.others() ?? [:] }

    func publish(_ report: TrialReport) async throws { try await board?.publish(report) }

    func pause() async throws { try await clock.sleep(for: .seconds(1)) }

    func warn(_ message: String) { Console.error("nodeup: \(message)") }
}
