// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting
@testable import Operations

@Suite("enrolling a machine that is not amd64") struct EnrollArchitectureTests {
    @Test("its architecture is named before anything else is done", arguments: ["aarch64", "i686", "riscv64"])
    func refused(architecture: String) async throws {
        var bench = try await Bench.withMetal()
        var shell = TestShell()
        shell.architecture = architecture
        bench.shell = shell
        let result = await bench.run(
            "toolbox enroll --cluster demo.example.com --instance-group nodes --host 10.0.0.7 --ssh-user admin"
        )
        #expect(result.code == 1 && result.notes.contains(architecture), "\(result.text)")
        #expect(shell.commands.all == ["admin@10.0.0.7 uname -m"])
        #expect(try await bench.hostNames.isEmpty)
    }
}
