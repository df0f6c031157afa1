import CloudClients
import CloudObjects
import ClusterAPI
import Convergence
// SPDX-License-Identifier: Apache-2.0
import Core

/// What goes when a cluster is deleted, and what stays although it has the cluster's tags.
struct ClusterDeletion {
    private let found: AWSSnapshot
    private let objects: [AWSSnapshot.Target.Object]

    /// Throws if others depend on the cluster's network.
    init(of found: AWSSnapshot) async throws {
        self.found = found
        objects = try await found.objects + Self.controllersResources(in: found)
        for case let table as RouteTable in objects { try table.requireOwnSubnets() }
        try await ForeignInterfaces(among: objects, in: found.account).requireNone()
    }

    /// A line for each resource that stays.
    var remains: [String] {
        let deleted = Set(objects.compactMap { ($0 as? ControllerResource)?.id })
        let others = found.tagged.filter { resource in
            let tags = resource.found.tags
            let isOfMachine = tags[AWSNames.groupTag] != nil || tags[AWSNames.bastionTag] != nil
            let goesWithMachine = resource.found.list("attachmentSet").contains { $0["deleteOnTermination"] == "true" }
            return resource.identity == nil && found.account.names.isMarkedAsOwned(tags)
                && !deleted.contains(resource.id) && !(isOfMachine && goesWithMachine)
        }
        return others.map(\.text)
    }

    func inventory() async -> CloudInventory {
        var inventory = found.inventory
        for object in objects where !(object is VPC || object is EBSVolume || object is DetachedInstance) {
            let reference = object.reference
            let id = try? await found.account.id(of: reference.kind, reference.name).string
            inventory.others.append([reference.kind, reference.name, (object as? ControllerResource)?.id ?? id ?? "-"])
        }
        inventory.remains = remains
        return inventory
    }

    /// Reports each object once it is gone.
    func run(_ progress: (PlanEntry) -> Void) async throws {
        let account = found.account
        for stage in DeletionStage.allCases {
            let target = try AWSSnapshot.Target(declared: [], found: objects.filter { DeletionStage(of: $0) == stage })
            try await target.apply(
                on: account,
                reader: account,
                approved: target.changes,
                options: account.convergeOptions,
                reportsWhenDone: true,
                progress: progress
            )
        }
    }

    private static func controllersResources(in found: AWSSnapshot) async throws -> [AWSSnapshot.Target.Object] {
        guard !found.networkIDs.isEmpty else { return [] }
        let account = found.account
        var all = try await ControllerResource.classicBalancers(in: found.networkIDs, of: account)
        all += await account.othersBalancing
        all += found.controllersFirewalls.map {
            ControllerResource(
                form: .securityGroup,
                title: $0.found["groupName"],
                id: $0.id,
                network: $0.found["vpcId"]
            )
        }
        let anchors = [
            VPC.reference(account.names.cluster), SecurityGroup.reference(account.names.role(.controlPlane)),
        ]
        return all.filter { found.networkIDs.contains($0.network) && !account.borrowed.contains($0.id) }.map {
            var resource = $0
            resource.anchors = anchors
            return resource
        }
    }
}
