// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine
import ObjectStores
import Platform
import StateStore

/// The resources of clusters in Google Compute Engine.
struct GCECloud: ObjectCloud {
    let name = GCEProvider().name
    let context: CloudContext
    private let tokens: GoogleTokens

    let kinds: [AnyKind<GCEProject>] = [
        AnyKind(Network.self), AnyKind(Subnetwork.self), AnyKind(Firewall.self), AnyKind(Router.self),
        AnyKind(RouterNAT.self), AnyKind(Disk.self),
        AnyKind(InstanceTemplate.self), AnyKind(InstanceGroupManager.self), AnyKind(Instance.self),
        AnyKind(Address.self), AnyKind(HealthCheck.self),
        AnyKind(BackendService.self), AnyKind(ForwardingRule.self), AnyKind(ServiceAccount.self),
        AnyKind(CustomRole.self), AnyKind(KeySecret.self),
        AnyKind(ProjectBinding.self), AnyKind(BucketBinding.self), AnyKind(SecretBinding.self),
        AnyKind(AccountBinding.self), AnyKind(WorkerAccountBinding.self), AnyKind(ZoneBinding.self),
        AnyKind(MainBackupBinding.self), AnyKind(EventsBackupBinding.self),
    ]

    init(context: CloudContext) { (self.context, tokens) = (context, GoogleTokens(context.requests)) }

    func client(for clusterName: String) async throws -> GoogleClient {
        let place = try await context.place(of: clusterName, by: GCEProvider())
        guard let project = place.settings.text("project") else {
            throw Failure.cloudRefused("the project of \(clusterName) is not known", hint: "name it with --project")
        }
        return GoogleClient(project: project, region: place.region, context: context.requests, tokens: tokens)
    }

    func connect(to clusterName: String) async throws -> GCEProject {
        let place = try await context.place(of: clusterName, by: GCEProvider())
        return try await GCEProject(
            client: client(for: clusterName),
            cluster: clusterName,
            place: place,
            store: context.store.url
        )
    }

    func account(for clusterName: String) async throws -> String { try await client(for: clusterName).project }

    func location(of project: GCEProject) -> CloudLocation {
        CloudLocation(account: project.client.project, region: project.region, noun: "Project")
    }

    func inventory(of found: Snapshot<GCEProject>) -> CloudInventory {
        var inventory = CloudInventory(
            machines: found.all(Instance.self).map { CloudInventory.Machine(GCEInstance($0.document)) },
            volumes: found.all(Disk.self).map(\.name),
            networks: found.all(Network.self).map(\.name)
        )
        // A template is deleted after its groups.
        inventory.groups = Set(found.all(InstanceTemplate.self).map(InstanceTemplate.group)).sorted()
        return inventory
    }

    /// The secret says it, since networks cannot have labels.
    func ownership(of found: Snapshot<GCEProject>) -> Ownership {
        let secret = found.all(KeySecret.self).first
        let tags = secret?.document["annotations"]?.object?.compactMapValues(\.string) ?? [:]
        return Ownership(
            of: found.account.names.cluster,
            resource: secret.map { "the secret \($0.name)" },
            tags: tags,
            spelling: KeySecret.annotation
        )
    }

    func objects(
        for desired: DesiredCloud,
        beside found: Snapshot<GCEProject>
    ) async throws -> (declared: [Resource], spared: [Resource]) {
        guard case .byGroups(let launch) = desired.launch else {
            throw Failure.cloudRefused("\(desired.clusterName) is not declared for GCE")
        }
        let project = found.account
        let machines = inventory(of: found).machines
        let managers = found.all(InstanceGroupManager.self)
        var sizes = GroupSizes(
            names: project.names,
            machines: machines,
            retired: launch.retired,
            retained: desired.retained
        )
        for manager in managers { sizes.existing[manager.name] = Int(manager["target_size"]) }
        let model = GCEModel(
            launch: launch,
            project: project,
            context: context,
            images: try await Image.all(of: launch.cluster, project.client),
            sizes: sizes,
            existing: try await ExistingNetwork(of: launch.cluster, in: project)
        )
        try refuseMoves(by: model, beside: found)

        let held = desired.groups.union(machines.filter { desired.retained.contains($0.name) }.map(\.instanceGroup))
        // Disks hold data, members go with their groups, and older versions of templates when their groups get another one.
        var spared =
            found.all(Disk.self)
            + found.all(InstanceTemplate.self).filter { held.contains(InstanceTemplate.group(of: $0)) }
        spared += managers.filter { held.subtracting(desired.groups).contains($0["base_instance_name"]) }
        spared += zip(found.all(Instance.self), machines).filter { !$1.isDetached || held.contains($1.instanceGroup) }
            .map(\.0)
        return (try model.objects(), spared)
    }

