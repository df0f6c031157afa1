// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import NodeAPI
import NodeOS

struct IgnoreOption: ParsableArguments {
    @Option(name: .customLong("ignore"), help: "The code of a finding to treat as a warning; may be repeated.")
    var codes: [String] = []
}

/// `preflight` checks a machine for which there is no join document yet.
struct PreflightCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "preflight",
        abstract: "Check whether this machine can become a node, without changing anything."
    )

    @Flag(help: "Check what a control plane needs, which is more than a worker does.")
    var controlPlane = false
    @Option(help: "With --control-plane: the TCP port that the API server needs.")
    var apiPort = 443
    @OptionGroup var ignored: IgnoreOption

    func run() async throws {
        try Nodeup.requireRoot()
        let node = LiveNode()
        try await JoinRun.refuseMember(node)
        try await MachinePreflight(
            node: node,
            runner: SubprocessRunner(),
            role: controlPlane ? .controlPlane : .node,
            apiPort: apiPort
        )
        .findings().require(ignoring: ignored.codes, show: Console.print)
        Console.print("This machine can become a node.")
    }
}
