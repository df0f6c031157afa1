// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import ObjectStores
import StateStore

/// The machines and disks of clusters in a vCenter, whose folder, pool, datastore and network exist already.
struct VSphereCloud: TicketCloud {
    let name = VSphereProvider().name
    let context: CloudContext
    /// All of `guestinfo` may take 1 MiB, in Base64.
    let userDataLimit = 512 << 10
    let kinds: [AnyKind<Datacenter>] = [AnyKind(DiskFolder.self), AnyKind(Disk.self), AnyKind(VirtualMachine.self)]
    private let sessions = Memo<VSphereClient.Session>()

    init(context: CloudContext) { self.context = context }

    func connect(to clusterName: String) async throws -> Datacenter {
        // Only a cluster whose spec is lost goes by the variables.
        let variables = VSphereProvider().options.compactMap { option in
            option.variable.flatMap { context.requests.variable($0) }.map {
                (String(option.field.split(separator: ".").last ?? ""), JSONValue.string($0))
            }
        }
        let settings =
            try await context.settings(of: clusterName).part("cloudConfig")
            ?? CloudSettings(Dictionary(variables) { $1 })
        let client = try VSphereClient(context.requests, server: settings.text("vSphereServer"), sessions: sessions)
        return try await Datacenter(client, cluster: clusterName, settings: settings, store: context.store.url)
    }

    /// In another datacenter or datastore, nothing of the cluster would be found, so those count as a part of the account.
    func location(of center: Datacenter) -> CloudLocation {
        CloudLocation(
            account: "\(center.identity)\(center.path)/\(center.datastoreName)",
            region: "none",
            noun: "Datastore"
        )
    }

    func ownership(of found: Snapshot<Datacenter>) -> Ownership {
        let machine = found.all(VirtualMachine.self).first
        return OwnerMark.ownership(
            of: found.account.cluster,
            in: context.store.url,
            by: machine,
            marked: machine?.document[VirtualMachine.storeKey]?.string
        )
    }

    func objects(of model: LaunchModel, in center: Datacenter) throws -> [Resource] {
        try DiskFolder.requireOwn(model.found(DiskFolder.self, center.cluster), in: center)
        let folder = DiskFolder.declared(center.cluster, [:])
        let disks = model.volumes.map { volume in
            var disk = Disk.declared(volume.name, ["size": .number(volume.size)])
            disk.prerequisites = [folder.reference]
            return disk
        }
        return [folder] + disks + model.machines { _ in [:] }
    }

    func describe(_ order: MachineOrder, in center: Datacenter) async throws -> String {
        // Each of these throws if the inventory lacks it.
        _ = try await (center.template(of: order), center.folder(), center.pool(), center.networkBacking())
        return "\(order.group.spec.machineType ?? "") from \(order.group.spec.image ?? "")"
    }

    /// The controller makes no load balancers here.
    func serviceResources(beside found: Snapshot<Datacenter>) -> [ServiceResource] { [] }

    func claimedVolumes(beside found: Snapshot<Datacenter>) async throws -> [String] {
        try await VirtualMachine.configurations(in: found.account).flatMap(\.otherFiles).sorted().map { "disk \($0)" }
    }

    func checkDeletion(of found: Snapshot<Datacenter>, with services: [ServiceResource]) async throws {
        let planes = found.all(VirtualMachine.self).filter { $0.machine?.role == .controlPlane }.map(\.id)
        for machine in try await VirtualMachine.configurations(in: found.account)
        where planes.contains(machine.object.id) {
            try found.account.refuseLosingMovedDisks(of: machine)
        }
        try DiskFolder.requireOwn(found.all(DiskFolder.self).first, in: found.account)
    }

    func apiBalancer(of clusterName: String) -> String? { nil }
}
