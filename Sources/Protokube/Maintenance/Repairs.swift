// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Platform

/// Has the cloud replace one dead worker after the other.
struct Repairs {
    /// How long a new machine may take to register, and a replaced one to vanish, in seconds.
    static let patience: TimeInterval = 900
    /// How many machines of a group are replaced in a day, since their successors may fail in the same way.
    static let dailyLimit = 3

    private var pass: MaintenancePass
    /// Without the stopped instances of warm pools.
    private let machines: [CloudInstance]
    private let nodes: [String: JSONValue]

    private var site: any MaintenanceSite { pass.site }

    /// Returns `nil` where no group launches machines, and throws if the cloud lists only some.
    init?(in pass: MaintenancePass) async throws {
        let listed: [CloudInstance]?
        do { listed = try await pass.site.instances() } catch let partial as PartialListing {
            guard !pass.rules.contains(.wholeListing) else {
                throw Failure(
                    .waiting,
                    code: "repair-partial-listing",
                    "no worker is repaired while the cloud lists only some",
                    cause: partial.failure
                )
            }
            listed = partial.instances
        }
        guard let listed else { return nil }
        self.pass = pass
        nodes = Dictionary(pass.nodes.map { ($0.objectName, $0) }) { first, _ in first }
        machines = InstancesStep.machines(among: listed, nodes: Set(nodes.keys))
    }

    /// The workers without a ready Node.
    var dead: [CloudInstance] { machines.filter { $0.role == .node && nodes[$0.name]?.isReady != true } }

    /// Replaces the first worker that is due and may go; otherwise it returns why the first that is due stays.
    mutating func begin(after delays: [String: Int], deadFor: (CloudInstance) -> Duration) async throws -> Failure? {
        let due = dead.filter { machine in
            guard let delay = delays[machine.group], !(machine.isDetached && pass.rules.contains(.memberOfGroup)) else {
                return false
            }
            return deadFor(machine) >= .seconds(nodes[machine.name] == nil ? max(delay, Int(Self.patience)) : delay)
                || !pass.rules.contains(.deadForLong)
        }
        var first: Failure?
        for machine in due {
            guard let objection = try await objection(to: machine) else {
                try await replace(machine, deadFor: deadFor(machine))
                return nil
            }
            first = first ?? objection
        }
        return first
    }

    /// Ends the turn once its machine is gone; if that was never asked of the cloud, it is decided anew.
    mutating func awaitEnd(_ turn: MaintenanceState.Turn, id: String?) async throws {
        let left = machines.first { $0.name == turn.machine && $0.id == id }
        guard let left else { return try await pass.change { $0.turn = nil } }
        guard site.now.timeIntervalSince(turn.since) >= Self.patience else { return }
        try await pass.change { state in
            state.turn = nil
            state.replacements[left.group]?.removeAll { $0 == turn.since }
        }
        try await site.record(
            NodeEvent(on: left.name, "RepairFailed", "the cloud has not replaced the machine", isWarning: true)
        )
    }

    private func objection(to machine: CloudInstance) async throws -> Failure? {
        let hint =
            "if only that machine is at fault, run kopslite delete instance \(machine.name) --name \(site.clusterName)"
        if pass.rules.contains(.clusterLimit), let share = excess(among: machines) {
            return Failure(
                .waiting,
                code: "repair-many-unhealthy",
                "\(machine.name) is dead, but is not replaced, because \(share) do not work",
                hint: "look for a common cause"
            )
        }
        if pass.rules.contains(.zoneLimit), let share = excess(among: machines.filter { $0.zone == machine.zone }) {
            return Failure(
                .waiting,
                code: "repair-zone-unhealthy",
                "\(machine.name) is dead, but is not replaced, because \(share) in \(machine.zone) do not work",
                hint: "see whether that zone is cut off"
            )
        }
        if pass.rules.contains(.dailyLimit), recentReplacements(in: machine.group).count >= Self.dailyLimit {
            return Failure(
                .waiting,
                code: "repair-daily-limit",
                "\(machine.name) is dead, but is not replaced, because its group has had \(Self.dailyLimit) repairs in a day",
                hint: hint
            )
        }
        if let reason = try await pass.operatorsWork() {
            return Failure(
                .waiting,
                code: "repair-operator-at-work",
                "\(machine.name) is dead, but is not replaced, because \(reason)",
                hint: hint
            )
        }
        if pass.rules.contains(.localVolumes),
            let volume = try await site.localVolumes(on: machine.name).first(where: { !$0.isDiscarded })
        {
            return Failure(
                .waiting,
                code: "repair-local-volume",
                "\(machine.name) is dead, but is not replaced, because it has the volume \(volume)",
                hint:
                    "mend the machine, whose claims toolbox move-claim can then move, or run kubectl annotate persistentvolume \(volume.name) \(LocalVolume.discardAnnotation)=true"
            )
        }
        guard pass.rules.contains(.specFault), let code = try await specFault(of: machine) else { return nil }
        return Failure(
            .waiting,
            code: "repair-spec-fault",
            "\(machine.name) is dead, but is not replaced, because nodeup has failed there with \(code), as it may on a successor",
            hint: hint
        )
    }

    /// Says how many do not work, if that is more than one, and more than a fifth.
    private func excess(among machines: [CloudInstance]) -> String? {
        let unhealthy = machines.count { nodes[$0.name]?.isWorking != true }
        return unhealthy > max(1, machines.count / 5) ? "\(unhealthy) of \(machines.count) machines" : nil
    }

    private func recentReplacements(in group: String) -> [Date] {
        pass.state.replacements[group, default: []].filter { site.now.timeIntervalSince($0) < 86400 }
    }

    /// The code of a failed run, unless the machine has been a node and another of its group works with that generation.
    private func specFault(of machine: CloudInstance) async throws -> String? {
        guard let report = try await site.report(of: machine.name), let failure = report.failure,
            report.phase != .converged
        else { return nil }
        guard nodes[machine.name] != nil, report.failedGeneration == nil,
            let peer = machines.first(where: { $0.group == machine.group && nodes[$0.name]?.isWorking == true }),
            let theirs = try await site.report(of: peer.name), theirs.phase == .converged,
            theirs.generation == report.generation
        else { return failure.code }
        return nil
    }

    /// Only the control plane that has given out the turn asks the cloud, and only once.
    private mutating func replace(_ machine: CloudInstance, deadFor time: Duration) async throws {
        let now = site.now
        let earlier = recentReplacements(in: machine.group)
        if let report = try await site.report(of: machine.name) {
            try await site.keep(report, turn: pass.state.number + 1)
        }
        try await pass.change { state in
            state.give(to: machine.name, for: .replacing(id: machine.id), at: now)
            state.replacements[machine.group] = earlier + [now]
        }
        do { try await site.replace(machine) } catch let refusal as Failure where refusal.kind == .permanent {
            try await pass.change { state in
                state.turn = nil
                state.number -= 1
                state.replacements[machine.group] = earlier
            }
            throw Failure(
                .permanent,
                code: "repair-refused",
                "the cloud refuses to replace \(machine.name)",
                hint: refusal.hint,
                cause: refusal
            )
        }
        let message = "the machine is replaced, because it has been dead for \(time.components.seconds) s"
        try await site.record(NodeEvent(on: machine.name, "MachineReplaced", message, isWarning: true))
    }
}
