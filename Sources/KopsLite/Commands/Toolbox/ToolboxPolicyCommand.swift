// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import ObjectStores
import StateStore

struct ToolboxPolicy: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy",
        abstract: "Print the access that an operator needs in the cloud, or a role's machines in the state store."
    )

    /// A table, or the policy language of a kind of bucket.
    struct Format: RawRepresentable, ExpressibleByArgument, CaseIterable, Equatable {
        static let table = Self(name: "table")
        static let allCases = [table] + BucketLocation.policyLanguages.map { Self(name: $0.name) }
        let rawValue: String

        private init(name: String) { rawValue = name }

        init?(rawValue: String) {
            guard let known = Self.allCases.first(where: { $0.rawValue == rawValue }) else { return nil }
            self = known
        }
    }

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(help: "operator, control-plane, node, or join for the key in user-data.")
    var role = "operator"
    @Option(help: "Restrict the access to that of one machine.")
    var machine: String?
    @Option(
        help: "table, aws (an IAM policy document) or gcs (conditional IAM bindings); for machines, defaults to table."
    )
    var format: Format?

    func run(in context: CommandContext) async throws {
        guard role != "operator" else { return try await printOwnAccess(in: context) }
        let format = format ?? .table
        let onlyJoins = role == StoreAccess.joinRole
        guard let role = onlyJoins ? .node : InstanceRole(rawValue: role) else {
            throw CommandFailure("there is no role \(role)", remedy: "use operator, control-plane or node")
        }
        let repository = try state.repository(in: context)
        var cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try nameOption.resolve(clusterName, in: context)
        )
        cluster.formerControlPlaneGroups = try await FormerControlPlanes(of: cluster, in: repository.store)
            .groups(over: CurrentConfiguration(of: cluster.name, in: repository))
        let known = cluster.machines.first { $0.names.contains(machine ?? "") }
        // A host needs its credentials before it is enrolled.
        let isNewHost = cluster.launching.roster == .enrollment && known == nil && DNSName.isLabel(machine ?? "")
        guard machine == nil || known?.role == role || isNewHost else {
            throw CommandFailure("there is no machine \(machine ?? "") with role \(role.rawValue) in \(cluster.name)")
        }
        var access = StoreAccess(
            of: role,
            in: ClusterLayout(clusterName: cluster.name),
            group: known?.group,
            instance: machine,
            joins: cluster.launching.roster == .enrollment
        )
        if role == .node { access = access.excluding(configurations: cluster.controlPlaneConfigurations) }
        if cluster.facts.keys == .admission {
            access = cluster.storeAccess(ofAutoscaled: role, at: repository.store.url)
        }
        if onlyJoins { access = StoreAccess(toJoin: ClusterLayout(clusterName: cluster.name)) }
        let seconds =
            role == .controlPlane ? Set(cluster.secondStores(beside: repository.store.url).values).sorted() : []
        guard format != .table else {
            let copying = StoreAccess(toCopyBackupsOf: cluster.name).rules[0]
            let rows = access.rules.map { rule in
                let exceptions = rule.exceptions.isEmpty ? "" : ", but not \(rule.exceptions.joined(separator: " or "))"
                return [
                    rule.verbs.map(\.rawValue).joined(separator: ","), rule.pattern.joined(separator: "/"),
                    rule.purpose + exceptions,
                ]
            }
            let copies = seconds.map { url in
                [
                    copying.verbs.map(\.rawValue).joined(separator: ","),
                    ([url] + copying.pattern).joined(separator: "/"),
                    copying.purpose,
                ]
            }
            return context.console.output(Table(["MAY", "OBJECTS", "FOR"], rows: rows + copies, isSorted: false).text)
        }
        guard let location = BucketLocation(url: repository.store.url),
            BucketLocation.policyLanguages.contains(where: { $0 == (format.rawValue, location.scheme) })
        else {
            let uses = BucketLocation.policyLanguages.map { "\($0.name) for \($0.scheme):// stores" }.joined(
                separator: ", "
            )
            throw CommandFailure(
                "this policy format does not apply to \(repository.store.url)",
                remedy: "use \(uses); an https:// store needs no policy"
            )
        }
        var document = location.policy(for: access)
        if let statements = document["Statement"]?.array {
            let copying = seconds.compactMap(BucketLocation.init).flatMap {
                $0.statements(toCopyBackupsOf: cluster.name)
            }
            document["Statement"] = .array(statements + copying)
        }
        context.console.output(String(decoding: try document.encoded(), as: UTF8.self))
    }

    /// It needs neither a cluster nor access to the store, since it is what gives that access.
    private func printOwnAccess(in context: CommandContext) async throws {
        let url = try state.url(in: context)
        var cluster: Cluster?
        if let name = clusterName ?? nameOption.name ?? context.world.environment["KOPS_CLUSTER_NAME"], !name.isEmpty {
            do {
                cluster = try await state.repository(in: context).cluster(name)
            } catch let error where !(error is CancellationError) {
                let reason = CommandFailure.reason(of: error)
                context.console.note("warning: what the spec of \(name) needs besides is left out: \(reason)")
            }
        }
        // The environment can add options to a bucket's URL.
        let complete = BucketLocation(url: url) == nil ? url : try state.open(in: context).url
        let found = try ProviderList.supported.all.compactMap { try $0.operatorAccess(to: complete, for: cluster) }
        let language = BucketLocation.policyLanguages.first { $0.scheme == BucketLocation(url: url)?.scheme }?.name
        guard let access = found.first, [nil, Format.table.rawValue, language].contains(format?.rawValue) else {
            throw CommandFailure(
                "there is no such policy for the operators of \(url)",
                remedy: "name a bucket with --state and leave out --format, or choose the machines' role with --role"
            )
        }
        context.console.output(
            format == .table ? Table(["NEEDS", "FOR"], rows: access.rows, isSorted: false).text : access.text
        )
    }
}
