// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

/// `TaskKinds.md` describes what the parser accepts.
@Suite struct TaskKindsPageTests {
    private func lines(of page: String) async throws -> [Substring] {
        let root = FilePath(#filePath).removingLastComponent().removingLastComponent().removingLastComponent()
        let bytes = try await LiveNode().read(root.pushing(FilePath(page)))
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    }

    private func lines() async throws -> [Substring] {
        try await lines(of: "Sources/NodeTasks/Documentation.docc/TaskKinds.md").filter { !$0.isEmpty }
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

    private func validKeys(of task: String) throws -> [String] {
        let failure = try #require(throws: Failure.self) { _ = try parse(task) }
        let keys = try #require(failure.message.split(separator: "valid keys are ").dropFirst().first)
        return keys.split(separator: ", ").map { "`\($0)`" }
    }

    @Test(arguments: unknownKeys) func everyKeyIsDescribed(kind: String, task: String) async throws {
        let section = try await section(kind)
        for key in try validKeys(of: task) { #expect(section.contains(key), "\(kind): \(key)") }
    }

    @Test func theGuideListsThemAll() async throws {
        let page = "../../Sources/NodeTasks/Documentation.docc/TaskKinds.md"
        let rows = try Self.unknownKeys.prefix(TasksFile.kindNames.count).map { kind, task in
            "| [`\(kind)`](\(page)#\(kind.lowercased())) | \(try validKeys(of: task).joined(separator: ", ")) |\n"
        }
        let head = "| Kind | Attributes |\n|---|---|\n"
        let guide = try await lines(of: "docs/configure/tasks.md").prefix { !$0.hasPrefix("| Kind |") }
        let text = guide.map { "\($0)\n" }.joined() + head + rows.joined()
        try Golden.check(text, "../../../docs/configure/tasks.md")
    }
}
