// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Foundation
import Specs

/// Lets a person change an object in their editor.
struct SpecEditor {
    let context: CommandContext

    private static let instructions = [
        "Edit the object below; these first lines are ignored, and an empty file cancels.",
        "Edits that cannot be saved are kept.",
    ]

    /// Edits an object until `save` accepts it; on a terminal, a rejected text is opened again below the reasons.
    ///
    /// - Throws: ``CommandFailure`` that says where a rejected text is.
    func edit(_ object: APIObject, save: (APIObject, DeclarationFile) async throws -> Void) async throws {
        let original = try YamlText.document(object.document)
        let directory = try temporaryDirectory()
        let path = "\(directory)/\(object.reference.replacing("/", with: "-")).yaml"
        var (text, reasons) = (original, [String]())
        try write(text, below: reasons, to: path)
        repeat {
            let previous = text
            do { text = try await open(path) } catch { throw failure(CommandFailure.lines(of: error), path) }
            if !reasons.isEmpty, text == previous { break }
            do {
                try await submit(text, for: object, at: path, to: save)
                try? FileManager.default.removeItem(atPath: directory)
                return
            } catch {
                reasons = Self.shifted(CommandFailure.lines(of: error), in: path)
                try write(text, below: reasons, to: path)
            }
        } while context.console.isTerminal
        throw failure(reasons, path)
    }

    private func submit(
        _ text: String,
        for object: APIObject,
        at path: String,
        to save: (APIObject, DeclarationFile) async throws -> Void
    ) async throws {
        guard !text.allSatisfy(\.isWhitespace) else { return context.console.line("Edit cancelled, no changes made.") }
        let file = try DeclarationFile([path]) { _ in Array(text.utf8) }
        let objects = try file.declarations(only: nil).flatMap(\.all)
        guard objects.count == 1 else {
            throw CommandFailure("there is more than one object", remedy: "keep only \(object.reference)")
        }
        try objects[0].refuse(unlessNamedLike: object)
        try await save(objects[0], file)
    }

    private func failure(_ reasons: [String], _ path: String) -> CommandFailure {
        CommandFailure(reasons: reasons, details: ["A copy of your changes has been stored to \"\(path)\""])
    }

    /// The line numbers in the reasons, as they are once the text has its header.
    private static func shifted(_ reasons: [String], in path: String) -> [String] {
        reasons.map { reason in
            guard reason.hasPrefix(path), let match = reason.dropFirst(path.count).prefixMatch(of: /:(\d+)/),
                let line = Int(match.1)
            else { return reason }
            return "\(path):\(line + instructions.count + reasons.count)\(reason[match.range.upperBound...])"
        }
    }

    private func write(_ text: String, below reasons: [String], to path: String) throws {
        let lines = Self.instructions + reasons.map { "error: " + $0.replacing("\(path):", with: "line ") }
        let header = lines.map { "# \($0.split(whereSeparator: \.isNewline).joined(separator: " "))\n" }.joined()
        try PrivateFile(path).write(Array((header + text).utf8), isNew: false)
    }

    /// Runs the editor, and returns the text without its header.
    private func open(_ path: String) async throws -> String {
        let environment = context.world.environment
        let editor =
            [environment["KOPS_EDITOR"], environment["EDITOR"]].compactMap(\.self).first { !$0.isEmpty } ?? "vi"
        // By convention the variable holds a shell command, such as `code --wait`.
        guard try await Program.run(["sh", "-c", editor + #" "$1""#, "sh", path], [:]) == 0 else {
            throw CommandFailure("the editor \"\(editor)\" failed, so nothing was changed", remedy: "check $EDITOR")
        }
        guard let text = String(validating: try PrivateFile(path).read() ?? [], as: UTF8.self) else {
            throw CommandFailure("\(path): is not a text file", remedy: "save it as UTF-8")
        }
        return text.split(omittingEmptySubsequences: false, whereSeparator: { $0 == "\n" || $0 == "\r\n" })
            .drop { $0.hasPrefix("#") }.joined(separator: "\n")
    }

    /// Editors leave backups and swap files next to the text, with permissions of their own.
    private func temporaryDirectory() throws -> String {
        let parent = context.world.environment["TMPDIR"].flatMap { $0.hasPrefix("/") ? $0 : nil } ?? "/tmp"
        var template = Array("\(parent)/kopslite-edit-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw CommandFailure("cannot create a directory in \(parent) for the editor", remedy: "set $TMPDIR")
        }
        return String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
