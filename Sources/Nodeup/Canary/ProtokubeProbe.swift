// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Asks whether a new protokube does its work, since etcd and the API server would go on serving without it.
enum ProtokubeProbe {
    private static let journal: FilePath = "/var/lib/kopslite/protokube-status.json"
    /// Longer than a machine waits for the API, so that an outage is not blamed on protokube.
    private static let timeout = Duration.seconds(200)

    static func status(on node: any NodeReader) async throws -> AgentStatus? {
        try await node.record(at: journal).flatMap { try? AgentStatus(parsing: $0) }
    }

    /// When the protokube has started that works; `nil` if none does.
    ///
    /// Some steps may wait for other control planes, which in turn wait for the end of this trial.
    static func start(on node: any NodeReader) async throws -> Date? {
        guard let status = try await status(on: node) else { return nil }
        return status.phase == .converged || status.tasksDone * 2 > status.tasksTotal ? status.started : nil
    }

    static func symptoms(of inputs: NodeInputs, since fallback: Fallback, on node: any NodeReader) async -> [Symptom] {
        guard let former = fallback.protokubeStart,
            fallback.config.assets["protokube"]?.sha256 != inputs.config.assets["protokube"]?.sha256
        else { return [] }
        let isUnknown: Bool
        do {
            guard try await start(on: node) ?? former == former else { return [] }
            isUnknown = try await status(on: node)?.failure?.code.hasPrefix("store-") == true
        } catch {
            Console.warn(error)
            isUnknown = true
        }
        let failure = Failure(
            .transient,
            code: "protokube-unproven",
            "the new protokube does not get through its steps",
            hint: "see journalctl -u protokube on the machine"
        )
        return [
            Symptom(
                isUnknown ? .unknown : .fault(after: timeout),
                of: "protokube's steps",
                failure,
                concernsSettings: true
            )
        ]
    }
}
