// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeOS
import NodeTasks
import StateStore
import SystemPackage

/// Joins a machine that an update has launched with a ticket in its user-data.
///
/// Nobody watches it, so there is no preflight: nodeup.service reports what is wrong once the machine has its keys.
struct LaunchedJoin {
    let run: JoinRun
    let clock: any Clock<Duration>
    let show: (String) -> Void

    /// As long as a ticket lasts.
    private static let attempts = 360

    /// Sets the machine up for nodeup.service, and waits for its network and for the store if it has to.
    func apply() async throws {
        try await JoinRun.refuseMember(run.node)
        let ticket = try JoinTicket(of: run.document, in: run.store)
        try await patiently { try await run.reachingStore { try await ticket.check() } }
        let (boot, keys) = try await patiently {
            (
                try await identity(),
                try await run.reachingStore { try await ticket.redeem() }
            )
        }
        for task in try await run.tasks(as: boot, keys: keys) { try await task.converge(on: run.node) }
    }

    private func identity() async throws -> BootConfig {
        var boot = run.document.boot
        let network = IPv4CIDR(run.document.network ?? "")
        for words in try await run.node.table("/proc/net/fib_trie") where words.count == 2 && boot.address.isEmpty {
            guard IPv4Address(words[1]).map({ network?.contains($0) }) == true, try await run.node.hasAddress(words[1])
            else { continue }
            boot.address = words[1]
        }
        guard !boot.address.isEmpty else {
            throw Failure(
                .waiting,
                code: "no-address",
                "this machine has no address in \(run.document.network ?? "")",
                hint: "spec.networkCIDR has to be the network that machines get their addresses from"
            )
        }
        if let pattern = boot.placement?.providerID, pattern.contains(JoinDocument.instanceID) {
            let id = try await run.node.table("/var/lib/cloud/data/instance-id").first?.first
            boot.placement?.providerID = id.map { pattern.replacing(JoinDocument.instanceID, with: $0) }
        }
        return boot
    }

    private func patiently<Value>(_ body: () async throws -> Value) async throws -> Value {
        for _ in 1..<Self.attempts {
            do { return try await body() } catch let failure as Failure where failure.kind != .permanent {
                show("\(failure.chain); trying again in 10 s")
                try await clock.sleep(for: .seconds(10))
            }
        }
        return try await body()
    }
}
