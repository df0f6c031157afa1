// SPDX-License-Identifier: Apache-2.0

import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// What else there is in a cluster's network when it is deleted.
extension OpenStackCloud {
    /// A floating address that the controller has not allocated itself is only freed.
    ///
    /// - Source: the names and descriptions in `pkg/openstack/loadbalancer.go` of kubernetes/cloud-provider-openstack.
    func serviceResources(beside found: Snapshot<OpenStackProject>) async throws -> [ServiceResource] {
        let project = found.account
        let spec = try await context.specUnlessLost(of: project.cluster)
        let subnets = found.all(Subnet.self).map(\.id)
        var balancers: [JSONValue] = []
        for balancer in try await unlessHidden({ try await LoadBalancer.documents(in: project) }) ?? []
        where balancer.text("name").hasPrefix("kube_service_") {
            // Its name does not tell, since another cluster in an existing network may have the same one.
            let isInside = subnets.contains(balancer.text("vip_subnet_id"))
            if try await isInside ? true : leads(balancer, toPortsOf: found) { balancers.append(balancer) }
        }
        let addresses = try await FloatingIP.documents(in: project).filter { address in
            balancers.contains { $0["vip_port_id"] == address["port_id"] }
                && address.text("description").hasPrefix("Floating IP for Kubernetes external service")
        }
        let attached = found.all(Port.self).flatMap { $0.document.list("security_groups") }
        let name = spec?.addonSettings.part("cloudControllerManager")?.text("clusterName") ?? project.cluster
        let groups = try await SecurityGroup.documents(in: project).filter { group in
            let isNamed = !subnets.isEmpty && group.text("description").hasSuffix(" in cluster \(name)")
            let isAttached = attached.contains(.string(group.text("id")))
            return group.text("name").hasPrefix("lb-sg-") && (isNamed || isAttached)
        }
        func resource<Kind: OpenStackKind>(
            _ kind: Kind.Type,
            _ document: JSONValue,
            named member: String
        ) -> ServiceResource {
            let object = Kind.found(document.text(member), id: document.text("id"), document)
            var resource = ServiceResource(object.kind, object.name, id: object.id) {
                try await Kind.delete(object, in: project)
            }
            resource.isDeletedLast = object.kind == SecurityGroup.schema.kind
            return resource
        }
        return addresses.map { resource(FloatingIP.self, $0, named: "floating_ip_address") }
            + balancers.map { resource(LoadBalancer.self, $0, named: "name") }
            + groups.map { resource(SecurityGroup.self, $0, named: "name") }
    }

    private func leads(_ balancer: JSONValue, toPortsOf found: Snapshot<OpenStackProject>) async throws -> Bool {
        let own = found.all(Port.self).flatMap { $0.document.list("fixed_ips") }
        for pool in balancer.list("pools") {
            let members = try await unlessAbsent {
                try await found.account.client.list("members", .balancer, "pools/\(pool.text("id"))/members")
            }
            for member in members ?? [] {
                // Two networks may have the same range.
                let subnet = member["subnet_id"]?.string ?? balancer.text("vip_subnet_id")
                if own.contains(where: { $0["ip_address"] == member["address"] && $0.text("subnet_id") == subnet }) {
                    return true
                }
            }
        }
        return false
    }

    func claimedVolumes(beside found: Snapshot<OpenStackProject>) async throws -> [String] {
        let project = found.account
        let name = try await context.settings(of: project.cluster).part("cloudConfig")?.part("openstack")?.part(
            "blockStorage"
        )?.text("clusterName")
        let own = Set(found.own.map(\.id))
        return try await Volume.documents(in: project).filter { volume in
            // A server's root volume is deleted with it.
            let isAttached =
                volume["bootable"] != "true"
                && volume.list("attachments").contains { own.contains($0.text("server_id")) }
            let isMarked = volume["metadata"]?["cinder.csi.openstack.org/cluster"]?.string == name ?? project.cluster
            return !own.contains(volume.text("id")) && (isMarked || isAttached)
        }.map { "volume \($0.text("name")) (\($0.text("id")))" }.sorted()
    }

    func checkDeletion(of found: Snapshot<OpenStackProject>, with services: [ServiceResource]) async throws {
        guard let network = found.all(Network.self).first else { return }
        let own = Set(found.own.map(\.id))
        let balancers = found.all(LoadBalancer.self).map(\.id) + services.map(\.id)
        let ports = try await found.account.client.list("ports", .network, "ports", query: ["network_id": network.id])
        let guests = ports.filter { port in
            // Octavia gives its own machines ports too.
            let isOfBalancer =
                balancers.contains { (port.text("device_id") + port.text("name")).contains($0) }
                || port.text("name").hasPrefix("octavia-lb-vrrp-") || port["device_owner"] == "ovn-lb-hm:distributed"
            return !own.contains(port.text("id")) && !port.text("device_owner").hasPrefix("network:") && !isOfBalancer
        }
        guard !guests.isEmpty else { return }
        let names = guests.map { "\($0.text("id")) (\($0.text("name")))" }.sorted().joined(separator: ", ")
        throw Failure.cloudRefused(
            "the network \(network.name) is also used by the ports \(names)",
            hint: "delete or move what they belong to first; nothing has been deleted"
        )
    }
}
