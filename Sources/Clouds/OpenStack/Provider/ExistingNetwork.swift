// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

extension OpenStackModel.Borrowed {
    /// Looks up the existing network that a spec names; throws if it does not fit, or if the cluster is in another one.
    mutating func findMachineNetwork(of model: LaunchModel, in project: OpenStackProject) async throws {
        let own = model.all(Network.self).first
        if let stated = model.spec.networkID {
            if let own { throw own.refusal(ofNetwork: stated, insteadOf: own.id) }
            // Without a filter, the networks that other projects share are listed too.
            let found = try Self.one(
                stated,
                among: await project.client.list("networks", .network, "networks"),
                in: "networkID"
            )
            guard !found.text("description").hasPrefix("kopslite ") else {
                throw Failure.cloudRefused(
                    "spec.networkID: \(stated) is deleted with the cluster that has created it",
                    hint: "name a network that belongs to no cluster"
                )
            }
            machineNetwork = found.text("id")
            // Addresses on an external network need no floating ones, and cannot have any.
            if found["router:external"] == true { network = nil }
            // The ports of a router in another project's network cannot be seen.
            if found.text("project_id") == project.id {
                let ports = try await project.client.list(
                    "ports",
                    .network,
                    "ports",
                    query: ["network_id": found.text("id")]
                )
                lacksRouter = !ports.contains { $0.text("device_owner").contains("router") }
            }
            try await findSubnets(of: model, in: project)
        }
        // A port in another network would replace its server, whatever that runs.
        if let port = model.all(Port.self).first(where: { $0.document.text("network_id") != machineNetwork ?? own?.id })
        {
            throw port.refusal(ofNetwork: model.spec.networkID, insteadOf: port.document.text("network_id"))
        }
    }

    private mutating func findSubnets(of model: LaunchModel, in project: OpenStackProject) async throws {
        let all = try await project.client.list(
            "subnets",
            .network,
            "subnets",
            query: ["network_id": machineNetwork ?? ""]
        )
        for (number, subnet) in model.spec.subnets.enumerated() {
            let found = try Self.one(subnet.id ?? "", among: all, in: "subnets[\(number)].id")
            guard IPv4CIDR(found.text("cidr")).map(model.cluster.networkCIDR.contains) == true else {
                throw Failure.cloudRefused(
                    "spec.networkCIDR: it does not contain \(found.text("cidr")), the range of the subnet \(subnet.id ?? "")",
                    hint: "set it to a range that contains all the cluster's subnets"
                )
            }
            subnets[subnet.name] = found.text("id")
        }
    }

    fileprivate static func one(_ stated: String, among all: [JSONValue], in field: String) throws -> JSONValue {
        let found = all.filter { [$0.text("id"), $0.text("name")].contains(stated) }
        guard found.count == 1 else {
            throw Failure.cloudRefused(
                "spec.\(field): \(found.isEmpty ? "nothing is called" : "several are called") \(stated)",
                hint:
                    "use one of \(all.prefix(20).map { "\($0.text("id")) (\($0.text("name")))" }.joined(separator: ", "))"
            )
        }
        return found[0]
    }
}

extension OpenStackCloud: NetworkFinding {
    /// The cluster trusts its whole range, so one that spans several subnets is left to the operator.
    func network(_ id: String?, subnets: [String], for clusterName: String) async throws -> FoundNetwork {
        let client = try await connect(to: clusterName).client
        var query: [String: String] = [:]
        if let id {
            let networks = try await client.list("networks", .network, "networks")
            query["network_id"] = try OpenStackModel.Borrowed.one(id, among: networks, in: "networkID").text("id")
        }
        let all = try await client.list("subnets", .network, "subnets", query: query)
        let listed = try subnets.enumerated().map {
            try OpenStackModel.Borrowed.one($1, among: all, in: "subnets[\($0)].id")
        }
        let found = zip(subnets, listed).map { FoundNetwork.Subnet(id: $0, zone: nil, cidr: IPv4CIDR($1.text("cidr"))) }
        let ranges = Set(subnets).count == 1 ? found.prefix(1).compactMap(\.cidr) : []
        return FoundNetwork(id: id ?? listed.first?.text("network_id") ?? "", ranges: ranges, subnets: found)
    }
}
