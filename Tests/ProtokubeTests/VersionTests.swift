// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Testing

@testable import Protokube

@Suite struct VersionTests {
    @Test func theProgramTellsItsRelease() throws {
        let request = try #require(throws: (any Error).self) { try Protokube.parseAsRoot(["--version"]) }
        #expect(Protokube.exitCode(for: request) == .success)
        #expect(Protokube.fullMessage(for: request) == Release.version)
    }

    @Test func anUnknownCommandIsAUsageError() {
        func message(_ line: String...) -> String? { Protokube.unknownCommand(in: line)?.message }
        #expect(message("etcd", "migrat") == "unknown command \"migrat\"; did you mean migrate?")
        #expect(message("status") == "unknown command \"status\"; see protokube --help")
        #expect(message("--once") == nil)
        #expect(message("etcd", "run", "etcd.json") == nil)
    }
}
