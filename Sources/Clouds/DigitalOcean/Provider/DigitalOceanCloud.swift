// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import ObjectStores
import Platform
import StateStore

/// The resources of clusters on DigitalOcean.
struct DigitalOceanCloud: TicketCloud, NetworkListing {
    let name = DigitalOceanProvider().name
    let context: CloudContext
    let userDataLimit = 64 << 10
    let kinds: [AnyKind<DigitalOceanAccount>] = [
        AnyKind(VPC.self), AnyKind(Tag.self), AnyKind(Firewall.self), AnyKind(SSHKey.self), AnyKind(Volume.self),
        AnyKind(Droplet.self), AnyKind(LoadBalancer.self), AnyKind(DomainRecord.self),
    ]
    private let owners = Memo<JSONValue>()
    private let pace: RequestPace

    init(context: CloudContext) {
        self.context = context
        // A token may make 250 calls in a minute, and the same command makes a few others.
        pace = RequestPace(perMinute: 240, on: context.requests.clock)
    }

    func connect(to clusterName: String) async throws -> DigitalOceanAccount {
        var account = try DigitalOceanAccount(context.requests, cluster: clusterName, pace: pace)
        let owner = try await owners.value { [account] in try await account.call("GET", "account").member("account") }
        let spec = try await context.specUnlessLost(of: clusterName)
        account.region = context.place?.region ?? spec?.subnets.first?.zone
        account.networkID = spec?.networkID
        // An account that has never been part of a team has only its own ID.
        account.team = try (owner["team"]?["uuid"] ?? owner.member("uuid")).string
        return account
    }

    func location(of account: DigitalOceanAccount) -> CloudLocation {
        CloudLocation(account: account.team, region: account.region ?? "unknown", noun: "Team")
    }

    /// Without a VPC, the tag of kops shows that a cluster of that name exists.
    func ownership(of found: Snapshot<DigitalOceanAccount>) -> Ownership {
        let marked = found.all(Volume.self).first {
            OwnerMark($0.document.text("description"), of: found.account.cluster)?.rest.isEmpty == false
        }
        let anchor =
            marked ?? (found.own + found.others).first { $0.kind == VPC.schema.kind }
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
        if let name = model.publicName, let zone = model.spec.dnsZone, model.found(DomainRecord.self, name) == nil {
            let cuts = try await account.list("domain_records", "domains/\(zone)/records").filter { $0["type"] == "NS" }
            try Delegation.refuse(name, in: zone, delegating: cuts.map { "\($0.text("name")).\(zone)" })
        }
        try await VPC.requireRoom(for: model, in: account)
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
    func imageName(of order: MachineOrder, in account: DigitalOceanAccount) async throws -> String? {
        guard let id = order.group.spec.image, Int(id) != nil else { return nil }
        return try await account.image(id).map { "\($0.text("distribution")) \($0.text("name"))" }
    }

    func networks() async throws -> [IPv4CIDR] {
        try await DigitalOceanAccount(context.requests, cluster: "", pace: pace).list(VPC.path, VPC.path).compactMap {
            IPv4CIDR($0.text("ip_range"))
        }
    }

    func apiBalancer(of clusterName: String) async throws -> String? {
        try await found([LoadBalancer.schema.kind], of: clusterName).first?.aliases.first
    }
}

extension DigitalOceanCloud: NetworkFinding {
    /// A VPC has no subnets here.
    func network(_ id: String?, subnets: [String], for clusterName: String) async throws -> FoundNetwork {
        let all = try await connect(to: clusterName).list(VPC.path, VPC.path)
        guard let id, let vpc = all.first(where: { $0.text("id") == id }) else {
            let reason = id.map { "there is no VPC \($0)" } ?? "is missing"
            throw Failure.cloudRefused("spec.networkID: \(reason)", hint: "use an ID that doctl vpcs list shows")
        }
        return FoundNetwork(id: id, ranges: [IPv4CIDR(vpc.text("ip_range"))].compactMap(\.self), subnets: [])
    }
}
