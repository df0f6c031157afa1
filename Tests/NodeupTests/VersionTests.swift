// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Testing

@testable import Nodeup

@Suite struct VersionTests {
    @Test func theProgramTellsItsRelease() throws {
        let request = try #require(throws: (any Error).self) { try Nodeup.parseAsRoot(["--version"]) }
        #expect(Nodeup.exitCode(for: request) == .success)
        #expect(Nodeup.fullMessage(for: request) == Release.version)
    }

    @Test func anUnknownCommandIsCorrected() throws {
        let failure = try #require(throws: Failure.self) { try Nodeup.parse(commandLine: ["aply", "first"]) }
        #expect(
            ErrorReport(failure).text(usage: nil)
                == "nodeup: unknown command \"aply\" [unknown-command]\nhint: did you mean apply?"
        )
    }
}
