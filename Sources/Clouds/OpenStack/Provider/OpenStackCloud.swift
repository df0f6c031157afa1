// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import StateStore

/// The resources of clusters in a project of OpenStack.
struct OpenStackCloud: TicketCloud, MachineConsole {
    let name = OpenStackProvider().name
    let context: CloudContext
    /// Nova takes 65,535 bytes of Base64.
    let userDataLimit = 65_535 / 4 * 3
    let kinds: [AnyKind<OpenStackProject>] = [
        AnyKind(Network.self), AnyKind(Subnet.self), AnyKind(Router.self), AnyKind(SecurityGroup.self),
        AnyKind(Port.self), AnyKind(FloatingIP.self),
        AnyKind(ServerGroup.self), AnyKind(KeyPair.self), AnyKind(Volume.self), AnyKind(Server.self),
        AnyKind(LoadBalancer.self), AnyKind(RecordSet.self),
    ]
    private let sessions = Memo<OpenStackClient.Session>()

    init(context: CloudContext) { self.context = context }

    func connect(to clusterName: String) async throws -> OpenStackProject {
        let settings = await context.settings(of: clusterName).part("cloudConfig")?.part("openstack")
        let client = try OpenStackClient(
            context.requests,
            sessions: sessions,
            skippingVerification: settings?.flag("insecureSkipVerify") == true
        )
        return try await OpenStackProject(client: client, cluster: clusterName)
    }

    /// The spec names no region, so that counts as a part of the account.
    func location(of project: OpenStackProject) -> CloudLocation {
        CloudLocation(account: "\(project.id)@\(project.region)", region: project.region, noun: "Project")
    }

    func ownership(of found: Snapshot<OpenStackProject>) -> Ownership {
        let network = (found.own + found.others).first { $0.kind == Network.schema.kind }
        return OwnerMark.ownership(
            of: found.account.cluster,
            in: context.store.url,
            by: network,
            marked: network?.document["description"]?.string
        )
    }

    func objects(of model: LaunchModel, in project: OpenStackProject) async throws -> [Resource] {
        let router = model.spec.openStack.part("router")
        let balancer = model.spec.openStack.part("loadbalancer")
        var borrowed = OpenStackModel.Borrowed()
        // Without a setting, the router stays where it is, even if the cloud has got more external networks.
        let used = model.found(Router.self, project.dashed)?.document["external_gateway_info"]?["network_id"]?.string
        borrowed.network = try await project.externalNetwork(
            router?.text("externalNetwork") ?? used,
            in: "router.externalNetwork"
        )
        borrowed.balancerNetwork = borrowed.network
        if let stated = balancer?.text("floatingNetworkID") ?? balancer?.text("floatingNetwork"),
            model.spec.api?.loadBalancer != nil
        {
            borrowed.balancerNetwork = try await project.externalNetwork(stated, in: "loadbalancer.floatingNetwork")
        }
        if let stated = router?.text("externalSubnet"), let network = borrowed.network {
            borrowed.gatewaySubnet = try await project.subnet(stated, of: network, in: "router.externalSubnet")
        }
        if let stated = balancer?.text("floatingSubnet"), let network = borrowed.balancerNetwork {
            borrowed.balancerSubnet = try await project.subnet(stated, of: network, in: "loadbalancer.floatingSubnet")
        }
        if model.publicName != nil, let zone = model.spec.dnsZone {
            borrowed.dnsZone = try await RecordSet.zones(in: project).first { $0.text("name") == "\(zone)." }?.text(
                "id"
            )
            guard borrowed.dnsZone != nil else {
                throw Failure.cloudRefused(
                    "spec.dnsZone: Designate has no zone \(zone) in this project",
                    hint: "see them with openstack zone list"
                )
            }
        }
        let objects = OpenStackModel(model: model, borrowed: borrowed, store: context.store.url).objects
        // What the cloud lacks is refused now, and not after the first machines have been launched.
        for volume in objects where volume.kind == Volume.schema.kind && model.found(Volume.self, volume.name) == nil {
            try await project.require(
                volume["volume_type"],
                among: ("volume_types", .volume, "types"),
                in: "etcdClusters[].etcdMembers[].volumeType"
            )
        }
        if let new = objects.first(where: { $0.kind == LoadBalancer.schema.kind }),
            model.found(LoadBalancer.self, new.name) == nil
        {
            // A listing passes over a project without Octavia; this call says that it is missing.
            _ = try await LoadBalancer.documents(in: project)
            try await project.require(
                new["provider"],
                among: ("providers", .balancer, "providers"),
                in: "cloudConfig.openstack.loadbalancer.provider"
            )
        }
        return objects
    }

    func describe(_ order: MachineOrder, in project: OpenStackProject) async throws -> String {
        try await project.requireZone(of: order)
        return try await
            "\(project.flavor(of: order).text("name")) with \(project.image(of: order).text("name")) in \(order.machine.zone)"
    }

    /// Others' ports would stop the deletion at the network, when the machines are gone already.
    func checkDeletion(of found: Snapshot<OpenStackProject>) async throws {
        guard let network = found.all(Network.self).first else { return }
        let own = Set(found.own.map(\.id))
        let balancers = found.all(LoadBalancer.self).map(\.id)
        let guests = try await found.account.client.list("ports", .network, "ports", query: ["network_id": network.id])
            .filter { port in
                // Octavia gives its own machines ports too.
                let isOfBalancer =
                    balancers.contains { (port.text("device_id") + port.text("name")).contains($0) }
                    || port.text("name").hasPrefix("octavia-lb-vrrp-")
                    || port["device_owner"] == "ovn-lb-hm:distributed"
                return !own.contains(port.text("id")) && !port.text("device_owner").hasPrefix("network:")
                    && !isOfBalancer
            }
        guard !guests.isEmpty else { return }
        let names = guests.map { "\($0.text("id")) (\($0.text("name")))" }.sorted().joined(separator: ", ")
        throw Failure.cloudRefused(
            "the network \(network.name) is also used by the ports \(names)",
            hint: "delete them first, or the Services whose load balancers they belong to; nothing has been deleted"
        )
    }

    func apiBalancer(of clusterName: String) async throws -> String? {
        let parts = try await found([FloatingIP.schema.kind, LoadBalancer.schema.kind], of: clusterName).filter {
            $0.name == LoadBalancer.name
        }
        return parts.compactMap { $0.document["floating_ip_address"]?.string ?? $0.document["vip_address"]?.string }
            .first
    }

    /// With the floating addresses as Neutron has them, since Nova learns of a new one only later.
    func machines(of clusterName: String) async throws -> [CloudInventory.Machine] {
        let all = try await found([LaunchedMachine.kind, FloatingIP.schema.kind], of: clusterName)
        return all.compactMap(\.machine).map { found in
            var machine = found
            machine.publicAddress =
                all.first { $0.kind == FloatingIP.schema.kind && $0.name == found.name }?.document.text(
                    "floating_ip_address"
                ) ?? found.publicAddress
            return machine
        }
    }

    func console(of machine: String, of clusterName: String) async throws -> [UInt8] {
        let project = try await connect(to: clusterName)
        guard let server = try await Server.read(Server.declared(machine, [:]), in: project) else {
            throw Failure.cloudNotFound("there is no machine \(machine)")
        }
        return Array(
            try await project.client.call(
                .compute,
                "POST",
                "servers/\(server.id)/action",
                body: ["os-getConsoleOutput": [:]]
            ).text("output").utf8
        )
    }
}
