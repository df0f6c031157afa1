// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core
import FoundationEssentials

/// A cluster's resources on AWS as they were found, with one call for each kind.
struct AWSSnapshot: OwnedSnapshot {
    typealias Target = DirectTarget<AWSAccount, AWSAccount>

    let cloud: AWSCloud
    let account: AWSAccount
    let objects: [Target.Object]
    /// Everything of EC2 with the cluster's tags, whoever has created it.
    let tagged: [TaggedResource]
    /// The IDs of the VPCs in which the cluster has something; one, unless something is amiss.
    let networkIDs: Set<String>
    let inventory: CloudInventory

    init(of account: AWSAccount, in cloud: AWSCloud) async throws {
        let found = try await AWSListings.all(in: account, of: cloud)
        let pools = found.scaling.groups.filter(\.mayHaveWarmed).map(\.name)
        let warmed = try await account.client.warmedInstances(of: pools)
        var inventory = CloudInventory(
            machines: found.instances.filter { !warmed.contains($0.id) }.map { CloudInventory.Machine($0) },
            volumes: found.volumes.map(\.name),
            networks: found.network.vpcs.map(\.id)
        )
        // A template is deleted after its autoscaling group.
        inventory.groups = found.scaling.templates.filter { $0.tags.values[AWSNames.bastionTag] == nil }
            .compactMap { $0.tags.values[AWSNames.groupTag] }
        tagged = await account.taggedResources
        self.cloud = cloud
        self.account = account
        self.inventory = inventory
        objects = found.objects
        networkIDs = found.network.ids
    }

    var ownership: Ownership {
        let found = Ownership(of: account.names.cluster, among: objects, firewall: account.names.role(.controlPlane))
        return account.adoptsFromKops && !found.isClaimed
            ? Ownership(of: account.names.cluster, resource: nil, tags: [:]) : found
    }

    func location() async throws -> CloudLocation? {
        CloudLocation(account: try await account.number(), region: account.client.region)
    }

    func plan(_ desired: DesiredCloud) async throws -> [PlanEntry] {
        let work = try await work(for: desired)
        let files = work.files
        let networks = objects.compactMap { $0 as? VPC }
        let tagging = try await subnetTagging(for: desired)
        let own = work.target.changes.map { DHCPAssociation.explained($0, among: networks) }
        let checked =
            cloud.checksAccount ? try await AccountCheck.check(own, in: account, isPreview: cloud.isPreview) : own
        let warnings = try await warnings(about: desired) + (tagging?.warnings ?? []) + work.warnings
        let changes = (checked + (tagging?.edits.map(\.entry) ?? [])).warning(of: warnings)
        return try (changes + (files?.changes() ?? [])).sorted()
    }

    func subnetTagging(for desired: DesiredCloud) async throws -> SubnetTagging? {
        guard case .byGroups(let launch) = desired.launch else { return nil }
        return try await SubnetTagging(for: launch.cluster.cluster, beside: self)
    }

    /// What an update has to do.
    struct Work {
        /// What is done by calls.
        let target: Target
        /// What is written as a template.
        let files: TemplateFiles?
        /// The groups that the calls are to bring about.
        let groups: [AutoscalingGroup]
        let additions: CloudAdditions
        let warnings: [String]
    }

    func work(for desired: DesiredCloud) async throws -> Work {
        guard case .byGroups(var declaration) = desired.launch else {
            throw Failure(.permanent, code: "cloud-mismatch", "\(desired.clusterName) is not declared for AWS")
        }
        try ownership.check(store: cloud.store, target: cloud.target)
        try await refuseDuplicates()
        declaration.cluster = try keepingSubnets(of: declaration.cluster)
        try refuseAdditionalNetworks(of: declaration.cluster)
        let images = try await cloud.offers.images(of: declaration.cluster, account.client)
        let model = AWSModel(
            declaration: declaration,
            images: images,
            region: account.client.region,
            target: cloud.target,
            store: cloud.store,
            sharedResources: try await SharedResources(of: declaration.cluster, account.client),
            overrides: try await FirewallOverrides(of: declaration.cluster, in: self),
            queueSurvey: try await QueueSurvey(for: declaration.cluster.cluster.spec, after: self),
            formerIssuers: FormerIssuers(of: declaration.cluster, in: self),
            pinned: try await PinnedDefaults(of: declaration.cluster, in: self),
            account: declaration.cluster.cluster.oidcAudiences == nil ? "" : try await account.number(),
            rolesWithAdditionalPolicy: Set(
                objects.compactMap { $0 as? IAMRole }.filter { $0.additional != nil }.map(\.name)
            )
        )
        let resources = try model.resources()
        try await refuseOwnIDs(in: resources)
        if !account.adoptsFromKops { try refuseOthersRoutes(in: resources) }
        try model.overrides?.refuseNeighborsRules(in: resources)
        let added = try await ControllersRules(besides: resources, of: declaration.cluster.cluster.spec, in: self)
        var declared: [Target.Object] = []
        for resource in resources { declared.append(added.adding(to: resource.erased)) }
        declared += model.untemplated
        try refuseDoubling(of: declared, namedIDs: declaration.cluster.cluster.document.texts)
        try await refuseForeignIssuer(in: model)
        let aliases = try await kopsAliases(among: declared)
        let new = declared.filter { object in !aliases.contains { $0.reference == object.reference } }
        try await refuseTakenNames(of: new, in: model.sharedResources.zone)
        var found = try managed(besides: declared) + model.queueSurvey.overlooked + aliases
        declared = declared.map { ($0 as? Subnet)?.keepingInternalRole(among: objects) ?? $0 }
        var inherited = InheritedParts(of: declaration.cluster, names: account.names)
        declared = try inherited.keeping(found, in: declared)
        if account.adoptsFromKops {
            (declared, found) = try await TakeoverScope(declaration.cluster.takeover, of: self).narrowing(
                declared,
                found
            )
        }
        if model.needsHostNames, let place = found.firstIndex(where: { $0 is VPC }), let vpc = found[place] as? VPC {
            found[place] = try await vpc.readingHostNames(in: account).erased
        }
        // Also for a template, since this refuses what must not be changed.
        let direct = try target(declared: declared, found: found, retaining: desired.retained)
        if !direct.changes.isEmpty { try await cloud.offers.checkTypes(of: declaration.cluster, account.client) }
        let warnings = try await AWSLimits(of: self).check(declared, changing: direct.changes)
        let files = try cloud.target.files(for: resources, of: model, in: account)
        let untemplated = objects.filter { $0 is KeySecret || $0 is DiscoveryStore }
        return Work(
            target: files == nil ? direct : try Target(declared: model.untemplated, found: untemplated),
            files: files,
            groups: files == nil ? declared.compactMap { $0 as? AutoscalingGroup } : [],
            additions: inherited.kept,
            warnings: warnings
        )
    }
}

extension CloudInventory.Machine {
    init(_ instance: EC2Instance) {
        self.init(
            name: instance.id,
            instanceGroup: instance.group,
            role: instance.role,
            zone: instance.zone,
            address: instance.address,
            state: instance.isRunning ? "running" : "stopped",
            launched: instance.isRunning ? try? Date(instance.launched.prefix(19) + "Z", strategy: .iso8601) : nil
        )
        publicAddress = instance.publicAddress
        machineType = instance.type
        launchDigest = LaunchTag.digest(in: instance.tags)
        isDetached = instance.tags[DetachedInstance.tag] != nil && instance.tags[AWSNames.memberTag] == nil
    }
}
