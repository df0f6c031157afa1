// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import StateStore

/// The resources of clusters on DigitalOcean.
struct DigitalOceanCloud: TicketCloud {
    let name = DigitalOceanProvider().name
    let context: CloudContext
    let userDataLimit = 64 << 10
    let kinds: [AnyKind<DigitalOceanAccount>] = [
        AnyKind(VPC.self), AnyKind(Tag.self), AnyKind(Firewall.self), AnyKind(SSHKey.self), AnyKind(Volume.self),
        AnyKind(Droplet.self), AnyKind(LoadBalancer.self), AnyKind(DomainRecord.self),
    ]
    private let owners = Memo<JSONValue>()

    init(context: CloudContext) { self.context = context }

    func connect(to clusterName: String) async throws -> DigitalOceanAccount {
        var account = try DigitalOceanAccount(context.requests, cluster: clusterName)
        let owner = try await owners.value { [account] in try await account.call("GET", "account")["account"] ?? .null }
        account.region =
            if let place = context.place { place.region } else {
                (try? await context.spec(clusterName))?.subnets.first?.zone
            }
        // An account that has never been part of a team has only its own ID.
        account.team = owner["team"]?["uuid"]?.string ?? owner["uuid"]?.string
        return account
    }

    func location(of account: DigitalOceanAccount) -> CloudLocation {
        CloudLocation(account: account.team, region: account.region ?? "unknown", noun: "Team")
    }

    /// Without a VPC, the tag of kops shows that a cluster of that name exists.
    func ownership(of found: Snapshot<DigitalOceanAccount>) -> Ownership {
        let anchor =
            (found.own + found.others).first { $0.kind == VPC.schema.kind }
            ?? found.others.first { $0.kind == Tag.schema.kind }
        return OwnerMark.ownership(
            of: found.account.cluster,
            in: context.store.url,
            by: anchor,
            marked: anchor?.document["description"]?.string
        )
    }

    func objects(of model: LaunchModel, in account: DigitalOceanAccount) async throws -> [Resource] {
        if model.publicName != nil, let zone = model.spec.dnsZone,
            try await !DomainRecord.domains(in: account).contains(zone)
        {
            throw Failure.cloudRefused(
                "spec.dnsZone: the account has no domain \(zone)",
                hint: "see them with doctl compute domain list"
            )
        }
        return DigitalOceanModel(model: model, store: context.store.url).objects
    }

    func describe(_ order: MachineOrder, in account: DigitalOceanAccount) async throws -> String {
        try await account.verify(order)
        let password =
            order.cluster.sshCredential == nil ? "; without an SSH key, DigitalOcean emails you its password" : ""
        return
            "\(order.group.spec.machineType ?? "") with \(order.group.spec.image ?? "") in \(order.machine.zone)\(password)"
    }

    /// Others' resources would stop the deletion at the VPC, unless that is a default one, which stays.
    func checkDeletion(of found: Snapshot<DigitalOceanAccount>) async throws {
        guard let vpc = found.all(VPC.self).first, vpc.document["default"] != true else { return }
        let own = Set(found.own.map(\.id))
        let members = try await found.account.list("members", "vpcs/\(vpc.id)/members").filter {
            !own.contains(String($0.text("urn").split(separator: ":").last ?? ""))
        }
        // A droplet is a member for a moment after it is gone.
        let guests = members.filter { !$0.text("name").hasSuffix(".\(found.account.cluster)") }.map {
            "\($0.text("name")) (\($0.text("urn")))"
        }
        guard !guests.isEmpty else { return }
        throw Failure.cloudRefused(
            "the VPC \(vpc.name) is also used by \(guests.sorted().joined(separator: ", "))",
            hint: "delete them first, or the Services whose load balancers they are; nothing has been deleted"
        )
    }

    func apiBalancer(of clusterName: String) async throws -> String? {
        try await found([LoadBalancer.schema.kind], of: clusterName).first?.aliases.first
    }
}
