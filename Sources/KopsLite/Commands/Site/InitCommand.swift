// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Site
import StateStore
import Update
import Validation

struct InitCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Make this machine a whole cluster, with the state store on its own disk.",
        discussion: """
            It needs root, and the packages nodeup and protokube. The store is \(LocalStore.directory), where root's \
            later commands find it. If it was interrupted, run it again. If the machine's address has changed, \
            pass the new one in --address: that shows the steps, and with --yes takes them.
            """
    )

    @Argument(help: "The cluster's DNS name; defaults to MACHINE.kopslite.local.")
    var clusterName: String?
    @Option(
        help:
            "The machine's fixed IPv4 address; defaults to that of its default route. On a cluster's only control plane, its new one."
    )
    var address: String?
    @Option(help: "The name of its node; defaults to its host name.")
    var machine: String?
    @Option(help: "main=PATH or events=PATH: a blank disk or a directory for etcd; defaults to /var/lib/etcd-NAME.")
    var etcdVolume: [String] = []
    @Option(help: "The code of a preflight finding to ignore; may be repeated.")
    var ignore: [String] = []
    @Option(help: "How long to wait for the cluster to become ready once the machine is set up; defaults to 10m.")
    var wait: DurationArgument?
    @Flag(help: "Also serve claims, LoadBalancers, Ingresses and metrics; the API then has the port 6443.")
    var withAddons = false
    @Option(help: "Recover the machine from a file of etcd export, or from the URL that was its backupStore.")
    var from: String?
    @Option(help: "With --from: the cluster's keyring or its recovery keyring, of which this machine keeps a copy.")
    var keyring: String?
    @Option(help: "With a backupStore in --from: the backup; defaults to the newest one that is not damaged.")
    var backup: String?
    @Option(help: "With a backupStore in --from: the copy of the specs and keys; defaults to the newest one.")
    var specs: String?
    @Flag(help: "With --from: go on although changes are undone, or the source has a distrusted key.")
    var acceptDifferences = false
    @Flag(name: [.short, .long], help: "Move the cluster's only control plane to the new address in --address.")
    var yes = false
    @OptionGroup var software: SoftwareOptions
    @OptionGroup var fields: FieldOptions
    @OptionGroup var digests: DigestOption

    func validate() throws {
        if from == nil, keyring != nil || acceptDifferences {
            throw ValidationError("--keyring and --accept-differences require --from")
        }
        if backup != nil || specs != nil, from?.contains("://") != true {
            throw ValidationError("--backup and --specs require a second store in --from")
        }
        if from != nil, try withAddons || !fields.edits().isEmpty {
            throw ValidationError("--from recovers the spec as it was, so change that afterwards")
        }
        if let clusterName, !DNSName.isClusterName(clusterName) {
            throw ValidationError(ClusterCheck.badName(clusterName, at: SpecPath()).description)
        }
        if let machine, !DNSName.isLabel(machine) {
            throw ValidationError("--machine must consist of lower-case letters, digits and dashes")
        }
    }

    func run(in context: CommandContext) async throws {
        let readdressed = try await machineWithNewAddress(in: context)
        let store = readdressed?.store ?? context.ownCluster?.store ?? LocalStore.url
        func open(with keyring: String?) throws -> ClusterRepository {
            var state = try StateOption.parse(["--state", store])
            state.keyring = keyring
            return try state.repository(in: context)
        }
        let console = context.console
        let host = try await SiteHost(
            in: context.world,
            options: siteOptions(),
            repository: open,
            line: { console.line($0) },
            note: { console.note($0) }
        )
        let setup = SiteSetup(on: host, edits: try fields.edits()) {
            try software.apply(to: &$0, mirror: context.world.environment["KOPSLITE_RELEASES"])
        }
        let recovery = SiteRecovery(on: host, isAskedFor: from != nil, keyring: keyring)
        let repository = try open(with: nil)
        let pending = try await recovery.interrupted()
        let name: String
        if let readdressed, let address {
            name = readdressed.cluster
            guard try await change(readdressed, to: address, in: repository, context) else { return }
        } else if let joined = context.ownCluster?.name {
            if from != nil, pending == nil { throw SiteRecovery.occupied(by: joined) }
            name = joined
            try await setup.resume(name)
        } else if let pending {
            name = pending.cluster
            console.line("Going on with the recovery of \(name).")
            try await recovery.finish(pending)
        } else if let from {
            let command = CommandContext.commandLine(context.arguments)
            name = try await recovery.run(
                from: InputFile.expanded(from),
                backup: backup,
                specs: specs,
                acceptsDifferences: acceptDifferences,
                as: command
            )
        } else {
            name = try await setup.run()
        }
        if let other = context.world.environment["KOPS_STATE_STORE"], other != repository.store.url {
            context.console.note("warning: KOPS_STATE_STORE names another store; unset it to work on this cluster")
        }
        let awaitsWorkers = try await recovery.end()
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        let report = try await ValidationReport.validating(
            cluster,
            in: repository,
            world: context.world,
            wait: wait?.duration ?? .seconds(600),
            interval: .seconds(1),
            maxUnreadyNodes: awaitsWorkers ? 0 : cluster.hosts.count,
            note: context.console.note
        )
        guard report.isValid else {
            try await RevertAdvice(for: name, in: repository, context.world).checked(report).print(
                for: cluster,
                format: .table,
                to: context.console
            )
            throw CommandFailure("\(name) is not ready", remedy: "run this command again to go on waiting", exitCode: 2)
        }
        for warning in report.warnings {
            context.console.note("warning: \(warning.kind) \(warning.name): \(warning.message)")
        }
        context.console.line("Your cluster \(name) is ready. As root:")
        context.console.line(" * use it: kubectl get nodes")
        context.console.line(" * see how it is doing: kopslite status \(name)")
        context.console.line(" * try real traffic: kopslite validate cluster \(name) --deep")
        context.console.line(" * add a worker: kopslite enroll \(name) --host ADDRESS")
        guard !cluster.cluster.spec.hasNodeBalancer else { return }
        let settings = SiteOptions.addonFields.dropLast().map { "spec.\($0)" }.joined(separator: " ")
        context.console.note(
            "Claims, LoadBalancers and Ingresses stay pending without init --with-addons. To add them now: kopslite set"
                + " cluster \(name) \(settings), and then kopslite update cluster \(name) --yes"
        )
    }

    /// This machine, if it has joined a cluster and is to take the address in `--address`.
    ///
    /// - Throws: ``CommandFailure`` if it has lost its address and is given none, since the cluster would never be ready.
    private func machineWithNewAddress(in context: CommandContext) async throws -> JoinedMachine? {
        let machine = try await LocalHost(in: context.world)
        guard from == nil, let joined = try await JoinedMachine(behind: RootShell(in: context.world)) else {
            return nil
        }
        guard clusterName ?? joined.cluster == joined.cluster else { return nil }
        if let address, address != joined.address || yes { return joined }
        let again = "run kopslite init --address ADDRESS"
        guard try await machine.has(joined.address) else {
            throw CommandFailure(
                "this machine no longer has its address \(joined.address)",
                remedy: "give it that address again, or \(again)"
            )
        }
        let hosts = try await StateOption.parse(["--state", joined.store]).repository(in: context).hosts(
            of: joined.cluster
        )
        guard let listed = hosts.first(where: { $0.name == joined.name })?.login.address, listed != joined.address
        else {
            return nil
        }
        guard address == nil else { return joined }
        throw CommandFailure(
            "the change of this machine's address from \(joined.address) to \(listed) is not finished",
            remedy: "\(again) with the one that it is to have"
        )
    }

    /// Returns whether all machines know of the address, so that the cluster can become ready.
    private func change(
        _ machine: JoinedMachine,
        to address: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> Bool {
        let (console, world) = (context.console, context.world)
        let change = try await ControlPlaneAddressChange(of: machine, to: address, in: repository, world)
        guard yes else {
            change.preview.forEach(console.line)
            console.line("\nMust specify --yes to change the address")
            return false
        }
        try await change.record(progress: console.line)
        try await KubectlConfiguration(environment: world.environment)?.move(
            machine.cluster,
            from: "https://\(machine.address):\(change.apiPort)",
            to: "https://\(address):\(change.apiPort)",
            clock: world.clock
        )
        let left = try await change.apply(progress: console.line)
        console.line(
            "\(machine.name) is ready at \(address), and its pods follow. On other computers, export the kubeconfig again."
        )
        left.forEach(console.line)
        return left.isEmpty
    }

    private func siteOptions() throws -> SiteOptions {
        var options = SiteOptions()
        (options.clusterName, options.address, options.machine) = (clusterName, address, machine)
        options.etcdVolumes = try HostOptions.volumes(in: etcdVolume)
        options.ignored = ignore
        options.hasAddons = withAddons
        digests.apply(to: &options.update)
        return options
    }
}
