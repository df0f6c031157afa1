// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import Keys
import StateStore
import Synchronization

struct DeleteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete a cluster, instance groups, a machine, a secret, or the resources in a file.",
        subcommands: [
            DeleteClusterCommand.self, DeleteInstanceGroupCommand.self, DeleteInstanceCommand.self,
            DeleteSecretCommand.self, DeleteSSHPublicKeyCommand.self, DeleteFileCommand.self,
        ],
        defaultSubcommand: DeleteFileCommand.self
    )
}

struct DeleteClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Delete a cluster; without --yes, only show what would be deleted."
    )

    @OptionGroup var target: ClusterArguments
    @Flag(help: "Delete the cloud resources of a cluster that is not in the state store.")
    var external = false
    @Option(help: "The region of a cluster in a public cloud.")
    var region: String?

    @Option(help: "With --region: the project, in a cloud that has them.")
    var project: String?
    @Option(help: "With --external: the cloud of a cluster that no region tells, such as openstack.") var cloud: String?
    @Flag(help: "Delete a cluster whose keyring is lost; implied by --external.")
    var withoutKeyring = false
    @Flag(
        help: "Delete the cluster only from the state store, with its keys and backups, and leave its cloud resources."
    )
    var unregister = false
    @OptionGroup var retries: RetryOptions
    @Flag(name: [.short, .long], help: "Delete the cluster.")
    var yes = false

    /// A deletion without the keyring takes no lease either.
    private var needsKeyring: Bool { !external && !withoutKeyring }

    func validate() throws {
        if unregister, external { throw ValidationError("--unregister and --external exclude each other") }
        if cloud != nil, !external { throw ValidationError("--cloud requires --external") }
        if project != nil, region == nil { throw ValidationError("--project requires --region") }
    }

    func run(in context: CommandContext) async throws {
        let name = try target.name(in: context)
        let repository = try target.repository(in: context)
        let lease = try ClusterLease(of: name, in: repository, context.world, note: context.console.note)
        if yes, needsKeyring, try await lease.removeIfLeftByDeletion() {
            context.console.line("Only the lease of the deletion of \(name) was left.")
            return try await tidyUp(after: name, in: repository, context)
        }
        try await refuse(name, in: repository)
        guard yes, needsKeyring else { return try await delete(name, in: repository, context) }
        try await lease.hold(toDelete: true) {
            // The job that this one has waited for may have changed any of that.
            try await refuse(name, in: repository)
            try await delete(name, in: repository, context)
        }
    }

    private func refuse(_ name: String, in repository: ClusterRepository) async throws {
        let isEmpty = try await repository.store.contents(of: ClusterLayout(clusterName: name)).isEmpty
        try await repository.refuseFolderOfKops(name)
        if isEmpty, !external { _ = try await repository.existing(name) }
        try await DeletionLoss(of: name, in: repository).refuseProtected()
        if needsKeyring { try await repository.requireKeyringToDelete(name) }
        if !external { try await repository.refuseDeletionDuringTakeover(of: name) }
    }

    /// Empties the store last, since only the store says what else there is to delete.
    private func delete(_ name: String, in repository: ClusterRepository, _ context: CommandContext) async throws {
        let keys = try await repository.store.contents(of: ClusterLayout(clusterName: name))
        let loss = DeletionLoss(of: name, in: repository)
        var clouds: [any Cloud] = []
        if unregister {
            context.console.note(
                "warning: the machines and volumes of \(name) stay, but lose their state store; to delete them later, use --external"
            )
        } else {
            clouds = try await self.clouds(of: name, in: repository, context)
        }
        for case let cloud as any SharedAccount in clouds {
            try await AccountPin(in: repository).refuseOtherAccount(of: name) { try await cloud.account(for: name) }
        }
        let zone = unregister ? nil : try await ClusterZone(of: name, in: repository, context.world)
        // Before the specs go, which name the second stores.
        let copies = keys.isEmpty ? DeletionLoss.Copies() : try await loss.copies(in: context.world)
        guard yes else {
            let backups = try await loss.backups(now: context.world.now) + copies.lines
            return try await preview(name, clouds, zone, backups, objects: keys.count, context)
        }
        var remains: [String] = []
        let deleted = Atomic(0)
        for cloud in clouds {
            let console = context.console
            @Sendable func report(_ change: PlanEntry) {
                deleted.add(1, ordering: .relaxed)
                console.line("\(change.kind):\(change.name)\tok")
            }
            try await retries.run(in: context) {
                if let account = cloud as? any SharedAccount {
                    remains += try await account.deleteOwn(of: name, progress: report)
                } else {
                    try await cloud.delete(name, progress: report)
                }
            }
        }
        // After the machines, which would write the records again.
        try await clear(zone, of: name, context)
        for line in remains + copies.found { context.console.line("Not deleted: \(line)") }
        for line in copies.doubts { context.console.line(line) }
        if let region, external, deleted.load(ordering: .relaxed) == 0 {
            context.console.note(
                "warning: \(region) has no resource of \(name); check the name, the region and the account"
            )
        }
        let hosts = try await repository.hosts(of: name)
        let lease = try ClusterLayout(clusterName: name).lease()
        let keyring = try await repository.forget(name, withoutKeyring: !needsKeyring) { needsKeyring && $0 == lease }
        if let keyring { context.console.line(keyring) }
        try await tidyUp(after: name, in: repository, context)
        context.console.line("Deleted cluster: \"\(name)\"")
        for host in hosts { context.console.line(host.resetAdvice) }
        if let advice = TokenAdvice.revoking(of: name, store: repository.store.url),
            try await ServerRecord(in: repository.store) == nil
        {
            context.console.line(advice)
        }
    }

    /// Without the keyring, the key of a name server cannot be opened.
    private func clear(_ zone: ClusterZone?, of name: String, _ context: CommandContext) async throws {
        do { try await retries.run(in: context) { try await zone?.clear() } } catch {
            if !needsKeyring { return context.console.note("warning: \(error)") }
            throw CommandFailure(
                reasons: CommandFailure.lines(of: error),
                details: [
                    "the cloud's resources are gone; run the command again, or delete the records yourself and then"
                        + " the rest: kopslite delete cluster \(name) --unregister"
                ]
            )
        }
    }

    private func tidyUp(after name: String, in repository: ClusterRepository, _ context: CommandContext) async throws {
        if let marker = await repository.releaseIfUnused() { context.console.line("Not deleted: \(marker)") }
        CredentialCache(of: name, environment: context.world.environment)?.clear()
        try await KubectlConfiguration(environment: context.world.environment)?.remove(name, clock: context.world.clock)
    }

    /// The cloud in the cluster's spec, or every one that needs no region if the spec is gone.
    private func clouds(
        of name: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> [any Cloud] {
        let (spec, known) = (
            try await unlessDamaged { try await repository.cluster(name)?.spec }, KnownClouds.supported
        )
        func hasRegions(_ cloud: String?) -> Bool { cloud.flatMap(known.named)?.hasRegions == true }
        func hasTickets(_ cloud: String?) -> Bool { cloud.flatMap(known.named)?.facts.launching.issuesTickets == true }
        if let region, let spec, known.named(spec.cloudProvider)?.region(of: spec) != region {
            throw CommandFailure(
                "the cluster \(name) in this state store is not in \(region)",
                remedy: "to delete another cluster of that name, pass its own store with --state"
            )
        }
        if let declared = spec?.cloudProvider {
            // Whatever has its name in the cloud then belongs to a cluster in another store.
            if hasRegions(declared) || hasTickets(declared), !external, try await repository.wasNeverUpdated(name) {
                return []
            }
            return [try context.world.cloud(named: declared, for: repository)]
        }
        let former = try await CurrentConfiguration(of: name, in: repository)?.nodes.values.first?.cloud
        if let cloud = cloud ?? former, hasTickets(cloud) {
            return [try context.world.cloud(named: cloud, for: repository)]
        }
        if let cloud, known.named(cloud) == nil {
            throw CommandFailure(
                "--cloud: \(known.refusal(of: cloud).message)",
                remedy: known.refusal(of: cloud).remedy
            )
        }
        if let region {
            guard let cloud = known.withRegion(region) else {
                let examples = known.all.flatMap { $0.regions(of: $0.defaults.zones) }.joined(separator: " or ")
                throw CommandFailure(
                    "--region: no cloud has the region \(region)",
                    remedy: "use one such as \(examples)"
                )
            }
            let place = CloudPlace(
                region: region,
                settings: CloudSettings(["project": project.map(JSONValue.string) ?? .null])
            )
            return [try context.world.cloud(named: cloud.name, at: place, for: repository)]
        }
        // Forgetting the cluster would leave its machines running, and costing money.
        let hasAccount = try await repository.store.read(ClusterLayout(clusterName: name).account()) != nil
        if hasRegions(former ?? cloud) || hasAccount && !external {
            throw CommandFailure(
                "the spec of \(name), which names its region, is lost",
                remedy: "add --external --region REGION"
            )
        }
        return try known.all.filter { !$0.hasRegions && !hasTickets($0.name) }.map {
            try context.world.cloud(named: $0.name, for: repository)
        }
    }

    private func preview(
        _ name: String,
        _ clouds: [any Cloud],
        _ zone: ClusterZone?,
        _ backups: [String],
        objects: Int,
        _ context: CommandContext
    ) async throws {
        var rows: [[String]] = []
        var remains: [String] = []
        for cloud in clouds {
            let inventory = try await cloud.inventory(toDelete: name)
            rows += inventory.machines.map { ["machine", $0.name, $0.address] }
            rows +=
                inventory.volumes.map { ["volume", $0, $0] } + inventory.networks.map { ["network", $0, $0] }
                + inventory.others
            remains += inventory.remains
            if let location = inventory.location { context.console.line("\(location)\n") }
        }
        rows += (await forHint { try await zone?.addresses() } ?? [:]).sorted { $0.key < $1.key }.map {
            ["dns-record", $0, $1.joined(separator: ",")]
        }
        if !rows.isEmpty { context.console.output(Table(["TYPE", "NAME", "ID"], rows: rows).text + "\n") }
        for line in remains { context.console.line("Will not be deleted: \(line)") }
        context.console.line("\(objects) object\(objects == 1 ? "" : "s") of the cluster \(name) in the state store")
        for line in backups { context.console.line(line) }
        context.console.line()
        context.console.line("Must specify --yes to delete cluster")
    }
}
