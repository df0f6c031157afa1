// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import FoundationEssentials

/// The process on one machine, through all of its lives.
struct Program: Sendable {
    let turns: Turns
    let machine: Int
    let rules: SafetyRules

    func run() async {
        while !turns.isOver {
            let life = turns.life(of: machine)
            let caller = SimulatedProcess(turns: turns, machine: machine, life: life, clock: ProcessClock())
            // However a life ends, the next one starts with only what is on disk.
            try? await live(caller)
        }
    }

    private func live(_ caller: SimulatedProcess) async throws {
        let machine = machine
        let member = try await caller.take("boot") { world -> String? in
            world.machines[machine].volume.map { world.volumes[$0].member }
        }
        guard let member else {
            _ = try await caller.take("wait", due: .seconds(1 << 40)) { _ in }
            return
        }
        let clock = caller.clock
        var dependencies = EtcdAgent.Dependencies(
            registers: SimulatedRegisters(caller: caller),
            host: SimulatedHost(caller: caller, rules: rules),
            etcd: SimulatedEtcd(caller: caller),
            backups: SimulatedBackups(caller: caller),
            now: { clock.now },
            date: { clock.date },
            randomID: { "id-\(machine)-\(caller.life)" }
        )
        dependencies.peers = SimulatedPeers(caller: caller)
        let trials = SimulatedTrials(caller: caller)
        dependencies.rehearse = { try await trials.rehearse($0) }
        dependencies.exits = { _ in
            let count = try? await caller.take("read the journal") { $0.machines[machine].exits }
            return Array(repeating: "failed to open database: invalid database", count: count ?? 0)
        }
        var agent = EtcdAgent(
            place: EtcdAgent.Place(
                machine: "m\(machine)",
                member: member,
                address: "m\(machine)",
                clientURL: Machine(number: machine, volume: nil).clientURL
            ),
            holder: "m\(machine)-\(caller.life)",
            dependencies: dependencies,
            rules: rules
        )
        while true {
            let (spec, now) = try await caller.take("look at the spec") { world in (world.spec, world.now) }
            do {
                _ = try await agent.tick(spec)
            } catch is Died {
                throw Died()
            } catch {}
            try await caller.take("sleep", due: now + .seconds(2)) { _ in }
        }
    }
}
