// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeTesting
import Platform

@testable import Protokube

/// Simulated machines in three zones, which note each limit that a reboot or a repair exceeds.
///
/// One task runs all of it. Before any request of a control plane, that may crash, or the others may overtake it.
final class MaintainedCluster: @unchecked Sendable {
    struct Machine {
        let zone: String
        var role = InstanceRole.node
        var boot = 0
        /// For how many more rounds it is down, and for how many it has been while the API was up.
        var downFor = 0
        var silentFor = 0
        var hasNode = true
        var needsReboot = false
        /// For how many more rounds it has not been seen to work after a reboot.
        var unprovenFor = 0
        var pods = 2
        var cordon: RebootCordon?
        var order: String?
        var traits: Set<Trait> = []

        var isUp: Bool { downFor == 0 }
    }

    enum Trait: CaseIterable {
        case deaf, badKernel, specFault, localVolume, detached, waitsForDrain, cordonedByHand, stopped
    }

    enum Trouble: CaseIterable {
        case windowClosed, budgetSpent, memberDown, rollingUpdate, restore, partialListing, apiDown, firstCutOff
        case turnTaken
    }

    private struct Crash: Error {}

    /// In seconds.
    static let round = 30
    static let delay = 120

    let clusterName = "demo"
    var now = Date(timeIntervalSince1970: 0)
    var machines: [String: Machine] = [:]
    var troubles: Set<Trouble> = []
    var config = MaintenanceConfig(reboots: RebootWindow(days: [1], start: 0, minutes: 1), repairs: ["nodes": delay])
    var rules = Set(MaintenanceRule.allCases)
    var comparesVersions = true
    var hasGroups = true
    /// Without it, nobody crashes or overtakes.
    var chance: Seeded?
    var lease: MachineLease?
    var rebooted: [String] = []
    var replaced: [String] = []
    var kept: [String] = []
    var events: [String] = []
    private(set) var violations: [String] = []
    /// The code of what the last pass had to say.
    private(set) var notice: String?
    private var memories: [Maintenance]
    private var running: [Int] = []

    init(controlPlanes: Int = 3, workers: Int = 9) {
        memories = Array(repeating: Maintenance(), count: controlPlanes)
        for number in 0..<controlPlanes { machines["c\(number)"] = Machine(zone: "\(number % 3)", role: .controlPlane) }
        for number in 0..<workers { machines["w\(number)"] = Machine(zone: "\(number % 3)") }
    }

    var cordoned: [String] { machines.filter { $1.cordon != nil }.keys.sorted() }

    func installUpdates() { for name in machines.keys { machines[name]?.needsReboot = true } }

    func require(_ holds: Bool, _ limit: String) { if !holds { violations.append(limit) } }

    func run(rounds: Int) async {
        for _ in 0..<rounds {
            now += TimeInterval(Self.round)
            for (name, machine) in machines { machines[name] = advanced(machine, named: name) }
            for number in memories.indices { await pass(number) }
        }
    }

    private func advanced(_ old: Machine, named name: String) -> Machine {
        var machine = old
        machine.downFor = max(0, machine.downFor - 1)
        if machine.isUp {
            machine.hasNode = true
            machine.unprovenFor = max(0, machine.unprovenFor - 1)
            if machine.cordon == nil { machine.pods = 2 }
        }
        if machine.isUp, machine.cordon != nil, machine.order == "\(machine.boot)", !machine.traits.contains(.deaf) {
            rebooted.append(name)
            machine.boot += 1
            machine.needsReboot = false
            machine.unprovenFor = 2
            machine.downFor = machine.traits.contains(.badKernel) ? .max : 1
        }
        machine.silentFor = machine.isUp || troubles.contains(.apiDown) ? 0 : machine.silentFor + 1
        return machine
    }

    private func pass(_ number: Int) async {
        guard !running.contains(number), machines["c\(number)"]?.isUp == true else { return }
        running.append(number)
        defer { running.removeLast() }
        var memory = memories[number]
        memory.rules = rules
        do {
            notice = try await memory.pass(config, at: self, elapsed: .seconds(now.timeIntervalSince1970))?.code
        } catch {
            notice = (error as? Failure)?.code
            if error is Crash { memory = Maintenance() }
        }
        memories[number] = memory
    }

    /// Every request passes here first.
    func admit() async throws {
        if troubles.contains(.apiDown) || troubles.contains(.firstCutOff) && running.last == 0 {
            throw KubeError(code: 503, reason: "ServiceUnavailable", message: "cut off")
        }
        guard let dice = chance?.next() else { return }
        if dice % 100 < 2 { throw Crash() }
        guard dice % 100 < 8, running.count == 1 else { return }
        for number in memories.indices { await pass(number) }
    }
}
