// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Keys

struct GetEndpoints: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "endpoints",
        abstract: "Show the addresses of the API servers according to the state store, DNS and gossip.",
        discussion: "Exit status: 0 if all agree with the signed records, 2 if any differs."
    )

    @Argument(help: "The cluster's name.") var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(name: [.short, .long], help: "table, yaml or json.") var output: OutputFormat = .table

    func run(in context: CommandContext) async throws {
        let name = try nameOption.resolve(clusterName, in: context)
        let repository = try await state.repository(in: context).snapshot(of: name)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        let rows = try await CarrierSurvey(of: cluster, in: repository, context.world).rows
        guard !rows.isEmpty else {
            throw CommandFailure(
                "no control plane of \(cluster.name) has published its address yet",
                remedy: "watch the machines with kopslite watch cluster \(cluster.name)"
            )
        }
        if output == .table {
            let cells = rows.map {
                [
                    $0.carrier, $0.name, $0.addresses.isEmpty ? "-" : $0.addresses.joined(separator: ","),
                    $0.problem ?? "ok",
                ]
            }
            context.console.output(Table(["CARRIER", "NAME", "ADDRESSES", "STATE"], rows: cells).text)
        } else {
            let list = JSONValue.array(
                rows.map { row in
                    [
                        "carrier": .string(row.carrier), "name": .string(row.name),
                        "addresses": .array(row.addresses.map(JSONValue.string)),
                        "problem": row.problem.map(JSONValue.string) ?? .null,
                    ]
                }
            )
            context.console.output(
                output == .yaml ? try YamlText.document(list) : String(decoding: try list.encoded(), as: UTF8.self)
            )
        }
        if rows.contains(where: { $0.problem != nil }) { throw CommandFailure(reasons: [], exitCode: 2) }
    }
}
