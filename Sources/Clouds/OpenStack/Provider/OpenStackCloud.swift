// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import HTTP
import Platform
import StateStore

/// The resources of clusters in a project of OpenStack.
struct OpenStackCloud: TicketCloud, MachineConsole, ImageInspecting {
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
        let settings = try await context.settings(of: clusterName).part("cloudConfig")?.part("openstack")
        let client = try OpenStackClient(
            context.requests,
            sessions: sessions,
            skippingVerification: settings?.flag("insecureSkipVerify") == true
        )
        var project = try await OpenStackProject(client: client, cluster: clusterName)
        project.networkID = try await context.specUnlessLost(of: clusterName)?.networkID
        return project
    }

    /// The spec names no region, so that counts as a part of the account.
    func location(of project: OpenStackProject) -> CloudLocation {
        CloudLocation(account: "\(project.id)@\(project.region)", region: project.region, noun: "Project")
    }

    func ownership(of found: Snapshot<OpenStackProject>) -> Ownership {
        let marked = found.all(Volume.self).first {
            OwnerMark($0.document.text("description"), of: found.account.cluster)?.rest.isEmpty == false
        }
        let anchor = marked ?? (found.own + found.others).first { $0.kind == Network.schema.kind }
        return OwnerMark.ownership(
            of: found.account.cluster,
            in: context.store.url,
            by: anchor,
            marked: anchor?.document["description"]?.string
        )
    }

    func objects(of model: LaunchModel, in project: OpenStackProject) async throws -> [Resource] {
        let router = model.spec.openStack.part("router")
        let balancer = model.spec.openStack.part("loadbalancer")
        var borrowed = OpenStackModel.Borrowed()
        // Without a setting, the router stays where it is, even if the cloud has got more external networks.
        borrowed.network = try await project.externalNetwork(
            of: model.spec,
            besideRouter: model.found(Router.self, project.dashed)
        )
        try await borrowed.findMachineNetwork(of: model, in: project)
        borrowed.balancerNetwork = borrowed.network
        if model.spec.api?.loadBalancer != nil, let stated = try await project.balancerNetwork(of: model.spec) {
            borrowed.balancerNetwork = stated
        }
        if let stated = router?.text("externalSubnet"), let network = borrowed.network {
            borrowed.gatewaySubnet = try await project.subnet(stated, of: network, in: "router.externalSubnet")
        }
        if let stated = balancer?.text("floatingSubnet"), let network = borrowed.balancerNetwork {
            borrowed.balancerSubnet = try await project.subnet(stated, of: network, in: "loadbalancer.floatingSubnet")
        }
        if let name = model.publicName, let zone = model.spec.dnsZone {
            borrowed.dnsZone = try await RecordSet.zones(in: project).first { $0.text("name") == "\(zone)." }?.text(
                "id"
            )
            guard borrowed.dnsZone != nil else {
                throw Failure.cloudRefused(
                    "spec.dnsZone: Designate has no zone \(zone) in this project",
                    hint: "see them with openstack zone list"
                )
            }
            if model.found(RecordSet.self, name) == nil {
                let sets = try await project.client.list(
                    "recordsets",
                    .dns,
                    "zones/\(borrowed.dnsZone ?? "")/recordsets"
                ).filter { $0["type"] == "NS" }
                try Delegation.refuse(name, in: zone, delegating: sets.map { String($0.text("name").dropLast()) })
            }
        }
        let objects = OpenStackModel(model: model, borrowed: borrowed, store: context.store.url).objects
        // What the cloud lacks is refused now, and not after the first machines have been launched.
        if borrowed.lacksRouter, objects.contains(where: { $0.kind == FloatingIP.schema.kind }) {
            throw Failure.cloudRefused(
                "spec.networkID: \(model.spec.networkID ?? "") has no router, which floating addresses need",
                hint: "add one that leads to the external network, or give each group associatePublicIp: false"
            )
        }
        for order in model.orders where model.isNew(order.machine.name) { try await project.requireZone(of: order) }
        for volume in objects where volume.kind == Volume.schema.kind && model.found(Volume.self, volume.name) == nil {
            try await project.requireVolumeZone(volume["availability_zone"])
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
        try await
            "\(project.flavor(of: order).text("name")) with \(project.image(of: order).text("name")) in \(order.machine.zone)"
    }

    /// Nova schedules by `hw_architecture`, and takes Glance's `architecture` for it; many images have neither.
    func imageArchitectures(of cluster: ResolvedCluster) async throws -> [String: Architecture] {
        let project = try await connect(to: cluster.name)
        var architectures: [String: Architecture] = [:]
        for name in Set(cluster.groups.compactMap(\.spec.image)).sorted() {
            let found = try await project.images(called: name)
            guard found.count == 1 else { continue }
            let property = ["hw_architecture", "architecture"].map { found[0].text($0) }.first { !$0.isEmpty } ?? ""
            let told = OpenStackProvider.architecture(inName: property)
            for group in cluster.groups where group.spec.image == name {
                try Self.check(group, whoseImageIsFor: property, told)
            }
            architectures[name] = told ?? OpenStackProvider.architecture(inName: found[0].text("name")) ?? .amd64
        }
        return architectures
    }

    /// A property that is none of Nova's architectures says nothing.
    private static func check(_ group: InstanceGroup, whoseImageIsFor property: String, _ told: Architecture?) throws {
        let subject = "InstanceGroup \(group.metadata.name): spec.image: \(group.spec.image ?? "") is for \(property)"
        if told == nil, property.lowercased().prefixMatch(of: /arm|i[3-6]86|mips|ppc|riscv|s390|sparc/) != nil {
            throw Failure.cloudRefused(subject, hint: "use an image with a 64-bit system for amd64 or arm64")
        }
        if let told, group.statedArchitectures?.contains(told) == false {
            throw Failure.cloudRefused(
                "\(subject), which \(InstanceGroup.architecturesPath) contradicts",
                hint: "remove the annotation, or use another image"
            )
        }
    }

    func imageName(of order: MachineOrder, in project: OpenStackProject) async throws -> String? {
        try await project.image(of: order).text("name")
    }

    /// What the controller and the CSI driver would otherwise guess, or not trust.
    func addonParameters(
        of cluster: ResolvedCluster,
        beside found: Snapshot<OpenStackProject>
    ) async throws -> [String: String] {
        let (project, spec) = (found.account, cluster.cluster.spec)
        var parameters: [String: String] = [:]
        // The file may have a private key too.
        let certificates =
            project.client.trust?.authorities.matches(of: /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/)
            ?? []
        if !certificates.isEmpty { parameters["authorities"] = certificates.map { "\($0.0)\n" }.joined() }
        guard spec.addonSettings.values["cloudControllerManager"] != nil || !spec.addonOverrides.isEmpty else {
            return parameters
        }
        let external = try await project.externalNetwork(of: spec, besideRouter: found.all(Router.self).first)
        parameters["floatingNetworkID"] = try await project.balancerNetwork(of: spec) ?? external
        // Unless it is told, the controller asks for amphora.
        let offered =
            try await unlessHidden { try await project.client.list("providers", .balancer, "providers") }?.map {
                $0.text("name")
            } ?? []
        if spec.balancerProvider == nil, !offered.contains("amphora"), offered.contains(LoadBalancer.Provider.ovn) {
            parameters["balancerProvider"] = LoadBalancer.Provider.ovn
        }
        return parameters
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
