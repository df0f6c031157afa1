// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTasks
import SystemPackage
import Testing

/// `TaskKinds.md` describes what the parser accepts.
@Suite struct TaskKindsPageTests {
    private func lines() async throws -> [Substring] {
        let root = FilePath(#filePath).removingLastComponent().removingLastComponent().removingLastComponent()
        let bytes = try await LiveNode().read(root.pushing("Sources/NodeTasks/Documentation.docc/TaskKinds.md"))
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    }

    /// The lines between a kind's heading and the next one.
    private func section(_ kind: String) async throws -> String {
        let lines = try await lines().drop { $0 != "### \(kind)" }.dropFirst()
        return lines.prefix { !$0.hasPrefix("#") }.joined(separator: "\n")
    }

    private func parse(_ tasks: String) throws -> [any NodeTask] {
        try TasksFile.parse([UInt8]("{\"tasks\": [\(tasks)]}".utf8), name: "TaskKinds.md")
    }

    @Test func everyKindHasAnExampleAndAllAreValid() async throws {
        let examples = try await lines().filter { $0.hasPrefix("{") }
        let tasks = try parse(examples.joined(separator: ", "))
        #expect(Set(tasks.map { String($0.id.name.prefix { $0 != ":" }) }) == TasksFile.kindNames)
    }

    /// Each kind, and each object within one, with an unknown key, for which the parser names the valid ones.
    static let unknownKeys: [(String, String)] =
        TasksFile.kindNames.sorted().map { ($0, "{\"\($0)\": {\"?\": 1}}") } + [
            ("certificate", #"{"certificate": {"certificate": "/c", "key": "/k", "profile": {"?": 1}}}"#),
            (
                "certificate",
                #"{"certificate": {"certificate": "/c", "key": "/k", "profile": {"commonName": "c", "usages": ["client"]}, "signer": {"?": 1}}}"#
            ),
        ]

    @Test(arguments: unknownKeys) func everyKeyIsDescribed(kind: String, task: String) async throws {
        let failure = try #require(throws: Failure.self) { _ = try parse(task) }
        let keys = try #require(failure.message.split(separator: "valid keys are ").dropFirst().first)
        let section = try await section(kind)
        for key in keys.split(separator: ", ") { #expect(section.contains("`\(key)`"), "\(kind): \(key)") }
    }
}
