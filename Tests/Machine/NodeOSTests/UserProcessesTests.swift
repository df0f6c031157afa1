// SPDX-License-Identifier: Apache-2.0
import Glibc
import Testing

@testable import NodeOS

@Suite struct UserProcessesTests {
    @Test func theProcessesOfAUserAreNamed() throws {
        let processes = UserProcesses(of: getuid())
        #expect(processes.pids.contains(getpid()))
        let first = try #require(processes.pids.first)
        #expect(processes.description.hasPrefix("process \(first)"))
        #expect(UserProcesses(of: 4_000_000_001).pids.isEmpty)
    }
}
