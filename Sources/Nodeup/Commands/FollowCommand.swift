// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import NodeOS
import ObjectStores
import SystemPackage

/// `follow` restarts nodeup.service if the current generation is newer than the one this machine follows.
struct FollowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow",
        abstract: "Apply what the cluster has published since the last run.",
        discussion: """
            Checks the state store for the current generation and, if there is something to do, restarts nodeup.service \
            and waits for it. nodeup-follow.timer runs this once a minute.
            """
    )

    func run() async throws {
        let run = FollowRun(
            node: LiveNode(),
            open: { try openStore($0) },
            lock: { try RunLock.look(below: "/") },
            now: { Date() }
        )
        if let reason = try await run.run() { Console.print("\(reason): \(FollowRun.service) has run") }
        try await run.reportStoppedMonitor()
    }
}
