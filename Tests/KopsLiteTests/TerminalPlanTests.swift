// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting
@testable import KopsLite

@Suite("plans on a terminal") struct TerminalPlanTests {
    private static let update = "update cluster demo.example.com"

    private func declared() async throws -> Bench {
        var bench = Bench()
        bench.cloud = TestCloud(machines: [], isReal: true)
        try await bench.succeed(
            "create cluster demo.example.com --zones local-a --node-count 2 --kubernetes-version 1.20.2"
                + " --file-repository \(RepositoryHTTP.url)"
        )
        return bench
    }

    private func lines(_ text: String) -> [String] { text.split(separator: "\n").map { String($0) } }

    @Test func aNewClusterHasALineForEachObjectAndTheSameDigest() async throws {
        var bench = try await declared()
        let piped = lines(try await bench.succeed(Self.update))
        #expect(!piped.contains { $0.hasPrefix("Objects:") || $0.hasPrefix("Machines:") })
        bench.isTerminal = true
        let shown = lines(try await bench.succeed(Self.update))
        let objects = piped.filter { $0.hasPrefix("  ") && !$0.hasPrefix("   ") }
        #expect(shown.filter { $0.hasPrefix(" ") } == objects)
        let summary = [
            "Objects: \(objects.count) to create. --full shows every detail.",
            "Software: Kubernetes 1.20.2, with the add-ons bootstrap, kube-dns, kube-proxy, pod-network.",
            "Machines: 3 to create.",
        ]
        #expect(Array(shown.suffix(5)) == summary + Array(piped.suffix(2)))

        let full = lines(try await bench.succeed(Self.update + " --full"))
        #expect(Array(full.dropLast(5)) == Array(piped.dropLast(2)))
    }

    @Test func theCostIsShownWithAndWithoutConfirmation() async throws {
        var bench = try await declared()
        bench.isTerminal = true
        let applied = try await bench.succeed(Self.update + " --yes")
        #expect(applied.contains("\nMachines: 3 to create.\n"))

        try await bench.succeed("set ig nodes spec.minSize=1 spec.maxSize=1 --name demo.example.com")
        for line in [Self.update, "reconcile cluster demo.example.com"] {
            let shown = try await bench.succeed(line)
            #expect(shown.contains("Will delete items:\n  machine/nodes-2\n"), "\(shown)")
            #expect(shown.contains("\nMachines: 1 to delete. For 2 machines without a report"), "\(shown)")
        }
    }

    @Test func aChangeThatTouchesNoMachineSaysSo() async throws {
        var bench = try await declared()
        try await bench.succeed(Self.update + " --yes", "set ig nodes spec.maxSize=5 --name demo.example.com")
        bench.isTerminal = true
        let shown = try await bench.succeed(Self.update)
        #expect(shown.contains("~ spec.maxSize: 2 -> 5\n"), "\(shown)")
        #expect(shown.contains("\nMachines: none is touched. For 3 machines without a report"), "\(shown)")
    }
}
