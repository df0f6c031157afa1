// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import KubeAPI
import Validation

struct ToolboxCanReach: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "can-reach",
        abstract: "Say whether the NetworkPolicies allow a connection, and which of them decide that.",
        discussion: "It sends no packet. For a Service, name one of its pods and that pod's port."
            + " Exit status: 0 if the connection is allowed, 2 if it is denied, 1 after an error."
    )

    @Argument(help: "The pod that connects, as NAMESPACE/POD, or an IPv4 address.") var from: String
    @Argument(help: "The pod or address to which it connects.") var to: String
    @Option(help: "The port to which it connects, such as 8080 for TCP, 53/udp or 9000/sctp.") var port: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var api: APIOptions
    @Option(name: [.short, .long], help: "table, yaml or json.") var output: OutputFormat = .table

    func run(in context: CommandContext) async throws {
        guard let (_, digits, name) = port.lowercased().wholeMatch(of: /(\d+)(?:\/(.+))?/)?.output,
            let number = UInt16(digits), number > 0, let transport = Transport(rawValue: String(name ?? "tcp"))
        else {
            throw CommandFailure("--port: \"\(port)\" is not a port", remedy: "write 8080, 53/udp or 9000/sctp")
        }
        let context = try api.applied(to: context)
        let repository = try state.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(nameOption.resolve(nil, in: context))
        let answer = try await ConnectionQuestion(about: cluster, in: repository, world: context.world)
            .answer(from: from, to: to, port: PortRange(transport, number, through: number))
        if output == .table {
            context.console.line("\(answer.allowed ? "Allowed" : "Denied"): \(from) to \(to) on \(number)/\(transport)")
            context.console.line("  Egress of \(from): \(Self.text(of: answer.egress))")
            context.console.line("  Ingress of \(to): \(Self.text(of: answer.ingress))")
            for warning in answer.warnings { context.console.note("warning: \(warning)") }
        } else {
            try ObjectPrinter(console: context.console).value(answer, format: output)
        }
        if !answer.allowed { throw CommandFailure(reasons: [], exitCode: 2) }
    }

    private static func text(of side: Reachability.Side) -> String {
        guard !side.isolating.isEmpty else { return side.exemption ?? "no policy isolates it" }
        let admitting = side.allows ? side.admitting.joined(separator: ", ") : "none"
        return "isolated by \(side.isolating.joined(separator: ", ")); admitted by \(admitting)"
    }
}
