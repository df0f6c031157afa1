// SPDX-License-Identifier: Apache-2.0
import Core
import Discovery
import Foundation
import HTTP
import NodeOS
import NodeTesting
import Platform
import StateStore
import TestSupport
import Testing

@testable import CommandTesting

/// Dynamic updates of a real BIND.
struct RealNameServerTests {
    /// Finds BIND's programs in the cache, since they are not installed.
    private struct UnpackedTools: CommandRunner {
        func result(of command: Command) async throws -> CommandResult {
            var command = command
            command.environment["PATH"] = TestPaths.searchPath
            return try await SubprocessRunner().result(of: command)
        }
    }

    private struct Server {
        let folder = NSTemporaryDirectory() + "bind-\(UUID())"

        @discardableResult
        func run(_ command: String) async throws -> String {
            try await UnpackedTools().run(
                Command(inRepository("examples/name-server"), [command, folder, "example.com", "127.0.0.1"])
            )
            .trimmingCharacters(in: .newlines)
        }

        var key: String { get throws { try String(contentsOfFile: "\(folder)/dns/tsig.key", encoding: .utf8) } }
    }

    private func withServer(_ body: (Server, NameServerZone) async throws -> Void) async throws {
        let server = Server()
        try FileManager.default.createDirectory(atPath: server.folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: server.folder) }
        do {
            try await body(
                server,
                NameServerZone(
                    "example.com",
                    on: await server.run("up"),
                    key: Array(server.key.utf8),
                    runner: UnpackedTools()
                )
            )
        } catch { Issue.record(error) }
        try await server.run("down")
    }

    @Test(.tier(.integration)) func contract() async throws {
        try await withServer { server, zone in
            let contract = DNSZoneContract(zone: zone) { body in
                try await server.run("stop")
                try await body()
                try await server.run("up")
            }
            try await contract.checkChanges()
            try await contract.checkOwnership()
        }
    }

    @Test(.tier(.integration)) func aWildcardIsNobodysRecord() async throws {
        try await withServer { _, zone in
            let wildcards = ["*.example.com", "*.a.example.com"].flatMap {
                [
                    RecordSet(name: $0, type: "A", values: ["10.0.0.1"]),
                    RecordSet(name: $0, type: "TXT", values: ["\"any\""]),
                ]
            }
            try await zone.replace([], with: wildcards)
            let records = OwnedRecords(in: zone, of: "a.example.com", owner: "ours")
            for wanted in [["api.a.example.com": ["10.0.0.1"]], ["api.a.example.com": ["10.0.0.2"]], [:]] {
                try await records.converge(to: wanted)
                #expect(try await records.addresses() == wanted)
            }
        }
    }

    @Test(.tier(.integration)) func aChangeFromAnOutdatedViewIsRefused() async throws {
        try await withServer { _, zone in
            let sets = (1...3).map { RecordSet(name: "a.example.com", type: "A", values: ["10.0.0.\($0)"]) }
            try await zone.replace([], with: [sets[0]])
            for old in [[], [sets[1]]] {
                await #expect(throws: Failure.self) { try await zone.replace(old, with: [sets[2]]) }
            }
            #expect(try await zone.records(named: ["a.example.com"]) == [sets[0]])
        }
    }

    @Test(.tier(.host)) func eachMistakeHasItsLineInThePlan() async throws {
        try await withServer { server, zone in
            try await zone.replace(
                [],
                with: [RecordSet(name: "api.taken.example.com", type: "A", values: ["192.0.2.1"])]
            )
            let wrong = try server.key.replacing(/secret "[^"]*"/, with: "secret \"cGxhbnRlZHBsYW50ZWQ=\"")
            let cases = [
                ("a.example.com", "example.com", "", "the TSIG key for the zone example.com is missing"),
                ("a.example.com", "example.com", wrong, "does not accept the TSIG key"),
                ("a.example.com", "example.com", "cGxhbnRlZHBsYW50ZWQ=", "is not a key file"),
                ("a.example.org", "example.org", try server.key, "does not have the zone example.org"),
                ("a.example.org", "example.com", try server.key, "is not below the zone example.com"),
                (
                    "taken.example.com", "example.com", try server.key,
                    "somebody else has a record for api.taken.example.com"
                ),
                ("a.example.com", "example.com", try server.key.replacing("\n", with: "\r\n"), "Must specify --yes"),
            ]
            for (name, stated, key, line) in cases {
                let world = CloudWorld(
                    wire: CloudWire { ($0.url, false) },
                    store: .init(url: "file:///state"),
                    variables: ["KOPS_CLUSTER_NAME": name]
                )
                try await world.run("create cluster --target store --yes")
                try await world.run(
                    "set cluster spec.dnsZone=\(stated) metadata.annotations.kopslite.io/dns-server=\(zone.id)"
                )
                if !key.isEmpty {
                    try await world.run("create secret tsig-key --for control-plane -f key", input: key)
                }
                let isAccepted = line.hasPrefix("Must")
                let said = try await isAccepted ? world.run("update cluster") : world.refusal(of: "update cluster")
                #expect(said.contains(line) && !said.contains("cGxhbnRl"), "\(said)")
                guard isAccepted else { continue }
                try await world.run("update cluster --target store --yes")
                try await world.run("create secret tsig-key --for control-plane --force -f key", input: wrong)
                #expect(await world.refusal(of: "update cluster").contains("does not accept the TSIG key"))
            }
        }
    }
}
