// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import FoundationEssentials
import ObjectStores

/// A clone of a template.
///
/// Each step of its launch begins by looking at it, so that any step may be repeated.
enum VirtualMachine: CloudKind {
    static let schema = LaunchedMachine.schema([])

    /// Entries of `extraConfig`, where the address is kept too, since a guest only reports it while its tools run.
    static let storeKey = "kopslite.store"
    private static let markKey = "kopslite.machine"
    private static let addressKey = "kopslite.address"

    static func list(in center: Datacenter) async throws -> [Resource] {
        try await configurations(in: center).compactMap { configuration in
            guard let mark = OwnerMark(configuration.option(markKey), of: center.cluster) else { return nil }
            var machine = LaunchedMachine(mark.name, mark: mark.rest)
            machine.address = configuration.option(addressKey)
            machine.zone = configuration.option("kopslite.zone") ?? ""
            machine.state = machine.address == nil ? .launching : configuration.isOn ? .running : .stopped
            machine.created = configuration.values["runtime.bootTime"].flatMap {
                try? Date($0.text.replacing(/\.\d+/, with: ""), strategy: .iso8601)
            }
            // A machine also has its root disk and those of claims, which must not look like a difference.
            machine.volumes = configuration.etcdDisks.filter(\.isAttached).map(center.home)
            return machine.describing(
                found(mark.name, id: configuration.object.id, [storeKey: .string(configuration.option(storeKey) ?? "")])
            )
        }
    }

    static func create(_ resource: Resource, in center: Datacenter) async throws {
        let order = try center.order(of: resource)
        let uuid = center.uuid(of: resource.name)
        let size = MachineSize(order.group.spec.machineType ?? "") ?? .standard
        // With disk.EnableUUID, the guest sees the serial numbers by which it finds its disks.
        let options = [
            markKey: OwnerMark(center.cluster, resource.name, rest: LaunchedMachine.mark(of: order.machine))
                .description, "kopslite.zone": order.machine.zone,
            storeKey: OwnerMark(center.cluster, "store", store: center.store).description, "disk.EnableUUID": "TRUE",
        ]
        // With vApp settings, cloud-init would prefer its source for OVF.
        let hardware = [
            Element("uuid", uuid), Element("instanceUuid", uuid), Element("numCPUs", "\(size.cpus)"),
            Element("memoryMB", "\(size.memory << 10)"),
        ]
        let config = Element(
            "config",
            hardware + options.sorted(by: <).map(Element.option) + [Element("vAppConfigRemoved", "true")]
        )
        let location = Element(
            "location",
            [Element("datastore", center.datastore), Element("pool", try await center.pool())]
        )
        let arguments = [
            Element("folder", try await center.folder()), Element("name", "\(resource.name).\(center.cluster)"),
            // It stays off until it has its disks, whose serial numbers go into its ticket.
            Element("spec", [location, Element("template", "false"), config, Element("powerOn", "false")]),
        ]
        let template = try await center.template(of: order)
        try await createOnce(resource, in: center, with: center.client.calls) {
            try await center.client.run("CloneVM_Task", on: template, arguments)
        }
        guard let clone = try await read(resource, in: center) else {
            throw Failure.cloudUnavailable("its clone is not listed yet")
        }
        try await update(resource, changing: [], over: clone, in: center)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in center: Datacenter
    ) async throws {
        let order = try center.order(of: resource)
        let files = try (resource.attributes["volumes"]?.referenced ?? []).map(center.id)
        try await center.client.calls.repeating {
            var machine = try await configuration(of: found, in: center)
            let attached = machine.etcdDisks.filter(\.isAttached).map(center.home)
            guard var changes = machine.attachments(of: files.filter { !attached.contains($0) }) else {
                throw order.refusal(
                    of: "image",
                    "has no SCSI controller with room for etcd's disks",
                    hint: "give the template one"
                )
            }
            let isNew = machine.option(addressKey) == nil
            // The root disk and the network are only set before the first start.
            if isNew, !machine.isOn {
                changes += try await [
                    order.group.spec.rootVolumeSize.flatMap(machine.growth),
                    center.networkBacking().flatMap(machine.connection),
                ].compactMap(\.self)
            }
            try await reconfigure(machine, changes, in: center)
            machine = try await configuration(of: found, in: center)
            try await reconfigure(machine, machine.etcdDisks.map(\.note), in: center)
            guard isNew else { return }
            if !machine.isOn {
                try await reconfigure(machine, guestInfo(of: order, with: machine.etcdDisks, in: center), in: center)
                try await center.client.run("PowerOnVM_Task", on: machine.object)
            }
            try await reconfigure(
                machine,
                [.option(addressKey, address(of: found, in: order.cluster, center))],
                in: center
            )
        }
    }