    /// Throws if running machines would lose their zone, their subnet or their service account.
    private func refuseMoves(by model: GCEModel, beside found: Snapshot<GCEProject>) throws {
        for manager in found.all(InstanceGroupManager.self) where manager["target_size"] != "0" {
            guard
                let group = model.cluster.groups.first(where: {
                    model.names.manager(of: $0.metadata.name, in: manager["zone"]) == manager.name
                }),
                !group.spec.zones.contains(manager["zone"])
            else { continue }
            throw group.refusal(
                of: "zones",
                "\(manager["zone"]) still has machines",
                hint: "put it back, and move to a new group instead"
            )
        }
        if let network = found.all(Network.self).first, model.existing != nil {
            throw network.refusal(ofNetwork: model.spec.networkID, insteadOf: network.name)
        }
        if let subnet = found.all(Subnetwork.self).first, subnet.name != model.subnetName {
            throw subnet.refusal(of: "spec.subnets[0].name", from: subnet.name, to: model.subnetName)
        }
        let wanted =
            model.existing?.subnetURL?.resourcePath
            ?? "\(model.project.path)/regions/\(model.project.region)/subnetworks/\(model.subnetName)"
        for template in found.all(InstanceTemplate.self) {
            let old =
                template.document["properties"]?["networkInterfaces"]?[0]?.text("subnetwork").resourcePath ?? wanted
            if old != wanted {
                throw template.refusal(of: "spec.networkID with spec.subnets[0].id", from: old, to: wanted)
            }
        }
        for machine in found.all(Instance.self) {
            let old = machine.document["serviceAccounts"]?[0]?.text("email") ?? ""
            let new = model.project.email(of: GCEInstance(machine.document).role)
            if old != new { throw machine.refusal(of: "spec.cloudConfig.gceServiceAccount", from: old, to: new) }
        }
    }

    func checking(
        _ changes: [PlanEntry],
        to declared: [Resource],
        of desired: DesiredCloud,
        beside found: Snapshot<GCEProject>
    ) async throws -> [PlanEntry] {
        guard case .byGroups(let launch) = desired.launch else { return changes }
        let check = PlanCheck(found: found, context: context, groups: launch.cluster.groups, declared: declared)
        var warnings: [String] = []
        if found.account.hasOSLogin, launch.cluster.sshCredential != nil {
            warnings.append(
                "the project uses OS Login, so machines ignore the cluster's SSH key; log in with gcloud compute ssh"
            )
        }
        if let zone = found.account.dnsZone, zone.isPrivate, changes.contains(where: { $0.kind == Network.schema.kind })
        {
            warnings.append(
                "spec.dnsZone: the private zone \(zone.id) does not answer in the cluster's new network; for clients there,"
                    + " add that network with gcloud dns managed-zones update after the update"
            )
        }
        return try await check.run(on: changes).warning(of: warnings)
    }

    /// Others' resources would stop the deletion at the network, when the machines are gone already.

    func terraformModule(for desired: DesiredCloud, in project: GCEProject) -> TerraformModule {
        let place = ["project": project.client.project, "region": project.region]
        var module = TerraformModule(
            provider: "google",
            source: "hashicorp/google",
            version: ">= 5.11.0",
            arguments: place
        )
        module.outputs = place.merging(["cluster_name": desired.clusterName]) { $1 }.mapValues(HCL.text)
        return module
    }
}

extension GCECloud: ZoneFinding {
    var offersZones: Bool { false }

    func zone(containing clusterName: String, isPrivate: Bool) async throws -> String? {
        let client = try await client(for: clusterName)
        let zones = try await client.list("managedZones", .dns, "projects/\(client.project)/managedZones").filter {
            ".\(clusterName).".hasSuffix(".\($0.text("dnsName"))") && ($0["visibility"] == "private") == isPrivate
        }
        return zones.max { $0.text("dnsName").count < $1.text("dnsName").count }?.text("name")
    }

    func dnsZone(of cluster: Cluster) async throws -> any DNSZone {
        try await CloudDNSZone(cluster.spec.dnsZone ?? "", client: client(for: cluster.metadata.name))
    }

    func dnsZone(id: String, name: String, of clusterName: String) async throws -> any DNSZone {
        CloudDNSZone(id: id, name: name, client: try await client(for: clusterName))
    }
}

