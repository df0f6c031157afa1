// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import Synchronization

/// The trials of new minors in one life of a machine's process; as in reality, a later pass learns the result.
final class SimulatedTrials: Sendable {
    private let caller: SimulatedProcess
    private let passed = Mutex<Set<String>>([])

    private static let lost = RegisterError.unavailable(reason: "no answer")

    init(caller: SimulatedProcess) { self.caller = caller }

    func rehearse(_ upgrade: MinorUpgrade) async throws {
        let key = "\(upgrade.start.token) \(upgrade.release)"
        if passed.withLock({ $0.contains(key) }) { return }
        try await caller.take("try \(upgrade.release)", fates: Fate.travelling, lost: Self.lost) {
            [machine = caller.machine] world in
            guard world.machines[machine].reachesStore, upgrade.release == world.release.release else {
                throw Self.lost
            }
            var source = world.machines[machine].volume.flatMap { world.volumes[$0].data }
            if let endpoint = upgrade.endpoint {
                guard let target = Machine.number(of: endpoint), world.answers(target, to: machine) else {
                    throw Self.lost
                }
                source = world.disk(of: target)
                world.backUp(target)
            }
            guard let source, !source.isDamaged, world.etcd.logs[source.cluster].token == upgrade.start.token else {
                throw Self.lost
            }
            if world.isHostile, world.chance(25) { throw Failure(.permanent, code: "backup-disk-full", "no room") }
            world.triedMinors[source.cluster, default: []].insert(world.release.minor)
        }
        passed.withLock { _ = $0.insert(key) }
        throw Failure(.waiting, code: "etcd-backup-under-way", "it is being tried")
    }
}
