// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import Platform

/// One control plane's part in rebooting and repairing machines; it remembers only since when it has seen workers dead.
struct Maintenance {
    /// A longer pause between two passes means that the API was away, and with it every kubelet's chance to report.
    private static let longestPause = Duration.seconds(45)

    var rules = Set(MaintenanceRule.allCases)
    /// Whether the last pass has found a machine that has the turn.
    private(set) var isBusy = false
    private var deaths: [[String?]: Duration] = [:]
    private var lastPass: Duration?

    /// Takes the next step, and returns what an operator should know; `elapsed` is a monotonic time.
    mutating func pass(
        _ config: MaintenanceConfig,
        at site: any MaintenanceSite,
        elapsed: Duration
    ) async throws -> Failure? {
        let isUnbroken = exchange(&lastPass, with: nil).map { elapsed - $0 <= Self.longestPause } ?? false
        if !isUnbroken, rules.contains(.countsAnew) { deaths = [:] }
        let pass = try await MaintenancePass(at: site, rules: rules)
        isBusy = pass.state.turn != nil
        let leftovers = pass.nodes.compactMap { node in RebootCordon(of: node).map { (node.objectName, $0) } }.filter {
            $1 != pass.state.cordon
        }
        for (node, cordon) in leftovers { try await site.release(node, cordon) }
        var reboots = Reboots(pass: pass, window: config.reboots)
        if let turn = pass.state.turn, let cordon = pass.state.cordon {
            guard case .draining = turn.phase else { return try await reboots.awaitReturn(turn, cordon) }
            try await reboots.drain(turn, cordon)
            return nil
        }
        if isBusy || !config.repairs.isEmpty, var repairs = try await Repairs(in: pass) {
            let since = Dictionary(repairs.dead.map { ([$0.name, $0.id], deaths[[$0.name, $0.id]] ?? elapsed) }) {
                first,
                _ in first
            }
            deaths = since
            lastPass = elapsed
            if let turn = pass.state.turn, case .replacing(let id) = turn.phase {
                try await repairs.awaitEnd(turn, id: id)
                return nil
            }
            if repairs.dead.contains(where: { config.repairs[$0.group] != nil }) {
                return try await repairs.begin(after: config.repairs) {
                    elapsed - since[[$0.name, $0.id], default: elapsed]
                }
            }
        }
        guard leftovers.isEmpty, !isBusy else { return nil }
        defer { isBusy = reboots.pass.state.turn != nil }
        return try await reboots.begin()
    }
}
