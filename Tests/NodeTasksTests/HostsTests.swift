// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Convergence
@testable import NodeTasks

/// A block in a hosts file that people edit as well.
@Suite struct HostsTests {
    private func plan(_ text: String) async throws -> Plan {
        var machine = FakeMachine()
        machine.put(text, at: "/etc/hosts")
        let task = HostsBlockTask("k", entries: ["10.0.0.1": ["api", "api.internal"]])
        return try await NodeTaskGraph([task]).plan(on: FakeNode(machine))
    }

    @Test(arguments: ["10.0.0.1 evil", "10.0.0.1\n10.6.6.6", "10.0.0.1\tevil", "#"])
    func anAddressAddsNoNameAndNoLine(address: String) {
        let failure = #expect(throws: Failure.self) {
            try HostsBlockTask("a", entries: [address: ["api"]]).plan(from: nil)
        }
        #expect(failure?.code == "bad-hosts-entry")
    }

    @Test func anEarlierLineThatWinsIsNamed() async throws {
        let text = try await plan("127.0.0.1 localhost\n10.9.9.9\tother API # old\r\n").text
        let note = "note: /etc/hosts says \"10.9.9.9 other API\" before this block; the first line wins"
        #expect(text.contains(note), "\(text)")
    }

    @Test(
        "lines that change nothing for the block's names are not mentioned",
        arguments: [
            "10.0.0.1 api\n", "::1 api\n", "# 10.9.9.9 api\n", "10.9.9.9 other # api\n",
            "# BEGIN kopslite other\n10.9.9.9 api\n# END kopslite other\n",
            "# BEGIN kopslite k\n10.0.0.1 old\n# END kopslite k\n10.9.9.9 api\n",
        ]
    )
    func harmlessLines(_ text: String) async throws {
        let plan = try await plan(text)
        #expect(!plan.isEmpty && plan.failures.isEmpty && !plan.text.contains("note:"), "\(plan.text)")
    }

    @Test(
        "a marker without the other is found by its line",
        arguments: [
            (
                "::1 a\n# BEGIN kopslite k\n::2 b\n",
                ##"no line "# END kopslite k" that belongs to "# BEGIN kopslite k" in line 2"##
            ),
            (
                "::1 a\n::2 b\n# END kopslite k\n",
                ##"no line "# BEGIN kopslite k" that belongs to "# END kopslite k" in line 3"##
            ),
            (
                "# BEGIN kopslite k\n# BEGIN kopslite k\n# END kopslite k\n",
                ##"no line "# END kopslite k" that belongs to "# BEGIN kopslite k" in line 1"##
            ),
            (
                "# BEGIN kopslite k\n# END kopslite k\n# BEGIN kopslite k\n# END kopslite k\n",
                "has the block k twice; the second one begins in line 3"
            ),
        ]
    )
    func brokenMarkers(_ text: String, _ words: String) async throws {
        let failure = try await plan(text).failures.first?.failure
        #expect(failure?.code == "hosts-block-broken" && failure?.hint != nil)
        #expect(failure?.message.contains(words) == true, "\(failure?.message ?? "")")
    }
}
