// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import Turns

@testable import TurnTesting

/// What nodeup, protokube and the CLI do around the deciding code.
extension SimulatedCluster {
    static let generation = 2

    func request(of name: String) -> Trial {
        let group = machines[name]?.group ?? ""
        var trial = Trial(
            .waiting,
            of: "all-of-\(group)",
            generation: Self.generation,
            since: now
        )
        trial.maxUnavailable = limits[group]?.description
        return trial
    }

    func keepWaves(on name: String) async throws {
        let client = client(of: name)
        let keeper = keepers[name] ?? WaveKeeper(turn: turn(of: name)) { Set($0) }
        keepers[name] = keeper
        _ = try await keeper.pass { try await client.nodes(at: "/api/v1/nodes") }
    }

    func runNodeup(on name: String, isDue: Bool) async throws {
        if has(.settings, lasted: 40, on: name) { endTrial(on: name) }
        guard let machine = machines[name], machine.accident?.kind != .dead else { return }
        let admission = TrialAdmission(
            of: name,
            at: name,
            role: machine.isControlPlane ? .controlPlane : .node,
            turn: turn(of: name)
        )
        let request = request(of: name)
        if let verdict = machine.verdict {
            try await admission.finish(request.entering(verdict, at: now))
            machines[name]?.verdict = nil
            if verdict == .failed { machines[name]?.failedAt = now }
            return
        }
        guard isDue, !machine.hasSettings, machine.failedAt == nil, machine.actions[.settings] == nil else { return }
        let obstacle = try await admission.ask(for: request)
        machines[name]?.lastObstacle = obstacle
        if obstacle == nil { begin(.settings, on: name) }
    }

    func runProtokube(on name: String) async throws {
        guard let machine = machines[name] else { return }
        let turn = turn(of: name)
        if has(.apiServer, lasted: 60, on: name) {
            machines[name]?.actions[.apiServer] = nil
            machines[name]?.hasManifests = true
        }
        if has(.etcd, lasted: 40, on: name) { machines[name]?.actions[.etcd] = nil }
        guard machines[name]?.actions[.apiServer] == nil, serving(on: name).count == Self.services.count else { return }
        let isOutdated = machines[name]?.hasManifests == false
        if isOutdated {
            if try await turn.take(for: .apiServer, on: name, at: name, change: "new") == nil {
                return begin(.apiServer, on: name)
            }
        } else if hasBadManifests {
            try await turn.fail("new", for: .apiServer, on: name)
        } else if try await turn.state().isUnfinished(.apiServer, on: name) {
            try await turn.pass("new", for: .apiServer, on: name)
        }
        if !machine.hasRestartedEtcd {
            guard try await turn.take(for: .etcd, on: name, at: name) == nil else { return }
            machines[name]?.hasRestartedEtcd = true
            begin(.etcd, on: name)
        } else if machines[name]?.actions[.etcd] == nil, try await turn.state().turn(for: .etcd, of: name) != nil {
            try await turn.giveBack(.etcd, on: name)
        }
    }

    func follow(_ order: (purpose: Turn.Purpose, machine: String)) async throws {
        guard try await turn(of: nil).take(for: order.purpose, on: order.machine, at: order.machine) == nil else {
            return
        }
        orders.removeFirst()
        begin(order.purpose, on: order.machine)
    }

    /// The turn of a deletion is left to expire.
    func endOrders(on name: String) async throws {
        for purpose in [Turn.Purpose.defragmentation, .reboot, .rollingUpdate, .deletion]
        where has(purpose, lasted: purpose == .defragmentation ? 40 : 160, on: name) {
            machines[name]?.actions[purpose] = nil
            if purpose != .deletion { try await turn(of: nil).giveBack(purpose, on: name) }
        }
    }

    private func has(_ purpose: Turn.Purpose, lasted seconds: TimeInterval, on name: String) -> Bool {
        machines[name]?.actions[purpose].map { now.timeIntervalSince($0) >= seconds } ?? false
    }

    private func endTrial(on name: String) {
        guard let machine = machines[name] else { return }
        machines[name]?.actions[.settings] = nil
        if !machine.isControlPlane, change == .lethal || change == .unlucky && killed.isEmpty {
            killed.append(name)
            return strike(name, with: .dead)
        }
        let isLater = passed.contains { machines[$0]?.group == machine.group }
        let hasFailed = change == .bad || change == .flaky && isLater
        machines[name]?.verdict = hasFailed ? .failed : .passed
        machines[name]?.hasSettings = !hasFailed
        if !hasFailed { passed.append(name) }
    }
}
