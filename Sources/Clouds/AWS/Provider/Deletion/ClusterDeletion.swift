// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// What goes when a cluster is deleted, and what stays although it has the cluster's tags.
struct ClusterDeletion {
    private let found: AWSSnapshot
    private let objects: [AWSSnapshot.Target.Object]
    private let interfaces: ForeignInterfaces

    /// Throws if others depend on the cluster's network.
    init(of found: AWSSnapshot) async throws {
        self.found = found
        // A volume that an update has made twice goes too, but one from a snapshot may be somebody's backup.
        try await found.refuseDuplicates {
            let isCopied = !($0.found["snapshotId"] + $0.found["sourceVolumeId"]).isEmpty
            return $0.kind == EBSVolume.kind && (isCopied || $0.found.tags[found.account.names.identityTag] == nil)
        }
        let lookalikes = found.lookalikes
        objects =
            try await found.objects.filter { !lookalikes.contains("\($0.reference)") }
            + Self.controllersResources(in: found)
        for case let table as RouteTable in objects { try table.requireOwnSubnets() }
        interfaces = try await ForeignInterfaces(among: objects, in: found.account)
        try interfaces.requireNone()
    }

    /// A line for each resource that stays.
    var remains: [String] {
        let deleted = Set(objects.compactMap { ($0 as? ControllerResource)?.id })
        let (names, lookalikes) = (found.account.names, found.lookalikes)
        let others = found.tagged.filter { resource in
            let tags = resource.found.tags
            let isOfMachine = tags[AWSNames.groupTag] != nil || tags[AWSNames.bastionTag] != nil
            let goesWithMachine = resource.found.list("attachmentSet").contains { $0["deleteOnTermination"] == "true" }
            let isOthers = resource.identity.map { lookalikes.contains("\(resource.kind)/\($0)") } ?? true
            return isOthers && (names.isMarkedAsOwned(tags) || tags[names.identityTag] != nil)
                && !deleted.contains(resource.id) && !(isOfMachine && goesWithMachine)
        }
        return others.map(\.text)
    }

    func inventory() async -> CloudInventory {
        var inventory = found.inventory
        inventory.volumes = []
        for object in objects where !(object is VPC || object is DetachedInstance) {
            let reference = object.reference
            let id = await found.account.knownID(of: reference.kind, reference.name)
            inventory.others.append([
                object is EBSVolume ? "volume" : reference.kind, reference.name,
                (object as? ControllerResource)?.id ?? id ?? "-",
            ])
        }
        inventory.remains = remains
        return inventory
    }

    /// Reports each object once it is gone.
    func run(_ progress: (PlanEntry) -> Void) async throws {
        let account = found.account
        try await interfaces.awaitLingering(in: account)
        try await Activity.counting(objects.count { DeletionStage(of: $0) != nil }) {
            for stage in DeletionStage.allCases {
                let target = try AWSSnapshot.Target(
                    declared: [],
                    found: objects.filter { DeletionStage(of: $0) == stage }
                )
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
    }

    /// Waits until the listings show nothing of the cluster any more.
    func confirm() async throws {
        guard !objects.isEmpty else { return }
        let (client, lookalikes) = (found.account.client, found.lookalikes)
        try await client.calls.awaitAbsence {
            let account = try await found.cloud.connect(to: found.account.names.cluster, isForDeletion: true)
            let now = try await client.unlessAbsent { _ in try await AWSSnapshot(of: account, in: found.cloud) }
            let left = now?.objects.filter { DeletionStage(of: $0) != nil }.map { "\($0.reference)" }
            return left?.filter { !lookalikes.contains($0) } ?? ["a resource that is just going"]
        }
    }

    private static func controllersResources(in found: AWSSnapshot) async throws -> [AWSSnapshot.Target.Object] {
        guard !found.networkIDs.isEmpty else { return [] }
        let account = found.account
        var all = try await ControllerResource.classicBalancers(in: found.networkIDs, of: account)
        all += await account.othersBalancing
        let marked = try await account.client.list(
            "securityGroupInfo",
            .ec2,
            "DescribeSecurityGroups",
            [
                "Filter": [
                    [
                        "Name": .string("tag:\(AWSNames.balancerControllerTag)"),
                        "Value": [.string(account.names.cluster)],
                    ]
                ]
            ]
        )
        let known = found.controllersFirewalls.map(\.found)
        all += (known + marked.filter { group in !found.tagged.contains { $0.id == group["groupId"] } }).map {
            ControllerResource(form: .securityGroup, title: $0["groupName"], id: $0["groupId"], network: $0["vpcId"])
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
