// SPDX-License-Identifier: Apache-2.0
import Clouds
import Foundation
import StateStore
import Testing

/// A situation in which a command prints other commands.
struct PrintedHint {
    typealias Preparation = (inout Bench) async throws -> Void

    let line: String
    /// Words that tell this situation from others.
    let words: String
    /// How the printed commands begin, in the order in which they are run.
    let beginnings: [String]
    let isRemedy: Bool
    let prepare: Preparation

    /// A command that ends the complaint.
    static func remedy(_ line: String, says: String, run: String, after: @escaping Preparation = { _ in }) -> Self {
        Self(line: line, words: says, beginnings: [run], isRemedy: true, prepare: after)
    }

    /// Commands to run next, or instead.
    static func next(_ line: String, says: String, run: String..., after: @escaping Preparation = { _ in }) -> Self {
        Self(line: line, words: says, beginnings: run, isRemedy: false, prepare: after)
    }

    /// The last command in a text that begins with some words.
    static func command(_ beginning: String, in text: String) throws -> String {
        let found = Remedy.commands(in: text).last { $0.hasPrefix(beginning) }
        return try #require(found, "no command \(beginning) in:\n\(text)")
    }

    fileprivate func check(on start: Bench, filling placeholders: [String: String]) async throws {
        var bench = start
        try await prepare(&bench)
        let printed = await bench.run(line).text
        try #require(printed.contains(words), "\(line): \(printed)")
        for beginning in beginnings {
            let parts: [String] = try Self.command(beginning, in: printed).split(separator: " ").map { String($0) }
            let filled = parts.map { placeholders[$0] ?? $0 }.joined(separator: " ")
            // watch would never end, and validate is suggested for the problems that it finds.
            let result = await bench.run(Remedy.confirmed(filled), beginning == "watch" ? "--once" : "")
            let expected: Int32 = beginning == "validate" ? 2 : 0
            #expect(result.code == expected, "\(line), then \(filled): \(result.text)")
        }
        guard isRemedy else { return }
        let again = await bench.run(line).text
        #expect(!again.contains(words), "\(line) still complains: \(again)")
    }
}

extension Bench {
    /// Provokes each hint and runs its commands, each time with the store and the machines as they are now.
    func check(_ hints: [PrintedHint], filling placeholders: [String: String] = [:]) async throws {
        let objects = await store.objects
        let machines = await cloud.machines
        for hint in hints {
            var bench = self
            bench.cloud = TestCloud(machines: machines, isReal: true)
            try await hint.check(on: bench, filling: placeholders)
            await store.restore(objects)
        }
    }

    /// Runs commands that have to succeed, and returns the output of the last.
    @discardableResult
    func succeed(_ lines: String...) async throws -> String {
        var output = ""
        for line in lines {
            let result = await run(line)
            try #require(result.code == 0, "\(line): \(result.text)")
            output = result.output
        }
        return output
    }
}
