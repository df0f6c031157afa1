// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager

/// The backups, as seen from a machine.
struct SimulatedBackups: BackupVault {
    let caller: SimulatedProcess

    private static let lost = RegisterError.unavailable(reason: "no answer")

    func isEmpty() async throws -> Bool {
        try await caller.take("list backups", fates: Fate.travelling, lost: Self.lost) {
            [machine = caller.machine] world in
            guard world.machines[machine].reachesStore else { throw Self.lost }
            return world.backups.isEmpty
        }
    }

    func take(before step: String, from endpoint: String) async throws {
        try await caller.take("back up before \(step)", fates: Fate.travelling, lost: Self.lost) {
            [machine = caller.machine] world in
            guard world.machines[machine].reachesStore, let target = Machine.number(of: endpoint),
                world.answers(target, to: machine)
            else { throw Self.lost }
            let before = world.backups.count
            world.backUp(target)
            if world.backups.count == before { throw Self.lost }
        }
    }

    func fault(of backup: String) async throws -> Failure? {
        try await caller.take("test \(backup)", fates: Fate.travelling, lost: Self.lost) {
            [machine = caller.machine] world in
            guard world.machines[machine].reachesStore else { throw Self.lost }
            guard world.backups.contains(where: { $0.name == backup }) else {
                throw Failure(.permanent, code: "backup-not-found", "there is no backup \(backup)")
            }
            guard world.isRotten(backup) else { return nil }
            return Failure(.permanent, code: "backup-differs", "\(backup) cannot be restored")
        }
    }

    func taken(before step: String) -> String? { nil }
    func digest(of backup: String) -> String? { nil }
}
