// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import NodeTasks

/// Plans that must not say "unchanged", and files that must not be misread.
struct UnchangedPlanTests {
    private func converge(_ task: any NodeTask, on node: FakeNode) async throws {
        let graph = try NodeTaskGraph([task])
        #expect(try await !graph.plan(on: node).isEmpty)
        #expect(await !graph.converge(on: node, reader: node).failed)
        #expect(try await graph.plan(on: node).isEmpty)
    }

    @Test func aUnitWithOnlyAlsoEnablesTheOthers() async throws {
        var machine = FakeMachine()
        machine.put("[Service]\n[Install]\nAlso=k.socket\n", at: "/etc/systemd/system/k.service")
        machine.put("[Socket]\n[Install]\nWantedBy=sockets.target\n", at: "/etc/systemd/system/k.socket")
        let node = FakeNode(machine)
        try await converge(ServiceTask("k.service", running: false), on: node)
        #expect(try await node.unit(named: "k.socket").file == "enabled")
    }

    @Test func aTmpfsGetsItsNewSize() async throws {
        let node = FakeNode()
        func tmpfs(_ size: String) -> MountTask {
            MountTask(device: "tmpfs", path: "/mnt", filesystem: "tmpfs", options: [size])
        }
        for size in ["size=10m", "size=20480k"] { try await converge(tmpfs(size), on: node) }
        #expect(try await NodeTaskGraph([tmpfs("size=20M")]).plan(on: node).isEmpty)
    }

    @Test(arguments: [
        ("{\"tasks\": [\n{}\n{}]}", "line 3: a comma is missing"),

        ("{\n// a\n}", "line 2: JSON has no comments"), ("{\"tasks\": [\n", "line 2: the file ends"),
        ("{'tasks': []}", "line 1: a key in double quotes"),
        (#"{"tasks": [{"group": {"name": "a", "gid": "8"}}]}"#, "expected a whole number"),
    ])
    func aRefusalNamesTheLineAndTheCause(text: String, words: String) {
        let failure = #expect(throws: Failure.self) { try TasksFile.parse(Array(text.utf8), name: "f") }
        #expect(failure?.message.contains(words) == true, "\(failure?.message ?? "")")
    }

    @Test func newerRecordsAreRefused() async throws {
        var machine = FakeMachine()
        machine.put("{\"format\": 2}\n", at: RunJournal.path)
        machine.put("a\nformat 2\n", at: OwnershipRecord.path(of: "a"))
        let node = FakeNode(machine)
        let failures = [
            await #expect(throws: Failure.self) { try await RunHistory(on: node) { _ in false } },
            await #expect(throws: Failure.self) { try await OwnershipRecord.read("a", on: node) },
        ]
        #expect(failures.allSatisfy { $0?.code == "format-newer" })
    }
}
