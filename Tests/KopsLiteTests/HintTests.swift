// SPDX-License-Identifier: Apache-2.0
import Foundation
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Checks that every kopslite command in this project's messages can be run as it is printed.
@Suite("hints", .tier(.integration)) struct HintTests {
    /// A command in a source file, with a value for each interpolation.
    struct Hint: Sendable, CustomTestStringConvertible {
        let file: String
        let line: String
        var testDescription: String { "\(file): kopslite \(line)" }
    }

    static let hints: [Hint] = {
        let sources = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().appendingPathComponent("Sources")
        let files = FileManager.default.enumerator(at: sources, includingPropertiesForKeys: nil)?.compactMap {
            $0 as? URL
        }
        return (files ?? []).filter { $0.pathExtension == "swift" }.sorted { $0.path < $1.path }.flatMap { file in
            let text = (try? String(contentsOf: file, encoding: .utf8)) ?? ""
            return commands(in: text).map { Hint(file: file.lastPathComponent, line: $0) }
        }
    }()

    /// The commands in the guides that are meant to be copied, unlike the synopses in others.
    static let examples: [Hint] = [
        "README.md", "docs/clouds/bare-metal.md", "docs/configure/git.md", "docs/operate/rolling-updates.md",
        "docs/operate/troubleshooting.md",
        "docs/operate/upgrading.md", "docs/reference/cluster-api.md",
    ]
    .flatMap { name in
        let file = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../\(name)").standardized
        return ((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n")
            .filter { $0.hasPrefix("kopslite ") }.map {
                Hint(file: name, line: String($0.dropFirst(9).prefix { $0 != ">" }))
            }
    }

    /// The commands in a source file's string literals.
    static func commands(in source: String) -> [String] {
        let lines = source.split(separator: "\n").filter { !$0.trimmingCharacters(in: .whitespaces).hasPrefix("//") }
        // Joins literals that are split over several lines.
        let joined = lines.joined(separator: "\n").replacing(/"\s*\+\s*"/, with: "")
        return filled(joined).split(separator: "\"").flatMap { Remedy.commands(in: String($0)) }
    }

    /// Replaces each interpolation by a value.
    private static func filled(_ text: String) -> String {
        var result = ""
        var depth = 0
        var rest = text[...]
        while let character = rest.popFirst() {
            if depth == 0, character == "\\", rest.first == "(" {
                rest.removeFirst()
                depth = 1
                result += "1"
            } else if depth > 0 {
                depth += character == "(" ? 1 : character == ")" ? -1 : 0
            } else {
                result.append(character)
            }
        }
        return result
    }

    @Test("commands are found, even if their literals are split")
    func found() {
        #expect(Self.hints.count > 30 && Self.examples.count > 10)
        let source = #"hint: "see it: kopslite get keypairs \(name(of: "a"))" + " --state \(url); then" // kopslite x"#
        #expect(Self.commands(in: source) == ["get keypairs 1 --state 1"])
    }

    @Test("each command is valid, and names its cluster if it needs one", arguments: hints + examples)
    func understood(hint: Hint) async {
        let result = await Bench().run(hint.line)
        for complaint in [
            "see 'kopslite", "see kopslite", "unknown command", "no cluster given", "two clusters given",
            "Unknown option",
        ] {
            #expect(!result.notes.contains(complaint), "\(result.notes)")
        }
    }
}
