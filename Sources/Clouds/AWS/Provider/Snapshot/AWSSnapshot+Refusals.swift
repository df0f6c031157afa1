// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core
import Platform

extension AWSSnapshot {
    /// What an update may change or delete: never the VPC, or a volume or IPv6 that has left the spec.
    func managed(besides declared: [Target.Object]) throws -> [Target.Object] {
        let references = Set(declared.map { $0.reference })
        let lookalikes = self.lookalikes
        let objects = self.objects.filter {
            references.contains($0.reference) || !lookalikes.contains("\($0.reference)")
        }
        let surplus = objects.filter { !references.contains($0.reference) }
        if let stranger = surplus.lazy.compactMap({ $0 as? VPC }).first {
            throw Failure(
                .permanent,
                code: "aws-unexpected-object",
                "\(stranger.id) has the tags of \(account.names.cluster), but its spec names another VPC",
                hint: "undo the change to the spec, or remove the tags that name the cluster from that VPC"
            )
        }
        let wanted = declared.compactMap { ($0 as? Subnet).flatMap { IPv4CIDR($0.cidr) } }
        for case let subnet as Subnet in surplus {
            guard let cidr = IPv4CIDR(subnet.cidr) else { continue }
            if let machine = inventory.machines.first(where: { IPv4Address($0.address).map(cidr.contains) == true }) {
                let hint = "put it back, move the groups to other subnets, and replace their machines first"
                throw SharedResources.refusal(
                    "subnets",
                    "\(subnet.name) is missing, but \(machine.name) runs in it",
                    hint
                )
            }
            guard wanted.contains(where: cidr.overlaps) else { continue }
            let hint = "a subnet cannot be renamed; remove it in one update, and add the new one in the next"
            throw SharedResources.refusal("subnets", "\(subnet.name) is missing, but still has \(cidr)", hint)
        }
        // No tag tells the cluster's IPv6 block and routes from an operator's, and Amazon gives no block back.
        let kept: Set<String> = [EBSVolume.kind, IPv6Block.kind, IPv6Route.kind, EgressOnlyGateway.kind]
        return objects.filter { object in
            if references.contains(object.reference) { return true }
            return !kept.contains(object.reference.kind) && (object as? CIDRBlock)?.isMarked != false
        }
    }

    /// What the spec names by its ID counts as somebody else's, so the cluster's own would be deleted as surplus.
    func refuseOwnIDs(in resources: [any AWSResource]) async throws {
        let profiles = (objects + resources.map { $0.erased }).compactMap { ($0 as? InstanceProfile)?.name }
        for resource in resources {
            let links = resource.attributes.filter { !$0.key.hasSuffix("tags") }.values
            for id in links.flatMap(\.texts) {
                let profile = profiles.first { id.contains(":instance-profile/") && id.hasSuffix("/\($0)") }
                let name = if let profile { profile } else { await account.name(of: id) }
                guard name != id else { continue }
                throw Failure(
                    .permanent,
                    code: "aws-unfit",
                    "the spec names \(id) for \(resource.reference), but that is the cluster's own \(name)",
                    hint: "remove it from the spec, or name a resource of your own"
                )
            }
        }
    }

    func refuseTakenNames(of resources: [Target.Object], in zone: (id: String, name: String)?) async throws {
        let existing = Set(objects.map { $0.reference })
        let missing = resources.filter { !existing.contains($0.reference) }
        try await cloud.nameConflicts.check(missing, in: account)
        let taken = await account.taken
        if let rival = resources.first(where: { taken.contains(.reference($0.reference)) })?.reference {
            throw Failure(
                .permanent,
                code: "aws-unfit",
                "metadata.name: the cluster would need \(rival), which belongs to somebody else",
                hint: "choose a name that no cluster in any region has, even with dashes for its dots"
            )
        }
        for case let record as DNSRecord in missing {
            do {
                try await zone.map { Route53Zone(id: $0.id, name: $0.name, client: account.client) }?.requireAuthority(
                    over: [record.host])
            } catch var failure as Failure {
                failure.message = "spec.dnsZone: \(failure.message)"
                throw failure
            }
            guard try await record.namesake(in: account) != nil else { continue }
            let hint = "delete that record, or choose another name"
            throw SharedResources.refusal("dnsZone", "\(record.host) already leads to something else", hint)
        }
    }
}

extension AttributeValue {
    fileprivate var texts: [String] {
        switch self {
        case .text(let text): [text]
        case .list(let values): values.flatMap(\.texts)
        case .map(let values): values.values.flatMap(\.texts)
        case .number, .flag, .file, .unknown, .reference: []
        }
    }
}
