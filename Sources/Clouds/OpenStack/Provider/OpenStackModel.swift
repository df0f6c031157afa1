// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The objects that a cluster needs in OpenStack, with the names that kops gives them.
struct OpenStackModel {
    /// The IDs of what the cluster borrows.
    struct Borrowed {
        /// `nil` in a cloud without an external network.
        var network: String?
        var gatewaySubnet: String?
        var balancerNetwork: String?
        var balancerSubnet: String?
        var dnsZone: String?
        /// The existing network, and its subnets by their names in the spec; `nil` and empty if the cluster has its own.
        var machineNetwork: String?
        var lacksRouter = false
        var subnets: [String: String] = [:]
    }

    let model: LaunchModel
    let borrowed: Borrowed
    let store: String

    var spec: ClusterSpec { model.spec }
    private var name: String { model.cluster.name }
    private var dashed: String { name.replacing(".", with: "-") }
    var settings: CloudSettings { spec.openStack }

    var objects: [Resource] {
        let shared = network + groups + keys
        let ports = model.orders.flatMap(addresses)
        let servers = model.machines(after: shared) { order in
            let own = [
                "KubernetesCluster": name, "k8s": name, "KopsInstanceGroup": order.machine.instanceGroup,
                "KopsRole": order.machine.role == .node ? "Node" : "ControlPlane",
            ]
            return [
                "port": Port.reference(order.machine.name),
                "metadata": .texts(byKey: order.machine.labels.merging(own) { $1 }),
            ]
        }
        // What the load balancer and the name refer to has to be declared, although it stays as it is.
        let staying = model.controlPlanes.filter { plane in !model.orders.contains { $0.machine.name == plane.name } }
            .flatMap { [model.found(Port.self, $0.name), model.found(FloatingIP.self, $0.name)] }.compactMap {
                $0.map { Resource(kind: $0.kind, name: $0.name) }
            }
        let front = ports + staying + balancer(among: ports + staying)
        return shared + InstanceRole.allCases.map(firewall) + volumes + servers + front + record(among: front)
    }

    func subnet(_ name: String) -> AttributeValue {
        borrowed.subnets[name].map(AttributeValue.text) ?? Subnet.reference(name)
    }

    private var network: [Resource] {
        guard borrowed.machineNetwork == nil else { return [] }
        var network = Network.declared(name, ["name": .text(name), "admin_state_up": .flag(true)])
        network.creationMembers = hints(in: "network").merging([
            "description": .string(OwnerMark(name, name, store: store).description)
        ]) { $1 }
        let servers =
            settings.part("router")?.text("dnsServers")?.split { $0 == "," || $0 == " " }.map(String.init) ?? []
        let subnets = spec.subnets.map { stated in
            var subnet = Subnet.declared(
                stated.name,
                [
                    "name": .text("\(stated.name).\(name)"), "network_id": Network.reference(name),
                    "cidr": .text(stated.cidr?.description ?? ""),
                    "enable_dhcp": .flag(true), "dns_nameservers": .texts(servers),
                ]
            )
            subnet.creationMembers = ["ip_version": 4]
            return subnet
        }
        guard let external = borrowed.network else { return [network] + subnets }
        // Other people's subnets may use the router too.
        let guests =
            model.found(Router.self, dashed)?.attributes["subnets"]?.referenced.filter(\.references.isEmpty) ?? []
        var router = Router.declared(
            dashed,
            [
                "name": .text(dashed), "external_gateway_info": .text(external),
                "subnets": .references(subnets.map { .reference($0.reference) } + guests),
            ]
        )
        router.creationMembers = hints(in: "router")
        router.creationMembers["external_gateway_info"] = borrowed.gatewaySubnet.map {
            ["network_id": .string(external), "external_fixed_ips": [["subnet_id": .string($0)]]]
        }
        return [network, router] + subnets
    }

    private func hints(in part: String) -> [String: JSONValue] {
        settings.part(part)?.values["availabilityZoneHints"].map { ["availability_zone_hints": $0] } ?? [:]
    }

    private func firewall(of role: InstanceRole) -> Resource {
        SecurityGroup.declared(
            role.rawValue,
            [
                "name": .text("\(role == .node ? "nodes" : "masters").\(name)"),
                "rules": .texts(model.firewall(of: role).map(SecurityGroup.text)),
            ]
        )
    }

    /// The policy is soft by default, since a hard one refuses more machines than there are hosts.
    private var groups: [Resource] {
        model.cluster.groups.map {
            ServerGroup.declared(
                $0.metadata.name,
                ["policy": .text($0.metadata.annotations[ServerGroup.annotation] ?? "soft-anti-affinity")]
            )
        }
    }

    private var keys: [Resource] {
        guard let key = model.cluster.sshCredential else { return [] }
        var pair = KeyPair.declared(KeyPair.name(of: key, in: name), [:])
        pair.creationMembers = ["public_key": .string(key.line)]
        return [pair]
    }

    /// A volume is in its machine's zone, unless Cinder has other zones than Nova.
    private var volumes: [Resource] {
        let storage = settings.part("blockStorage")
        return model.volumes.map { volume in
            let member = spec.etcdClusters.flatMap { etcd in
                etcd.etcdMembers.filter { "\($0.name).etcd-\(etcd.name)" == volume.name }
            }.first
            let zone =
                storage?.text("override-volume-az") ?? (storage?.flag("ignore-volume-az") == true ? nil : volume.zone)
            let attributes: [String: AttributeValue?] = [
                "name": .text("\(volume.name).\(name)"), "size": .number(volume.size),
                "metadata": .texts(byKey: spec.cloudLabels.merging(volume.labels) { $1 }),
                "availability_zone": zone.map(AttributeValue.text),
                "volume_type": member?.cloudSettings.text("volumeType").map(AttributeValue.text),
            ]
            var declared = Volume.declared(volume.name, attributes.compactMapValues(\.self))
            // Without a network of its own, these say which state store the cluster belongs to.
            if borrowed.machineNetwork != nil {
                declared.creationMembers["description"] = .string(
                    OwnerMark(name, volume.name, store: store).description
                )
            }
            return declared
        }
    }

    /// A machine's port, and its floating address if it is to have one.
    private func addresses(of order: MachineOrder) -> [Resource] {
        let machine = order.machine.name
        let old = model.found(Port.self, order.machine.name)
        // Controllers and people may add groups of their own.
        let added = old?.attributes["security_groups"]?.referenced.filter(\.references.isEmpty) ?? []
        var port = Port.declared(
            machine,
            [
                "name": .text("port-\(machine)-\(dashed)"),
                "network_id": borrowed.machineNetwork.map(AttributeValue.text) ?? Network.reference(name),
                "security_groups": .references([SecurityGroup.reference(order.machine.role.rawValue)] + added),
            ]
        )
        // A port that is in use keeps its subnet, since another one would replace its server.
        if old == nil || model.isNew(machine) { port.attributes["subnet_id"] = subnet(order.subnet.name) }
        let isPublic =
            order.subnet.type != .private && order.group.spec.cloudSettings.flag("associatePublicIp") != false
        guard isPublic, let external = borrowed.network else { return [port] }
        return [port, floatingIP(machine, of: port, in: external)]
    }

    func floatingIP(_ name: String, of holder: Resource, in network: String) -> Resource {
        var address = FloatingIP.declared(
            name,
            ["floating_network_id": .text(network), "port_id": .reference(holder.reference)]
        )
        if borrowed.machineNetwork == nil { address.attributes["router_id"] = Router.reference(dashed) }
        return address
    }
}