extension CloudInventory.Machine {
    init(_ instance: GCEInstance) {
        let document = instance.document
        self.init(
            name: instance.name,
            instanceGroup: instance.group,
            role: instance.role,
            zone: instance.zone,
            address: instance.address,
            state: instance.isRunning ? "running" : "stopped",
            launched: instance.isRunning
                ? document.time("lastStartTimestamp") ?? document.time("creationTimestamp") : nil
        )
        publicAddress = instance.publicAddress
        machineType = document["machineType"]?.string?.resourceName
        launchDigest = LaunchDigest(InstanceTemplate.launch(in: document))
        isDetached = document["labels"]?[GCENames.detachedLabel] != nil
    }
}

/// Single machines, for rolling updates and for looking at a cluster.
extension GCECloud: Autoscaling, APIAddressing, MachineConsole {
    func groups(of clusterName: String) async throws -> AutoscaledGroups {
        let client = try await client(for: clusterName)
        let names = GCENames(clusterName)
        var found = AutoscaledGroups(machines: try await machines(of: clusterName))
        let filter = ["filter": "description = \"\(names.mark)\""]
        let templates = try await client.list(
            "items",
            .compute,
            "projects/\(client.project)/global/instanceTemplates",
            query: filter
        )
        for manager in try await ManagedGroup.all(of: names, client) {
            let group = manager.instanceGroup
            found.capacities[group, default: 0] += manager.size
            let template = templates.first { $0.text("selfLink").resourcePath == manager.template }
            // Of zones with different templates, any may be outdated.
            let launch = InstanceTemplate.launch(in: template?["properties"] ?? [:])
            found.launchDigests[group, default: LaunchDigest()].parts.merge(launch) { $0 == $1 ? $0 : "" }
            // Members take a call for each group, and only differ from the machines while the group is changing.
            guard !manager.isStable || found.machines.contains(where: { $0.isDetached && $0.instanceGroup == group })
            else { continue }
            for member in try await manager.members() {
                if member.action == "DELETING" { found.machines.removeAll { $0.name == member.name } }
                if !member.isLeaving, let place = found.machines.firstIndex(where: { $0.name == member.name }) {
                    found.machines[place].isDetached = false
                }
                if let error = member.error { found.launchFailures[group] = "its last launch failed: \(error)" }
            }
        }
        return found
    }

    func launchDigests(for desired: DesiredCloud) async throws -> [String: LaunchDigest] {
        guard case .byGroups(let launch) = desired.launch else { return [:] }
        let images = try await Image.all(of: launch.cluster, client(for: desired.clusterName))
        return launch.cluster.groups.reduce(into: [:]) {
            $0[$1.metadata.name] = launch.digest(of: $1, images: images)
        }
    }

    /// The label comes first, so that a detached machine is known as such wherever this process ends.
    func detach(machine: String, of clusterName: String) async throws {
        guard let place = try await Membership(of: machine, GCENames(clusterName), client(for: clusterName)),
            let manager = place.manager
        else { return }
        var labels = place.instance.document["labels"] ?? [:]
        labels[GCENames.detachedLabel] = "true"
        let body: JSONValue = ["labels": labels, "labelFingerprint": place.instance.document["labelFingerprint"] ?? ""]
        try await manager.client.change("POST", "\(place.instance.path)/setLabels", body: body)
        try await place.launchSuccessor()
        try await manager.remove(place.instance, by: "abandonInstances")
    }

    /// The successor comes first, since a group that loses a machine becomes smaller.
    func deleteMachine(_ machine: String, of clusterName: String) async throws {
        let place = try await Membership(of: machine, GCENames(clusterName), client(for: clusterName))
        try await place?.launchSuccessor()
        try await place?.delete()
    }

    func retire(machine: String, of clusterName: String) async throws {
        try await Membership(of: machine, GCENames(clusterName), client(for: clusterName))?.delete()
    }

    /// There are no warm pools.
    func discard(warmed instances: [String], of clusterName: String) {}

    func machines(of clusterName: String) async throws -> [CloudInventory.Machine] {
        try await client(for: clusterName).instances(of: GCENames(clusterName)).map(CloudInventory.Machine.init)
    }

    func apiBalancer(of clusterName: String) async throws -> String? {
        try await ForwardingRule.list(in: connect(to: clusterName)).first(where: \.isOwn)?.document["IPAddress"]?.string
    }

    func console(of machine: String, of clusterName: String) async throws -> [UInt8] {
        let client = try await client(for: clusterName)
        guard let instance = try await client.instance(named: machine, of: GCENames(clusterName)) else {
            throw Failure.cloudNotFound("there is no machine \(machine)")
        }
        return Array(try await client.call(.compute, "GET", "\(instance.path)/serialPort").text("contents").utf8)
    }
}
