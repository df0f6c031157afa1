// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import TestSupport
import Testing

@testable import CommandTesting

/// What a cluster's controllers have made for a Service and for a claim.
struct Usage {
    /// A part of the name or the ID of each of the Service's resources.
    let resources: [String]
    /// The same of the volume.
    let volume: String
}

/// The laws of ``CloudContract`` for a cloud that is reached through calls.
struct RemoteCloudLaws {
    let judge: any CommandJudge

    /// A command says in the cloud's own words why it waits, and does not wait for what is forbidden.
    func checkRefusals() async throws {
        for (status, waits) in [(503, true), (403, false)] {
            let refusal = await #expect(throws: CloudWorld.Refusal.self) {
                try await judge.update(with: .refused(status: status))
            }
            let said = refusal?.description ?? ""
            let lines = said.split(separator: "\n").filter { $0.contains(CloudWire.reason) }
            #expect(!lines.isEmpty && lines.contains { $0.contains("waiting: ") } == waits, "\(said)")
        }
    }

    /// ``TracedSecrets`` judges what the command prints.
    func checkRejections() async throws {
        try await ServerProcess.run(TestPaths.server("rejecting")) { server in
            let url = try server.url
            await #expect(throws: CloudWorld.Refusal.self) { try await judge.update(with: .rejected(by: url)) }
        }
    }

    /// What cannot be seen is not taken for absent: an update writes nothing, and a deletion is whole or is refused.
    func checkUnansweredListings() async throws {
        let world = judge.world
        let preview = try await world.run("delete cluster")
        for call in sample(world.wire.reads) {
            let shown = try? await world.run("delete cluster", with: .unanswered(call))
            #expect(shown == nil || shown == preview, "without \(call)")
        }
        try await judge.update(with: nil)
        for call in sample(world.wire.reads) {
            try? await judge.update(with: .unanswered(call))
            #expect(judge.writes == 0, "without \(call): \(world.wire.calls)")
        }
    }

    /// Deletes a cluster whose controllers have been at work, and returns the volume that has to stay.
    func deleteAfterUse() async throws -> String {
        let usage = try await judge.use()
        #expect(try await judge.plan() == [])
        let preview = try await judge.world.run("delete cluster")
        for name in usage.resources + [usage.volume] { #expect(preview.contains(name), "\(preview)") }
        let lines = try await judge.world.run("delete cluster --yes").split(separator: "\n")
        #expect(lines.contains { $0.hasPrefix("Not deleted: ") && $0.contains(usage.volume) }, "\(lines)")
        #expect(try await judge.objects().contains { $0.contains(usage.volume) })
        return usage.volume
    }

    private func sample(_ calls: Set<String>) -> [String] {
        #expect(!calls.isEmpty)
        let step = Seeded.isThorough ? 1 : calls.count / 2 + 1
        return calls.sorted().enumerated().filter { $0.offset % step == step / 2 }.map(\.element)
    }
}
