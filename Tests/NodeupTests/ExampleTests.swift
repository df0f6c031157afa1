// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Testing

@testable import Nodeup

@Suite struct NodeupExampleTests {
    private func expectExamples(of command: any ParsableCommand.Type, at path: [String]) {
        #expect(!Nodeup.examples.examples(of: path).isEmpty, "\(path)")
        for child in command.configuration.subcommands where child.configuration.shouldDisplay {
            expectExamples(of: child, at: path + [child._commandName])
        }
    }

    @Test func everyCommandHasAnExample() { expectExamples(of: Nodeup.self, at: []) }

    @Test func everyExampleParses() {
        for line in Nodeup.examples.lines {
            #expect(throws: Never.self, "\(line)") { _ = try Nodeup.parseAsRoot(HelpExamples.words(of: line)) }
        }
    }
}
