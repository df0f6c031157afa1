// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The objects that a cluster needs on DigitalOcean.
struct DigitalOceanModel {
    let model: LaunchModel
    let store: String

    private var spec: ClusterSpec { model.spec }
    private var names: DigitalOceanNames { DigitalOceanNames(cluster: model.cluster.name) }
    private var region: String { spec.subnets[0].zone }
    private var vpcName: String { "vpc-\(names.dashed)" }

    private var network: AttributeValue { spec.networkID.map(AttributeValue.text) ?? VPC.reference(vpcName) }

    var objects: [Resource] {
        // No droplet runs without its firewall.
        let first = InstanceRole.allCases.map(firewall) + keys
        let droplets = model.machines(after: first) {
            [
                "vpc_uuid": network,
                "tags": .references(names.tags(of: $0.machine.role).map(Tag.reference)),
            ]
        }
        // A droplet's own tag is created with it.
        let own = model.orders.map(\.machine.name).filter { !model.isNew($0) }.compactMap {
            model.found(Droplet.self, $0)?["own_tag"]
        }
        let all = Set(InstanceRole.allCases.flatMap(names.tags) + own.filter { !$0.isEmpty })
        let tags = all.sorted().map { Tag.declared($0, [:]) }
        return (spec.networkID == nil ? [vpc] : []) + tags + first + volumes + droplets + balancer + record
    }

    private var vpc: Resource {
        var vpc = VPC.declared(
            vpcName,
            ["name": .text(vpcName), "region": .text(region), "ip_range": .text(model.cluster.networkCIDR.description)]
        )
        vpc.creationMembers = [
            "description": JSONValue.string(OwnerMark(names.cluster, "vpc", store: store).description)
        ]
        return vpc
    }

    private func firewall(of role: InstanceRole) -> Resource {
        Firewall.declared(
            names.firewall(of: role),
            [
                "tags": .references([Tag.reference(names.tag(of: role))]), "outbound_rules": .texts(Firewall.outbound),
                "inbound_rules": .texts(
                    model.firewall(of: role).map { Firewall.text(of: $0, behind: names.tag(of: role)) }
                ),
            ]
        )
    }

    /// A key that the account has already is only borrowed.
    private var keys: [Resource] {
        guard let key = model.cluster.sshCredential, model.found(SSHKey.self, key.fingerprint)?.isOwn != false else {
            return []
        }
        var declared = SSHKey.declared(key.fingerprint, [:])
        declared.creationMembers =
            ["name": "kubernetes.\(names.cluster)-\(key.fingerprint)", "public_key": .string(key.line)]
        return [declared]
    }

    private var volumes: [Resource] {
        model.volumes.map { stated in
            var volume = Volume.declared(
                stated.name,
                ["size_gigabytes": .number(stated.size), "region": .text(region)]
            )
            // Without a VPC of its own, these say which state store the cluster belongs to.
            let mark =
                spec.networkID == nil
                ? OwnerMark(names.cluster, stated.name) : OwnerMark(names.cluster, stated.name, store: store)
            volume.creationMembers =
                [
                    "name": .string(names.volume(stated.name)),
                    "description": .string(mark.description),
                ]
            return volume
        }
    }

    private var balancer: [Resource] {
        guard let stated = spec.api?.loadBalancer else { return [] }
        let name = "api-\(names.dashed)"
        let port = AttributeValue.number(model.cluster.network.apiPort)
        // Machines reach the load balancer too, so their own network is admitted.
        let sources =
            spec.kubernetesApiAccess.contains("0.0.0.0/0")
            ? [] : spec.kubernetesApiAccess.filter { IPv4CIDR($0) != nil } + [model.cluster.networkCIDR.description]
        var balancer = LoadBalancer.declared(
            name,
            [
                "vpc_uuid": network,
                "network": .text(stated.scope == .internal ? "INTERNAL" : "EXTERNAL"),
                "tag": Tag.reference(names.tag(of: .controlPlane)),
                "status": .text("active"), "firewall.allow": .texts(sources.map { "cidr:\($0)" }),
                "forwarding_rules": .blocks([
                    [
                        "entry_protocol": .text("tcp"), "entry_port": port, "target_protocol": .text("tcp"),
                        "target_port": port,
                    ]
                ]),
                "health_check.protocol": .text("tcp"), "health_check.port": port,
                "health_check.check_interval_seconds": .number(5), "health_check.healthy_threshold": .number(2),
            ]
        )
        // Declaring that it has not failed is what replaces one that has.
        if model.found(LoadBalancer.self, name)?.isSet("failed") == true {
            balancer.attributes["failed"] = .flag(false)
        }
        balancer.creationMembers = ["name": .string(name), "region": .string(region)]
        return [balancer]
    }

    /// The name leads to the load balancer, or else to the control planes.
    private var record: [Resource] {
        guard let name = model.publicName, !balancer.isEmpty || !model.cluster.isParked else { return [] }
        let targets =
            balancer.first.map { [AttributeValue.reference($0.reference)] }
            ?? model.controlPlanes.map { Droplet.reference($0.name) }
        return [DomainRecord.declared(name, ["domain": .text(spec.dnsZone ?? ""), "addresses": .references(targets)])]
    }
}
