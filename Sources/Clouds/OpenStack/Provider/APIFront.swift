// SPDX-License-Identifier: Apache-2.0

import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The way in which operators reach the API servers: a load balancer, and a name.
extension OpenStackModel {
    func balancer(among ports: [Resource]) -> [Resource] {
        guard let stated = spec.api?.loadBalancer else { return [] }
        let own = settings.part("loadbalancer")
        let monitor = settings.part("monitor")
        let planes = model.controlPlanes.map(\.name)
        // Machines reach the load balancer too, so their own network is admitted.
        let sources =
            spec.kubernetesApiAccess.contains("0.0.0.0/0")
            ? [] : spec.kubernetesApiAccess.compactMap { IPv4CIDR($0) } + [model.cluster.networkCIDR]
        let old = model.found(LoadBalancer.self, LoadBalancer.name).flatMap {
            $0.isSet("failed") ? nil : $0["provider"]
        }
        let provider = spec.balancerProvider ?? old
        let attributes: [String: AttributeValue?] = [
            "vip_subnet_id": subnet((spec.subnets.first { $0.type != .private } ?? spec.subnets[0]).name),
            "provider": spec.balancerProvider.map(AttributeValue.text),
            "flavor_id": own?.text("flavorID").map(AttributeValue.text),
            // Declaring that it has not failed is what replaces one that has.
            "failed": model.found(LoadBalancer.self, LoadBalancer.name)?.isSet("failed") == true ? .flag(false) : nil,
            "listener.protocol_port": .number(model.cluster.network.apiPort),
            // While the provider is not known, these two are left to the creation.
            "listener.allowed_cidrs": provider.map {
                .texts($0 == LoadBalancer.Provider.ovn ? [] : sources.map(\.description))
            },
            "pool.lb_algorithm": (own?.text("method") ?? provider.map(LoadBalancer.Provider.method)).map(
                AttributeValue.text
            ),
            "healthmonitor.delay": .number(monitor?.seconds("delay") ?? 10),
            "healthmonitor.timeout": .number(monitor?.seconds("timeout") ?? 5),
            "healthmonitor.max_retries": .number(monitor?.number("maxRetries") ?? 3),
            "members": .references(
                ports.filter { $0.kind == Port.schema.kind && planes.contains($0.name) }.map {
                    .reference($0.reference)
                }
            ),
        ]
        var balancer = LoadBalancer.declared(LoadBalancer.name, attributes.compactMapValues(\.self))
        balancer.creationMembers["allowed_cidrs"] = .array(
            Set(sources.map(\.description)).sorted().map(JSONValue.string)
        )
        guard stated.scope == .public, let external = borrowed.balancerNetwork else { return [balancer] }
        var address = floatingIP(LoadBalancer.name, of: balancer, in: external)
        address.creationMembers["subnet_id"] = borrowed.balancerSubnet.map(JSONValue.string)
        return [balancer, address]
    }

    /// The name leads to the load balancer or else to the control planes, each by its floating address if it has one.
    func record(among objects: [Resource]) -> [Resource] {
        guard let publicName = model.publicName else { return [] }
        // A set needs at least one address.
        guard spec.api?.loadBalancer != nil || !model.cluster.isParked else { return [] }
        let holders = spec.api?.loadBalancer == nil ? model.controlPlanes.map(\.name) : [LoadBalancer.name]
        let targets = holders.compactMap { holder in objects.last { $0.name == holder } }
        var record = RecordSet.declared(
            publicName,
            [
                "zone_name": .text("\(spec.dnsZone ?? "")."), "ttl": .number(60),
                "records": .references(targets.map { .reference($0.reference) }),
            ]
        )
        record.creationMembers["zone_id"] = borrowed.dnsZone.map(JSONValue.string)
        return [record]
    }
}
