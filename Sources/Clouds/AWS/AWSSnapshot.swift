// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core
import FoundationEssentials

/// A cluster's resources on AWS as they were found, with one call for each kind.
struct AWSSnapshot: CloudSnapshot {
    typealias Target = DirectTarget<AWSAccount, AWSAccount>

    let cloud: AWSCloud
    let account: AWSAccount
    let objects: [Target.Object]
    let inventory: CloudInventory

    init(of account: AWSAccount, in cloud: AWSCloud) async throws {
        async let instances = account.client.instances(of: account.names.cluster)
        async let roles = IAMRole.all(in: account)
        async let profiles = InstanceProfile.all(in: account)
        async let secrets = KeySecret.all(in: account)
        async let volumes = EBSVolume.all(in: account)
        // Each step needs the names of what the one before has found.
        let networks = try await VPC.all(in: account)
        async let subnets = Subnet.all(in: account)
        async let gateways = InternetGateway.all(in: account)
        let groups = try await SecurityGroup.all(in: account)
        var objects: [Target.Object] = networks
        objects += groups as [Target.Object]
        objects += try await subnets as [Target.Object]
        objects += try await gateways as [Target.Object]
        async let tables = RouteTable.all(in: account)
        async let templates = LaunchTemplate.all(in: account)
        objects += try await AutoscalingGroup.all(in: account) as [Target.Object]
        objects += await Ingress.all(of: groups, in: account) as [Target.Object]
        objects += try await tables as [Target.Object]
        objects += try await templates as [Target.Object]
        objects += try await roles as [Target.Object]
        objects += try await profiles as [Target.Object]
        objects += try await secrets as [Target.Object]
        objects += try await volumes as [Target.Object]
        objects += DetachedInstance.among(try await instances, account.names) as [Target.Object]
        (self.cloud, self.account, self.objects) = (cloud, account, objects)
        inventory = CloudInventory(
            machines: try await instances.map { CloudInventory.Machine($0) },
            volumes: try await volumes.map(\.name),
            networks: networks.map(\.id)
        )
    }

    func plan(_ desired: DesiredCloud) async throws -> [ResourceChange] {
        let (target, files) = try await work(for: desired)
        return try (target.changes + (files?.changes() ?? [])).sorted()
    }

    /// What is done by calls, and what is written as a template.
    func work(for desired: DesiredCloud) async throws -> (target: Target, files: TemplateFiles?) {
        guard let declaration = desired.aws else {
            throw Failure(.permanent, code: "cloud-mismatch", "\(desired.clusterName) is not declared for AWS")
        }
        try refuseOtherOwner()
        let images = try await cloud.offers.images(of: declaration.cluster, account.client)
        let model = AWSModel(
            declaration: declaration,
            images: images,
            region: account.client.region,
            target: cloud.target
        )
        let resources = try model.resources()
        let declared = resources.map { $0.erased } + [model.secret.erased]
        // Also for a template, since this refuses what must not be changed.
        let found = try managed(besides: Set(declared.map { $0.reference }))
        let direct = try target(declared: declared, found: found, retaining: desired.retained)
        guard let files = try cloud.target.files(for: resources, of: account) else { return (direct, nil) }
        return (try Target(declared: [model.secret], found: objects.filter { $0 is KeySecret }), files)
    }

    /// What an update may change or delete: never a volume that has left the spec, or the network.
    private func managed(besides declared: Set<ObjectReference>) throws -> [Target.Object] {
        let surplus = objects.map { $0.reference }.filter { !declared.contains($0) }
        let stranger = surplus.first {
            [VPC.kind, Subnet.kind].contains($0.kind) || $0.name.contains(AWSAccount.duplicateMark)
        }
        if let stranger {
            throw Failure(
                .permanent,
                code: "aws-unexpected-object",
                "\(stranger) has the tag of \(account.names.cluster), but its spec has no such \(stranger.kind), or has another",
                hint:
                    "undo the change to spec.subnets or to the tag Name, or remove the tag \(AWSNames.clusterTag) from it"
            )
        }
        return objects.filter { !($0 is EBSVolume) || declared.contains($0.reference) }
    }

    /// Throws if the resources are not kopslite's; kops gives a cluster in a shared VPC the same tags, but not that VPC.
    func refuseOtherTool() throws {
        let networks = objects.compactMap { $0 as? VPC }
        let group = networks.isEmpty ? objects.first { $0 is AutoscalingGroup }?.reference.name : nil
        guard let stranger = networks.first(where: { $0.tags.values[VPC.targetTag] == nil })?.id ?? group else {
            return
        }
        throw Failure(
            .permanent,
            code: "aws-other-target",
            "\(stranger) has the tag of \(account.names.cluster), but another tool has created it",
            hint: "manage that cluster with its own tool"
        )
    }

    private func refuseOtherOwner() throws {
        guard let network = objects.lazy.compactMap({ $0 as? VPC }).first else { return }
        let owner = network.tags.values[VPC.targetTag]
        guard owner != cloud.target.name else { return }
        throw Failure(
            .permanent,
            code: "aws-other-target",
            "the resources of \(account.names.cluster) are managed by \(owner.map { "the target \($0)" } ?? "another tool")",
            hint: owner.map {
                "use --target \($0); to change that, set the tag \(VPC.targetTag) of \(network.id) to \(cloud.target.name)"
            } ?? "choose another name for the cluster"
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
        template = TemplateTag.template(in: instance.tags)
        isDetached = instance.tags[DetachedInstance.tag] != nil && instance.tags[DetachedInstance.memberTag] == nil
    }
}