    /// Destroying a machine deletes every disk that is attached to it.
    static func delete(_ found: Resource, in center: Datacenter) async throws {
        try await center.client.calls.repeating {
            guard let machine = try await unlessAbsent({ try await configuration(of: found, in: center) }) else {
                return
            }
            if found.machine?.role == .controlPlane { try center.refuseLosingMovedDisks(of: machine) }
            if machine.isOn { try await center.client.run("PowerOffVM_Task", on: machine.object) }
            try await reconfigure(machine, machine.detachments + machine.etcdDisks.map(\.note), in: center)
            guard try await configuration(of: found, in: center).detachments.isEmpty else {
                throw Failure.cloudUnavailable("it still has disks that must not be deleted")
            }
            try await center.bringHome(machine.etcdDisks)
            try await center.client.run("Destroy_Task", on: machine.object)
        }
    }

    /// What cloud-init reads; it blanks the user-data afterwards.
    private static func guestInfo(
        of order: MachineOrder,
        with disks: [EtcdDisk],
        in center: Datacenter
    ) async throws -> [Element] {
        let uuid = center.uuid(of: order.machine.name)
        let userData = try await order.issueTicket(
            at: MachinePlacement(providerID: "vsphere://\(uuid)", instanceType: order.group.spec.machineType)
        ) { volume in
            let file = try center.id(of: Disk.reference(volume.name))
            volume.serial = disks.first { center.home(of: $0) == file }?.uuid.lowercased().filter { $0 != "-" }
        }
        var metadata: JSONValue = [
            "instance-id": .string(uuid), "local-hostname": .string(order.machine.name), "redact": ["userdata"],
        ]
        metadata["public-keys-data"] = order.cluster.sshCredential.map { .string($0.line) }
        return try [("metadata", metadata.encoded(pretty: false)), ("userdata", Array(userData.utf8))].flatMap {
            name,
            bytes in
            [
                Element.option("guestinfo.\(name)", Data(bytes).base64EncodedString()),
                .option("guestinfo.\(name).encoding", "base64"),
            ]
        }
    }

    /// The guest's address in the machines' network, once DHCP has given it one.
    private static func address(
        of found: Resource,
        in cluster: ResolvedCluster,
        _ center: Datacenter
    ) async throws -> String {
        var reported: [String] = []
        var lack: String {
            "no address in \(cluster.networkCIDR), but reports \(reported.isEmpty ? "none" : reported.joined(separator: ", "))"
        }
        let address = try await center.client.calls.wait(upTo: .seconds(600), because: "it has \(lack)") {
            reported = try await configuration(of: found, in: center).addresses
            return reported.first {
                // A control plane may also report the address that all of them share.
                $0 != cluster.network.apiAddress && IPv4Address($0).map(cluster.networkCIDR.contains) == true
            }
        }
        guard let address else {
            throw Failure.cloudRefused(
                "after ten minutes it has \(lack)",
                hint: "check that the template has open-vm-tools, that the network has DHCP, and spec.networkCIDR"
            )
        }
        let twin = try await configurations(in: center).first {
            $0.object.id != found.id && $0.isOn && $0.addresses.contains(address)
        }
        guard let twin else { return address }
        throw Failure.cloudRefused(
            "it has the same address \(address) as \(OwnerMark(twin.option(markKey), of: center.cluster)?.name ?? twin.object.id)",
            hint:
                "empty /etc/machine-id in the template, by which DHCP tells its clones apart, and delete both machines"
        )
    }

    private static func reconfigure(
        _ machine: MachineConfiguration,
        _ changes: [Element],
        in center: Datacenter
    ) async throws {
        if !changes.isEmpty {
            try await center.client.run("ReconfigVM_Task", on: machine.object, [Element("spec", changes)])
        }
    }

    private static func configuration(of found: Resource, in center: Datacenter) async throws -> MachineConfiguration {
        guard let machine = try await configurations(of: [ManagedObject("VirtualMachine", found.id)], in: center).first
        else { throw Failure.cloudNotFound("it is gone") }
        return machine
    }

    static func configurations(in center: Datacenter) async throws -> [MachineConfiguration] {
        try await configurations(of: center.machines(), in: center)
    }

    /// One by one, if one of them has just been destroyed.
    private static func configurations(
        of machines: [ManagedObject],
        in center: Datacenter
    ) async throws -> [MachineConfiguration] {
        if let all = try await unlessAbsent({
            try await center.client.properties(MachineConfiguration.properties, of: machines)
        }) {
            return all.map(MachineConfiguration.init)
        }
        var found: [MachineConfiguration] = []
        for machine in machines where machines.count > 1 {
            found += try await configurations(of: [machine], in: center)
        }
        return found
    }
}
