// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import KnownPlatforms
import NodeAPI
import NodeBuilders
import NodeOS
import Platform
import StateStore
import SystemPackage

/// `pause` waits before nodeup.service runs again, longer after each failure.
struct PauseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause",
        abstract: "Wait before nodeup.service retries after repeated failures.",
        discussion: """
            nodeup.service runs this before each start. There is no pause at boot or after a manual start, and the \
            longest one is five minutes.
            """
    )

    func run() async throws {
        let node = LiveNode()
        let restarts = try await node.restarts(of: NodeupService.name)
        guard restarts > 0 else { return }
        let clock = ContinuousClock()
        let pause = RetryPause(node: node, clock: clock, now: { Date() })
        // Whatever keeps reports from the store may also be why the runs fail, so pause even without a publisher.
        let publisher: StatusPublisher
        do { publisher = try await self.publisher(on: node) } catch {
            Console.warn(error)
            return try await pause.keep(beforeRestart: restarts) { _ in }
        }
        try await publisher.accompany(on: clock) {
            try await pause.keep(beforeRestart: restarts) { publisher.publish($0) }
        }
    }

    private func publisher(on node: LiveNode) async throws -> StatusPublisher {
        let boot = try await BootConfig(from: FilePath(BootConfig.path), on: node)
        let store = AuthenticatedStore(try boot.writableStore(), keys: MachineKeyFile(on: node))
        return try StatusPublisher(of: boot, to: store)
    }
}
