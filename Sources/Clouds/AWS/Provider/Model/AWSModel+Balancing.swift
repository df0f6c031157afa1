// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension AWSModel {
    /// A balanced service as the spec declares it.
    struct DeclaredService {
        let service: BalancedService
        let balancer: LoadBalancerSpec
        let port: Int
        /// The networks that may use it.
        let clients: [String]
        let groups: [InstanceGroup]
        /// Its DNS name, and the field that has it.
        let host: (name: String?, field: String)
    }

    var balancedServices: [DeclaredService] {
        let api = spec.api?.loadBalancer.map { balancer in
            DeclaredService(
                service: .api,
                balancer: balancer,
                port: cluster.network.apiPort,
                clients: spec.kubernetesApiAccess,
                groups: cluster.groups.filter { $0.spec.role.role == .controlPlane },
                host: (spec.masterPublicName, "masterPublicName")
            )
        }
        let bastion = DeclaredService(
            service: .bastion,
            balancer: spec.topology?.bastion?.loadBalancer ?? LoadBalancerSpec(),
            port: 22,
            clients: spec.sshAccess,
            groups: cluster.bastions,
            host: (spec.topology?.bastion?.bastionPublicName, "topology.bastion.bastionPublicName")
        )
        return [api, bastion].compactMap(\.self).filter { !$0.groups.isEmpty }
    }

    func balancing() throws -> [any AWSResource] {
        try balancedServices.flatMap { declared -> [any AWSResource] in
            let record = try record(of: declared)
            let balancer = balancer(of: declared, record: record)
            var all: [(any AWSResource)?] = [balancer, balancer.settings]
            for group in targetGroups(of: declared) {
                all += [group, listener(of: declared, to: group)] as [(any AWSResource)?]
            }
            all.append(record)
            return all.compactMap { $0 }
        }
    }

    /// With a certificate there is a second one, to which the load balancer speaks TLS itself.
    func targetGroups(of declared: DeclaredService) -> [TargetGroup] {
        func group(_ name: String, _ transport: String) -> TargetGroup {
            TargetGroup(name: name, vpc: vpc, port: declared.port, tags: tags(name), transport: transport)
        }
        let plain = group(declared.service.targetGroup(of: cluster.name), "TCP")
        guard declared.balancer.sslCertificate != nil else { return [plain] }
        return [plain, group(BalancedService.tlsTargetGroup(of: cluster.name), "TLS")]
    }

    private func listener(of declared: DeclaredService, to group: TargetGroup) -> Listener {
        let (name, stated) = (declared.service.balancer(of: cluster.name), declared.balancer)
        guard group.transport == "TLS", let certificate = stated.sslCertificate else {
            return Listener(
                balancer: name,
                port: stated.passthroughPort ?? declared.port,
                target: .own(name: group.name)
            )
        }
        let tls = Listener.TLS(certificate: certificate, policy: stated.sslPolicy ?? Listener.TLS.defaultPolicy)
        return Listener(balancer: name, port: declared.port, target: .own(name: group.name), tls: tls)
    }

    private func settings(of declared: DeclaredService) -> BalancerSettings? {
        let stated = declared.balancer
        guard stated.crossZoneLoadBalancing != nil || stated.accessLog != nil else { return nil }
        return BalancerSettings(
            name: declared.service.balancer(of: cluster.name),
            crossesZones: stated.crossZoneLoadBalancing ?? false,
            log: stated.accessLog.map { (bucket: $0.bucket, prefix: $0.bucketPrefix ?? "") }
        )
    }

    /// A load balancer only reaches machines in its own zones, and costs money in each.
    private func balancer(of declared: DeclaredService, record: DNSRecord?) -> LoadBalancer {
        let name = declared.service.balancer(of: cluster.name)
        let zones = Set(declared.groups.flatMap(spec.zones(of:)))
        let shared = declared.balancer.additionalSecurityGroups.map { Link<SecurityGroup>.shared(id: $0) }
        let firewall = declared.balancer.securityGroupOverride ?? declared.service.securityGroup(of: cluster.name)
        let chosen: [SubnetSpec] = spec.subnets(of: declared.balancer)
        let subnets: [SubnetSpec] =
            chosen.isEmpty ? zones.compactMap { subnet(for: name, in: $0, facing: declared.balancer.scope) } : chosen
        var addresses: [Link<Subnet>: String] = [:]
        for subnet in chosen {
            let stated = declared.balancer.subnets.first { $0.name == subnet.name }
            addresses[link(to: subnet)] = stated?.allocationID ?? stated?.privateIPv4Address
        }
        return LoadBalancer(
            name: name,
            isInternal: declared.balancer.scope == .internal,
            subnets: Links(subnets.map(link)),
            securityGroups: Links(shared + [SecurityGroup.link(firewall)]),
            gateway: ownGateway,
            tags: tags("\(declared.service.rawValue).\(cluster.name)").adding(
                record.map { [DNSRecord.tag: $0.name] } ?? [:]
            ),
            addresses: addresses,
            settings: settings(of: declared)
        )
    }

    private func record(of declared: DeclaredService) throws -> DNSRecord? {
        guard let zone = sharedResources.zone, let host = declared.host.name else { return nil }
        guard ".\(host)".hasSuffix(".\(zone.name)") else {
            throw SharedResources.refusal(declared.host.field, "\(host) is not in the hosted zone \(zone.name)")
        }
        return DNSRecord(zone: zone.id, host: host, balancer: declared.service.balancer(of: cluster.name))
    }
}
