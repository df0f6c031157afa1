// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Convergence
import NodeOS
import SystemPackage

/// `renew` renews certificates that are due.
struct RenewCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "renew",
        abstract: "Renew this machine's certificates after two thirds of their lifetime.",
        discussion: """
            Uses the sealed inputs of the last apply, needs neither the state store nor a network, and changes only \
            certificates and their keys. Exit status: 0 all certificates are as declared, 1 failed.
            """
    )

    @OptionGroup var output: OutputOptions

    func run() async throws {
        let lock = try RunLock.acquire(below: "/")
        defer { lock.release() }
        let report = try await RenewRun(node: LiveNode()).converge()
        Console.print(try output.render(report))
        if report.failed { throw ExitCode(1) }
    }
}
