// SPDX-License-Identifier: Apache-2.0
import EtcdManager

/// The other machines' programs, which say what their mounted volumes have noted.
struct SimulatedPeers: MemberPeers {
    let caller: SimulatedProcess

    func answers(from addresses: [String]) async -> [PeerAnswer] {
        let answers = try? await caller.take("ask peers", fates: [.refused], lost: CancellationError()) {
            [machine = caller.machine] world in
            world.machines.filter { addresses.contains($0.address) }.compactMap { peer -> PeerAnswer? in
                guard peer.isUp, !peer.isPaused, peer.hasMounted, peer.group == world.machines[machine].group,
                    let note = peer.volume.flatMap({ world.volumes[$0].note })
                else { return nil }
                return PeerAnswer(note: note, isForced: peer.isForced)
            }
        }
        return answers ?? []
    }

    func isForced() async throws -> Bool {
        try await caller.take("look for an order") { [machine = caller.machine] in $0.machines[machine].isForced }
    }

    func setForced(_ isForced: Bool) async throws {
        try await caller.take("note an order") { [machine = caller.machine] in $0.machines[machine].isForced = isForced
        }
    }
}
