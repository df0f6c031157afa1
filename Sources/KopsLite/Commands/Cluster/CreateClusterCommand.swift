// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Specs
import StateStore
import Update

struct CreateClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Create a cluster's spec, and with --yes the cluster itself.",
        discussion: ProviderOptions.help
    )

    @Argument(help: "The cluster's DNS name, such as demo.example.com.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var sharing: SharingOption
    @Option(
        help:
            """
            One of \(ProviderList.supported.all.map(\.name).joined(separator: ", ")); defaults to the zones' cloud, or else to containers on this host.
            """
    )
    var cloud: String?
    @Option(help: "Zones for the machines, comma-separated; defaults to all zones of the cloud.")
    var zones: [String] = []
    @Option(help: "The number of worker machines; defaults to 2.")
    var nodeCount: Int?
    @Option(
        name: [.customLong("control-plane-count"), .customLong("master-count")],
        help: "The number of control-plane machines, each with an etcd member: 1, 3 or 5; defaults to 1."
    )
    var controlPlaneCount: Int?
    @OptionGroup var software: SoftwareOptions
    @Option(
        name: .customLong("network-cidr"),
        help: "The network of the machines; required on bare metal and vSphere, otherwise the first free one."
    )
    var networkCIDR: String?
    @Option(
        help:
            "On bare metal and vSphere: an unused address in that network, which several control planes share for clients outside."
    )
    var apiAddress: String?
    @Option(
        help: """
            The machines' image. On the local cloud: trixie (Debian 13, the default), bookworm, or the absolute path \
            of a root file system. In a public cloud: as its guide says.
            """
    )
    var image: String?
    @OptionGroup var cloudOptions: CloudOptions
    @OptionGroup var topology: TopologyOptions
    @OptionGroup var machines: MachineOptions
    @OptionGroup var fields: FieldOptions
    @OptionGroup var specOptions: SpecOptions
    @OptionGroup var scope: UpdateTargetOptions
    @Flag(help: "Print the spec without writing anything; requires -o yaml or -o json.")
    var dryRun = false
    @Option(name: [.short, .long], help: "The format of --dry-run: yaml or json.")
    var output: OutputFormat?
    @Flag(name: [.short, .long], help: "Build the cluster right away.")
    var yes = false

    /// As in kops, a template is written without --yes, since it creates nothing yet.
    private var isBuilding: Bool { yes || scope.cloudTarget != nil }

    func run(in context: CommandContext) async throws {
        let name = try nameOption.resolve(clusterName, in: context)
        if dryRun, output == nil || output == .table {
            throw CommandFailure("--dry-run requires an output format", remedy: "pass -o yaml or -o json")
        }
        if output != nil, !dryRun { context.console.note("warning: -o has no effect without --dry-run") }
        var draft = try draft(name: name, mirror: context.world.environment["KOPSLITE_RELEASES"])
        let repository = try state.repository(in: context)
        // The subnets follow from the network, so a change of that has to come first.
        let edits = try fields.edits().filter { $0.sets("networkCIDR") || $0.sets("networkID") }
        if !edits.isEmpty, case .cluster(let edited) = try FieldEdit.apply(edits, to: .cluster(draft.cluster)) {
            if edits.contains(where: { $0.sets("networkCIDR") }) { draft.chosenNetwork = edited.spec.networkCIDR }
            if context.dialect == .kops { draft.topology.networkID = edited.spec.networkID }
        }
        try await topology.findNetwork(for: &draft, in: repository, context)
        await topology.findZone(for: &draft, in: repository, context)
        var preset = try specOptions.edits(of: name)
        if context.dialect == .kops {
            let defaults = KopsDefaults(command: self, flags: FeatureFlags(in: context))
            defaults.apply(to: &draft)
            preset += try defaults.assignments(for: draft).map(FieldEdit.init(setting:))
        }
        scope.warn(on: context.console)
        for line in try specOptions.warnings(for: draft.groups) { context.console.note("warning: \(line)") }
        if topology.asksForClassicBalancer {
            context.console.note("warning: --api-loadbalancer-class: the cluster gets a Network load balancer instead")
        }

        let resolved = try specs(of: draft, with: preset, in: repository).resolved
        if let problem = draft.cloud.conflict(of: resolved.cluster, withStore: repository.store.url) {
            guard dryRun || !isBuilding || scope.leavesMachines else { throw CommandFailure(problem.description) }
            context.console.note("warning: \(problem)")
        }
        // A cloud without the target refuses it here, before anything is written.
        if scope.cloudTarget != nil { _ = try UpdatePlanner(request(for: resolved, in: repository), in: context.world) }
        let credentials = try machines.credentials(of: draft.cluster, in: context)
        if !dryRun { try context.checkStore(of: repository, for: draft.cloud, isBuilding: isBuilding) }
        if !dryRun, isBuilding { try await AddonResolver.requireHelm(forNew: resolved, in: context.world) }
        if !dryRun { try state.createDirectory(in: context) }
        if draft.chosenNetwork == nil {
            draft.takenNetworks =
                try await DeclaredNetworks(in: repository).networks(besides: name)
                + context.world.networksOfAccount(in: draft.cloud, for: repository)
        }
        var objects = try specs(of: draft, with: preset, in: repository).objects + credentials
        if context.dialect == .kops { objects = try objects.map(KopsShapes.newGroup) }
        if dryRun {
            return try ObjectPrinter(in: context, hasBrackets: false).documents(objects, format: output ?? .yaml)
        }
        let stated = Declaration(clusterName: name, objects: objects)
        let declaration = try await context.dialect.completing(stated, in: repository, context.world)
        // kops' defaults can switch on what the spec then excludes.
        if let cluster = declaration.cluster, cluster.hasKopsDefaults {
            let (store, clouds) = (repository.store.url, repository.providers.rules)
            _ = try ResolvedCluster(cluster, groups: declaration.groups, store: store, clouds: clouds)
        }
        try await context.beginKeyring(for: declaration, in: repository, isShared: sharing.shareKeyring)
        _ = try await declaration.create(in: repository.store, now: context.world.now)
        context.console.line("Cluster configuration has been created.")
        guard isBuilding else {
            for line in UnsupportedImage.warnings(for: resolved) { context.console.note("warning: \(line)") }
            for problem in resolved.bastionWarnings + resolved.balancerWarnings {
                context.console.note("warning: \(problem)")
            }
            for line in resolved.schedulingOffer { context.console.note("warning: \(line)") }
            return suggest(name, context.console)
        }
        context.console.line()
        let plan = try await context.planning(for: name, in: repository) { lease in
            let declared = request(for: try await repository.resolved(name), in: repository)
            let found = try await context.withFoundSettings(declared, asksForDNS: topology.dns != nil)
            return try await context.update(found, under: lease)
        }
        guard context.dialect == .kops, !scope.leavesMachines else { return }
        var export = try KubeconfigOptions.parse(["--admin"]).export(in: context)
        export.precedesResources = scope.cloudTarget != nil
        try await export.runIfPossible(for: plan.request.cluster, in: repository, context)
    }

    private func request(for cluster: ResolvedCluster, in repository: ClusterRepository) -> UpdateRequest {
        UpdateRequest(repository: repository, cluster: cluster).with {
            ($0.leavesMachines, $0.cloudTarget) = (scope.leavesMachines, scope.cloudTarget)
        }
    }

    /// The specs after --set and --unset, if they are valid.
    private func specs(
        of draft: ClusterDraft,
        with preset: [FieldEdit],
        in repository: ClusterRepository
    ) throws -> (objects: [APIObject], resolved: ResolvedCluster) {
        let edits = try preset + fields.edits()
        var cluster = draft.cluster
        if !edits.isEmpty { cluster = try Cluster(document: FieldEdit.apply(edits, to: .cluster(cluster)).document) }
        cluster = DefaultRange.adding(to: cluster, in: draft.cloud)
        // The current releases may not be in another repository, or not go with another Kubernetes.
        if !draft.currentReleases.isEmpty,
            cluster.spec.assets != draft.cluster.spec.assets
                || cluster.spec.kubernetesVersion != draft.kubernetesVersion
        {
            var plain = draft
            plain.currentReleases = []
            return try specs(of: plain, with: preset, in: repository)
        }
        let groups = try draft.groups.map(specOptions.edited)
        let resolved = try ResolvedCluster(
            cluster,
            groups: groups,
            store: repository.store.url,
            clouds: repository.providers.rules
        )
        return ([.cluster(cluster)] + groups.map(APIObject.instanceGroup), resolved)
    }

    private func draft(name: String, mirror: String?) throws -> ClusterDraft {
        let (clouds, firstZone) = (KnownClouds.supported, zones.items.first?.lowercased() ?? "")
        // A zone that is nearly right gets the advice of its own cloud.
        let near = clouds.withRegion(firstZone) ?? clouds.withRegion(String(firstZone.dropLast()))
        let cloud = cloud ?? (clouds.all.first { $0.region(ofZone: firstZone) != nil } ?? near ?? clouds.standard).name
        guard let catalog = clouds.named(cloud) else {
            let refusal = clouds.refusal(of: cloud)
            throw CommandFailure("--cloud: \(refusal.message)", remedy: refusal.remedy)
        }
        var draft = ClusterDraft(name: name, cloud: catalog)
        draft.zones = try zones(of: catalog)
        draft.nodeCount = try checkedNodeCount()
        draft.controlPlaneCount = try checkedControlPlaneCount()
        try software.apply(to: &draft, mirror: mirror)
        try machines.apply(to: &draft.machines)
        draft.chosenNetwork = try chosenNetwork()
        draft.add(networks: Array([networkCIDR ?? ""].items.dropFirst()))
        draft.apiAddress = apiAddress
        draft.image = image
        try topology.apply(to: &draft)
        try cloudOptions.apply(to: &draft)
        return draft
    }

    private func zones(of catalog: any CloudRules) throws -> [String] {
        if zones.isEmpty, catalog.hasRegions {
            throw CommandFailure(
                "--cloud \(catalog.name) requires --zones",
                remedy: "name one, such as \(catalog.defaults.suggestedZone)"
            )
        }
        guard let zones = zones.commaSeparated else { return catalog.defaults.zones }
        let names = zones.split(separator: ",", omittingEmptySubsequences: false).map { String($0.drop { $0 == " " }) }
        for (number, zone) in names.enumerated() {
            guard catalog.hasZone(zone) else {
                throw CommandFailure(
                    catalog.unknownZone(
                        zone,
                        at: SpecPath("--zones")
                    ).description
                )
            }
            guard !names[..<number].contains(zone) else { throw CommandFailure("--zones: \(zone) is listed twice") }
        }
        let regions = catalog.regions(of: names + (topology.chosenZones ?? []))
        guard regions.count < 2 || !catalog.has(.regionalSubnets) else {
            throw CommandFailure(
                "--zones: a cluster cannot span \(regions.joined(separator: " and "))",
                remedy: "use the zones of one region"
            )
        }
        return names
    }

    private func chosenNetwork() throws -> IPv4CIDR? {
        guard let networkCIDR else { return nil }

        let text = [networkCIDR].items.first ?? ""
        guard let network = IPv4CIDR(text) else {
            if let around = IPv4CIDR(loose: text) {
                throw CommandFailure(
                    "--network-cidr: \(text) is not a CIDR, since it has bits of a host",
                    remedy: "write \(around)"
                )
            }
            throw CommandFailure(
                "--network-cidr: \"\(networkCIDR)\" is not a CIDR",
                remedy: "use one such as 10.64.0.0/24"
            )
        }
        return network
    }

    private func checkedNodeCount() throws -> Int {
        let nodeCount = nodeCount ?? 2
        guard (0...1000).contains(nodeCount) else {
            throw CommandFailure("--node-count must be between 0 and 1000, not \(nodeCount)")
        }
        return nodeCount
    }

    private func checkedControlPlaneCount() throws -> Int {
        let controlPlaneCount = controlPlaneCount ?? topology.chosenZones?.count ?? 1
        guard EtcdQuorum.sizes.contains(controlPlaneCount) else {
            throw CommandFailure(
                "--control-plane-count: an etcd cluster cannot have \(controlPlaneCount) members",
                remedy: EtcdQuorum.remedy
            )
        }
        return controlPlaneCount
    }

    private func suggest(_ name: String, _ console: Console) {
        console.line()
        console.line("Suggestions:")
        console.line(" * list clusters with: kopslite get clusters")
        console.line(" * view this cluster with: kopslite get all \(name) -o yaml")
        console.line(" * edit this cluster with: kopslite edit cluster \(name)")
        console.line()
        let keyring = state.keyring.map { " --keyring \($0)" } ?? ""
        console.line("Finally configure your cluster with: kopslite update cluster \(name)\(keyring) --yes")
    }
}
