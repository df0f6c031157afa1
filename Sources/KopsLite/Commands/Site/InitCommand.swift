// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterOperations
import ClusterState
import Core
import Foundation
import StateStore

struct InitCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Make this machine a whole cluster, with the state store on its own disk.",
        discussion: """
            It needs root, and the packages nodeup and protokube. The store is \(LocalStore.directory), where root's \
            later commands find it. If it was interrupted, run it again.
            """
    )

    @Argument(help: "The cluster's DNS name; defaults to MACHINE.kopslite.local.")
    var clusterName: String?
    @Option(help: "The machine's fixed IPv4 address; defaults to that of its default route.")
    var address: String?
    @Option(help: "The name of its node; defaults to its host name.")
    var machine: String?
    @Option(help: "main=PATH or events=PATH: a blank disk or a directory for etcd; defaults to /var/lib/etcd-NAME.")
    var etcdVolume: [String] = []
    @Option(help: "The code of a preflight finding to ignore; may be repeated.")
    var ignore: [String] = []
    @Option(help: "How long to wait for the cluster to become ready once the machine is set up; defaults to 10m.")
    var wait: DurationArgument?
    @Flag(help: "Also serve claims, LoadBalancers and Ingresses; the API then has the port 6443.")
    var withAddons = false
    @Option(help: "Recover the machine from a file of etcd export, or from the URL that was its backupStore.")
    var from: String?
    @Option(help: "With --from: the cluster's keyring or its recovery keyring, of which this machine keeps a copy.")
    var keyring: String?
    @Flag(help: "With --from: go on although changes are undone, or the source has a distrusted key.")
    var acceptDifferences = false
    @OptionGroup var software: SoftwareOptions
    @OptionGroup var fields: FieldOptions
    @OptionGroup var digests: DigestOption

    /// The fields that `--with-addons` stands for.
    private static let addonFields = [
        "localPathProvisioner.enabled=true", "nodeLoadBalancer.enabled=true", "traefik.enabled=true",
        "kubeAPIServer.securePort=6443",
    ]

    func validate() throws {
        if from == nil, keyring != nil || acceptDifferences {
            throw ValidationError("--keyring and --accept-differences require --from")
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
        let host = try await LocalHost(in: context.world)
        let state = try StateOption.parse(["--state", OwnCluster.store(in: context) ?? LocalStore.url])
        let repository = try state.repository(in: context)
        let name: String
        let recovery = InitRecovery(command: self, host: host, state: state, context: context)
        let pending = try await recovery.interrupted()
        if let joined = OwnCluster.name(in: context) {
            if from != nil, pending == nil { throw InitRecovery.occupied(by: joined) }
            name = joined
            try accept(existing: name, context.console)
            try await host.startNodeup()
        } else if let pending {
            name = pending.cluster
            context.console.line("Going on with the recovery of \(name).")
            try await recovery.finish(pending)
        } else if let from {
            name = try await recovery.run(from: from)
        } else {
            name = try await setUp(host, with: state, in: repository, context)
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
            try report.print(for: cluster, format: .table, to: context.console)
            throw CommandFailure("\(name) is not ready", remedy: "run this command again to go on waiting", exitCode: 2)
        }
        for warning in report.warnings {
            context.console.note("warning: \(warning.kind) \(warning.name): \(warning.message)")
        }
        context.console.line("Your cluster \(name) is ready, and nothing is left to do. As root:")
        context.console.line(" * use it: kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes")
        context.console.line(" * try real traffic: kopslite validate cluster \(name) --deep")
        context.console.line(" * add a worker: kopslite toolbox enroll \(name) --instance-group nodes --host ADDRESS")
        guard !cluster.cluster.spec.hasNodeBalancer else { return }
        let settings = Self.addonFields.dropLast().map { "spec.\($0)" }.joined(separator: " ")
        context.console.note(
            "Claims, LoadBalancers and Ingresses stay pending without init --with-addons. To add them now: kopslite set"
                + " cluster \(name) \(settings), and then kopslite update cluster \(name) --yes"
        )
    }

    /// Declares, publishes and joins, as far as that has not happened; returns the cluster's name.
    private func setUp(
        _ host: LocalHost,
        with state: StateOption,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> String {
        let (own, network) = try await host.address(chosen: address)
        let hostName = try await host.name()
        let node = machine ?? hostName
        guard DNSName.isLabel(node) else {
            throw CommandFailure("\"\(node)\" cannot be the name of a node", remedy: "choose one with --machine")
        }
        let isMissing =
            try state.open(in: context) is FileStore && !FileManager.default.fileExists(atPath: LocalStore.directory)
        let existing: String? = isMissing ? nil : try await repository.names().first
        let name = existing ?? clusterName ?? "\(node).kopslite.local"
        if existing != nil {
            try await host.preflight(ignoring: ignore, apiPort: repository.existing(name).spec.apiPort)
            try accept(existing: name, context.console)
        } else {
            let declaration = try declaration(of: name, in: network, context)
            // Whatever would stop a later step stops this one, before anything is written.
            try await host.preflight(
                ignoring: ignore,
                apiPort: declaration.cluster?.spec.apiPort ?? ClusterSpec.standardAPIPort
            )
            if withAddons { try await refuseWebServer(context) }
            let rehearsal = ClusterRepository(store: MemoryStore(url: LocalStore.url), providers: .supported)
            _ = try await declaration.create(in: rehearsal.store, now: context.world.now)
            try await enrollment(of: node, at: own, into: name, in: rehearsal, context).requirePlace()
            try await rehearseUpdate(of: name, in: rehearsal, context)

            try state.createDirectory(in: context)
            try await context.beginKeyring(for: declaration, in: repository)
            _ = try await declaration.create(in: repository.store, now: context.world.now)
        }
        if try state.open(in: context) is FileStore { try LocalStore.closeToOtherUsers() }
        context.console.line("Making \(node), at \(own), the cluster \(name).")
        var request = try await request(for: name, in: repository)
        try await context.declareFoundSettings(in: &request)
        try await context.withoutOutput.update(request, isConfirmed: true)
        try await enrollment(of: node, at: own, into: name, in: repository, context).join(ignoring: ignore) {
            context.console.line($0)
        }
        return name
    }

    private func refuseWebServer(_ context: CommandContext) async throws {
        for port in [80, 443]
        where try await RootShell(in: context.world).listens(on: port) && !ignore.contains("ports-in-use") {
            throw CommandFailure(
                "another program uses the TCP port \(port), which the Ingress needs",
                remedy: "stop what ss -tlnp shows for it, or leave out --with-addons"
            )
        }
    }

    /// Goes on with the cluster of an earlier run, unless another one is asked for.
    private func accept(existing name: String, _ console: Console) throws {
        if let clusterName, clusterName != name {
            throw CommandFailure(
                "this machine already has the cluster \(name), in \(LocalStore.url)",
                remedy: "leave out the name to go on with it; to start over, run kopslite reset"
            )
        }
        console.note(
            "\(name) exists, so no option changes its spec; to change that: kopslite edit cluster \(name) --state \(LocalStore.url)"
        )
    }

    private func declaration(of name: String, in network: IPv4CIDR, _ context: CommandContext) throws -> Declaration {
        guard let cloud = KnownClouds.supported.all.first(where: { $0.facts.launching == .byEnrollment }) else {
            throw CommandFailure("this program supports no cloud whose machines are enrolled")
        }
        var draft = ClusterDraft(name: name, cloud: cloud)
        draft.nodeCount = 0
        draft.chosenNetwork = network
        try software.apply(to: &draft, mirror: context.world.environment["KOPSLITE_RELEASES"])
        let own = ["allowSchedulingOnControlPlanes=true"] + (withAddons ? Self.addonFields : [])
        let edits = try own.map { try FieldEdit(setting: "spec.\($0)") } + fields.edits()
        func edited(_ draft: ClusterDraft) throws -> Cluster {
            try Cluster(document: FieldEdit.apply(edits, to: .cluster(draft.cluster)).document)
        }
        let spec = try edited(draft).spec
        // The subnets follow from the network.
        draft.chosenNetwork = spec.networkCIDR ?? network
        // The current releases may not be in another repository, or not go with another Kubernetes.
        if spec.assets != draft.cluster.spec.assets || spec.kubernetesVersion != draft.kubernetesVersion {
            draft.currentReleases = []
        }
        let cluster = try edited(draft)
        _ = try ResolvedCluster(cluster, groups: draft.groups, store: LocalStore.url, clouds: KnownClouds.supported)
        return Declaration(
            clusterName: name,
            objects: [APIObject.cluster(cluster)] + draft.groups.map(APIObject.instanceGroup)
        )
    }

    private func rehearseUpdate(
        of name: String,
        in rehearsal: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        do {
            var request = try await request(for: name, in: rehearsal)
            _ = try await request.declareFoundSettings(in: context.world)
            _ = try await ClusterUpdate(request, in: context.world).plan()
        } catch let failure as CommandFailure where !failure.details.isEmpty {
            let last = "nothing was written, so give such options to this command instead"
            throw CommandFailure(reasons: failure.reasons, details: failure.details + [last])
        }
    }

    private func request(for name: String, in repository: ClusterRepository) async throws -> UpdateRequest {
        var request = UpdateRequest(repository: repository, cluster: try await repository.resolved(name))
        digests.apply(to: &request)
        return request
    }

    func enrollment(
        of node: String,
        at address: String,
        into name: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> Enrollment {
        let cluster = try await repository.resolved(name)
        let group = cluster.groups.first { $0.spec.role.role == .controlPlane }?.metadata.name ?? ""
        var enrollment = try Enrollment(
            of: SSHLogin(address: address),
            into: group,
            of: cluster,
            in: repository,
            context.world
        )
        enrollment.machine = node
        enrollment.etcdVolumes = try HostOptions.volumes(in: etcdVolume)
        return enrollment
    }
}
