// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import Testing

@testable import CloudObjects

/// Templates in a directory that others use too.
final class TemplateFilesTests {
    private let directory = NSTemporaryDirectory() + "template-\(UUID())"

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    /// A template whose main file refers to each of these.
    private func template(_ data: [String: String]) -> TemplateFiles {
        var texts = data
        texts["main.tf"] = "# ours\n" + data.keys.sorted().map { "file(\"./\($0)\")\n" }.joined()
        let files = texts.mapValues { Array($0.utf8) }
        return TemplateFiles(directory: directory, main: "main.tf", mark: "ours", files: files)
    }

    private func plant(_ path: String) throws {
        let file = URL(fileURLWithPath: "\(directory)/\(path)")
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data("theirs".utf8).write(to: file)
    }

    private func text(_ path: String) throws -> String {
        try String(contentsOfFile: "\(directory)/\(path)", encoding: .utf8)
    }

    @Test("a file of somebody else is refused by the plan, and stays", arguments: ["main.tf", "data", "data/a"])
    func foreign(_ path: String) throws {
        try plant(path)
        let files = template(["data/a": "1"])
        let failure = #expect(throws: Failure.self) { try files.changes() }
        #expect(failure?.message == "\(directory)/\(path) was not written for this cluster")
        #expect(throws: Failure.self) { try files.write { _ in } }
        #expect(try text(path) == "theirs")
    }

    @Test("only what the main file refers to is changed or deleted") func own() throws {
        try plant("data/theirs")
        try template(["data/a": "1", "data/b": "1"]).write { _ in }
        var steps: [String] = []
        try template(["data/a": "2", "data/c": "1"]).write { steps.append($0.description) }
        #expect(steps == ["delete file data/b", "modify file main.tf", "modify file data/a", "create file data/c"])
        #expect(throws: Failure.self) { try self.template(["data/theirs": "1"]).changes() }
        #expect(try text("data/theirs") == "theirs")
    }
}
