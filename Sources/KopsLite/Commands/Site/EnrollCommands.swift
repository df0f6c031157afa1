// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Site

struct HostOptions: ParsableArguments {
    @OptionGroup var target: ClusterArguments
    @Option(help: "The instance group to join; defaults to an enrolled machine's own, or to the only group of workers.")
    var instanceGroup: String?
    @Option(help: "The machine's IPv4 address in the cluster's network.")
    var host: String
    @Option(help: "The name of its node; defaults to its host name over ssh, otherwise to GROUP-1, GROUP-2 and so on.")
    var machine: String?
    @Option(help: "main=PATH or events=PATH: a blank disk or a directory for etcd; defaults to /var/lib/etcd-NAME.")
    var etcdVolume: [String] = []
    @Option(help: "A file with the machine's credentials for the state store: like ~/.aws/credentials, or a token.")
    var credentials: String?

    func enrollment(
        of login: SSHLogin,
        named name: String? = nil,
        in context: CommandContext
    ) async throws -> Enrollment {
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.nameOption.resolve(target.clusterName ?? name, in: context)
        )
        var enrollment = try Enrollment(
            of: login,
            named: machine,
            into: group(in: cluster),
            of: cluster,
            in: repository,
            context.world
        )
        enrollment.note = { [console = context.console] in console.note($0) }
        enrollment.credentials = try credentials.map(context.readFile)
        enrollment.etcdVolumes = try Self.volumes(in: etcdVolume)
        return enrollment
    }

    private func group(in cluster: ResolvedCluster) throws -> String {
        let known = cluster.hosts.first { $0.name == machine } ?? cluster.hosts.first { $0.login.address == host }
        if let group = instanceGroup ?? known?.group { return group }
        let workers = cluster.groups.filter { $0.spec.role.role == .node }.map(\.metadata.name)
        // A cloud that launches its machines refuses the enrollment, whatever the group.
        if workers.count == 1 || cluster.launching.providesMachines { return workers.first ?? "" }
        guard workers.isEmpty else {
            throw CommandFailure(
                "\(cluster.name) has several groups of workers: \(workers.joined(separator: ", "))",
                remedy: "choose one with --instance-group"
            )
        }
        throw CommandFailure(
            "\(cluster.name) has no group of workers",
            remedy: "name another group with --instance-group, or add one: kopslite create instancegroup nodes --name"
                + " \(cluster.name)"
        )
    }

    /// The values of `--etcd-volume`, by etcd cluster.
    static func volumes(in values: [String]) throws -> [String: String] {
        var volumes: [String: String] = [:]
        for text in values {
            let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2, volumes.updateValue(parts[1], forKey: parts[0]) == nil else {
                throw CommandFailure(
                    "--etcd-volume: cannot use \"\(text)\"",
                    remedy: "pass main=PATH or events=PATH, each once"
                )
            }
        }
        return volumes
    }
}

struct JoinDocumentOptions: ParsableArguments {
    @OptionGroup var host: HostOptions
    @Option(help: "How long the join document is valid, at most 12h; defaults to 1h.")
    var validity: DurationArgument?

    func validate() throws {
        if let validity, !(.seconds(1) ... .seconds(12 * 3600)).contains(validity.duration) {
            throw ValidationError("--validity must be between 1s and 12h")
        }
    }

    func enrollment(in context: CommandContext) async throws -> Enrollment {
        var enrollment = try await host.enrollment(of: SSHLogin(address: host.host), in: context)
        if let validity { enrollment.validity = validity.duration }
        return enrollment
    }
}

struct ExportJoinCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "join",
        abstract: "Add a machine to a bare-metal cluster, and print its join document.",
        discussion: "Keep the document secret, and pass it to nodeup join on the machine. It works once."
    )

    @OptionGroup var options: JoinDocumentOptions

    func run(in context: CommandContext) async throws {
        let enrollment = try await options.enrollment(in: context)
        context.console.output(String(decoding: try await enrollment.document(), as: UTF8.self))
    }
}

struct ToolboxEnroll: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "enroll",
        abstract: "Add a machine to a bare-metal cluster over ssh, or give a worker its new address.",
        discussion:
            "Uses your ssh configuration, or the file $KOPSLITE_SSH_CONFIG. Copies nodeup to a machine that lacks it."
    )

    @OptionGroup var options: HostOptions
    @Option(help: "The cluster's name, as in kops.")
    var cluster: String?
    @Option(help: "root, or a user who may run sudo without a password.")
    var sshUser: String?
    @Option(help: "The port of the machine's ssh server.")
    var sshPort: UInt16?
    @Option(help: "The code of a preflight finding to ignore; may be repeated.")
    var ignore: [String] = []
    @Flag(
        help: "For the new address of the worker in --machine: print a line to run there as root, instead of using ssh."
    )
    var script = false

    func validate() throws {
        if cluster != nil, options.target.clusterName != nil { throw ValidationError("name the cluster only once") }
    }

    func run(in context: CommandContext) async throws {
        let login = SSHLogin(address: options.host, user: sshUser, port: sshPort)
        let enrollment = try await options.enrollment(of: login, named: cluster, in: context)
        if script { return context.console.line(try await enrollment.lineForNewAddress()) }
        try await enrollment.join(ignoring: ignore, progress: context.console.line)
    }
}
