// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Core
import StateStore

struct ToolboxPolicy: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy",
        abstract: "Print the minimal access to the state store that a role's machines need."
    )

    enum Format: String, ExpressibleByArgument, CaseIterable {
        case table
        case aws
        case gcs
    }

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(help: "control-plane or node.")
    var role: String
    @Option(help: "Restrict the access to that of one machine.")
    var machine: String?
    @Option(help: "table, aws (an IAM policy document) or gcs (conditional IAM bindings).")
    var format = Format.table

    func run(in session: Session) async throws {
        guard let role = InstanceRole(rawValue: role) else {
            throw CommandFailure("there is no role \(role)", remedy: "use control-plane or node")
        }
        let repository = try state.repository(in: session)
        let cluster = try await repository.resolved(try nameOption.resolve(clusterName, in: session))
        let known = cluster.machines.first { $0.name == machine }
        guard machine == nil || known?.role == role else {
            throw CommandFailure("there is no machine \(machine ?? "") with role \(role.rawValue) in \(cluster.name)")
        }
        let access = StoreAccess(
            of: role,
            in: ClusterLayout(clusterName: cluster.name),
            group: known?.group,
            instance: machine
        )
        guard format != .table else {
            let rows = access.rules.map { rule in
                [
                    rule.verbs.map(\.rawValue).joined(separator: ","), rule.pattern.joined(separator: "/"),
                    rule.purpose,
                ]
            }
            return session.console.output(Table(["MAY", "OBJECTS", "FOR"], rows: rows, isSorted: false).text)
        }
        guard let location = BucketLocation(url: repository.store.url),
            (location.scheme == "s3") == (format == .aws)
        else {
            throw CommandFailure(
                "this policy format does not apply to \(repository.store.url)",
                remedy: "use aws for s3:// stores, gcs for gs:// stores"
            )
        }
        let document =
            format == .aws
            ? AWSPolicy(access: access, location: location).document
            : GCSPolicy(access: access, location: location).document
        session.console.output(String(decoding: try document.encoded(), as: UTF8.self))
    }
}
