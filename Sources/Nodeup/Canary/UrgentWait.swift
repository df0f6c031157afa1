// SPDX-License-Identifier: Apache-2.0
import NodeBuilders
import NodeOS
import StateStore
import Turns

/// A control plane's part in an urgent generation, from its tasks until the next one may begin.
struct UrgentWait {
    /// How often one run looks at the static pods; the next run goes on.
    private static let looks = 60

    let gate: ChangeGate
    let node: any NodeWriter
    let clock: any Clock<Duration>
    let watch: GenerationWatch

    /// Lets protokube restart the static pods, once their manifests are those of the urgent generation.
    static func release(podsOf inputs: NodeInputs, on node: any NodeWriter) async throws {
        guard try await MachineGateSite.note(on: node).urgent?.generation == inputs.followed.number else { return }
        try await node.write([], to: NodePaths.urgentTrial, attributes: FileAttributes(mode: 0o644))
    }

    static func holdPods(on node: any NodeWriter) async throws {
        if try await node.status(of: NodePaths.urgentTrial) != nil { try await node.remove(NodePaths.urgentTrial) }
    }

    /// Shows the other control planes during some work that this one is alive.
    func accompany(_ work: () async throws -> RunResult) async throws -> RunResult {
        async let _: Void = { [gate, clock] in
            repeat { await gate.sendHeartbeat() } while (try? await clock.sleep(for: .seconds(60))) != nil
        }()
        return try await work()
    }

    /// Waits for the static pods, reports the verdict, and returns whether there is one.
    func end(settings: UrgentStep.Standing) async throws -> Bool {
        guard await gate.site.note().urgent != nil else { return true }
        for _ in 0..<Self.looks {
            if try await gate.endUrgentTrial(settings: settings, pods: pods()) {
                try await Self.holdPods(on: node)
                return true
            }
            guard settings == .passed, !watch.hasNewer else { break }
            try await clock.sleep(for: .seconds(2))
        }
        return false
    }

    private func pods() async throws -> UrgentStep.Standing {
        let records = StaticPodRecords(node: node)
        var standing = UrgentStep.Standing.passed
        for name in try await records.declaredNames() {
            if try await records.hasFailed(name) { return .failed }
            if try await !records.hasPassed(name) { standing = .pending }
        }
        return standing
    }
}
