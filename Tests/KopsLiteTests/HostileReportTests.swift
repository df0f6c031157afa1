// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import Testing

/// What somebody who owns one worker can write to its status.
@Suite struct HostileReportTests {
    @Test func controlCharactersNeverReachTheTerminal() async throws {
        let bench = try await EtcdScene().bench
        let failure = AgentFailure(code: "x", message: "\u{1B}]0;owned\u{7}\u{9B}2J")
        try await bench.report(.sample("nodes-1", .failed, failure: failure))
        for line in ["watch cluster demo.example.com --once", "validate cluster demo.example.com"] {
            let text = await bench.run(line).text
            #expect(text.contains("]0;owned"), "\(text)")
            #expect(Set(text.unicodeScalars).isDisjoint(with: ["\u{1B}", "\u{7}", "\u{9B}"]), "\(text)")
        }
    }

    @Test func aTimeOutOfRangeIsRefused() throws {
        let text = String(decoding: try AgentStatus.sample("nodes-1", .converged).encoded(), as: UTF8.self)
        let forged = text.replacing(/"updated":"[^"]*"/, with: #""updated":-1e300"#)
        #expect(throws: DecodingError.self) { try AgentStatus(parsing: Array(forged.utf8)) }
    }
}
