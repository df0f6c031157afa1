// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
package import StateStore

/// The progress of a rolling update, from which any operator can finish it.
///
/// It holds only what cannot be seen in the cloud or in machines' reports; everything else is planned again.
///
/// - Shape: JSON at `rollout/progress.json`, which stays when the update is finished: nobody could tell
///   its removal from a loss.
package struct RolloutRecord: LeasedRecord, Equatable {
    /// What another operator has asked the holder to do once the current machines are ready.
    package enum Request: String, Codable, Sendable {
        case pause
        case abort
    }

    /// A machine that has been touched, and has not been seen ready since.
    package struct Turn: Codable, Sendable, Equatable {
        package enum Step: String, Codable, Sendable {
            /// The machine exists.
            case started
            /// It is drained; the machine in the cloud, if there is one, is the old one.
            case deleting
            /// The machine in the cloud, if there is one, is the new one.
            case launching
        }

        package var step = Step.started
        /// The boot ID of the machine that is replaced, by which its Node's old status is recognized.
        package var formerBoot: String?
        /// The ID of the boot that the machine has been told to end.
        package var endedBoot: String?
        /// Whether its drain has begun during another machine's trial, and has to be taken back if the update stops.
        package var isDrainedEarly: Bool?
        /// The instance group and the address of a machine whose name will not come back, for the hook after its turn.
        package var group, address: String?

        package init(step: Step = .started) { self.step = step }
    }

    /// Whether the update has ended; the record then holds nothing else.
    package var isFinished: Bool?
    package var holder: LeaseHolder?
    package var request: Request?
    /// Why the last run ended early.
    package var interruption: String?
    /// Whether `--force` has been given, so that giving it again does not start over.
    package var isForced = false
    /// The machines that still have to be replaced although they are up to date, sorted.
    package var forced: [String] = []
    /// By machine.
    package var turns: [String: Turn] = [:]
    /// The machines that are being drained and deleted for good.
    package var leaving: [String] = []

    package init(isFinished: Bool? = nil) {
        self.isFinished = isFinished
    }

    /// How the update stands, in words that follow "it is not finished".
    package var state: String { interruption ?? "it was started by \(holder?.author ?? "somebody else")" }

    /// Whether no machine is waiting for its turn, or for the end of it.
    package var isSettled: Bool { turns.isEmpty && forced.isEmpty }

    /// Forgets machines, whose names may be used again.
    package mutating func forget(_ isForgotten: (String) -> Bool) {
        leaving.removeAll(where: isForgotten)
        forced.removeAll(where: isForgotten)
        turns = turns.filter { !isForgotten($0.key) }
    }

    /// The machines at a step, sorted.
    package func machines(at step: Turn.Step) -> [String] { turns.filter { $1.step == step }.keys.sorted() }
}

extension ClusterRepository {
    /// The unfinished rolling update of a cluster; a damaged record counts as one without progress.
    package func rollout(of name: String) async throws -> (record: RolloutRecord, version: ObjectVersion)? {
        try await lastRollout(of: name).flatMap { $0.record.isFinished == true ? nil : $0 }
    }

    /// The same, even if it is finished.
    package func lastRollout(of name: String) async throws -> (record: RolloutRecord, version: ObjectVersion)? {
        let key = try ClusterLayout(clusterName: name).rollout()
        guard let object = try await store.read(key) else { return nil }
        try StoredFormat.check(object.bytes, of: key)
        var damaged = RolloutRecord()
        damaged.interruption = "\(key) is damaged"
        return ((try? JSONDecoder().decodeBounded(RolloutRecord.self, from: object.bytes)) ?? damaged, object.version)
    }
}
