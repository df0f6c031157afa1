// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Testing

@testable import Protokube

@Suite struct ProtokubeExampleTests {
    private func expectExamples(of command: any ParsableCommand.Type, at path: [String]) {
        #expect(!Protokube.examples.examples(of: path).isEmpty, "\(path)")
        for child in command.configuration.subcommands where child.configuration.shouldDisplay {
            expectExamples(of: child, at: path + [child._commandName])
        }
    }

    @Test func everyCommandHasAnExample() { expectExamples(of: Protokube.self, at: []) }

    @Test func everyExampleParses() {
        for line in Protokube.examples.lines {
            #expect(throws: Never.self, "\(line)") { _ = try Protokube.parseAsRoot(HelpExamples.words(of: line)) }
        }
    }
}
