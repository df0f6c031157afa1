// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// One cluster's part of a project.
struct OpenStackProject: TicketAccount {
    static let allowsNamesakes = true

    let ids = IDTable()
    var orders: [MachineOrder] = []
    let client: OpenStackClient
    let id, region, cluster: String
    /// The name or ID of the existing network in the spec.
    var networkID: String?
    var calls: CloudClient { client.calls }
    private let flavors = Memo<[JSONValue]>()
    private let zones = Memo<[JSONValue]>()

    init(client: OpenStackClient, cluster: String) async throws {
        let session = try await client.session()
        self.client = client
        self.cluster = cluster
        id = session.project
        region = session.region
    }

    /// The cluster's name with dashes for dots.
    var dashed: String { cluster.replacing(".", with: "-") }

    /// The flavor of a machine; by default the smallest with 2 CPUs and 4 GiB.
    func flavor(of order: MachineOrder) async throws -> JSONValue {
        let all = try await flavors.value { try await client.list("flavors", .compute, "flavors/detail") }
        let stated = order.group.spec.machineType
        let suitable = all.filter { flavor in
            stated.map([flavor.text("name"), flavor.text("id")].contains)
                // Some clouds keep a little of the 4 GiB for themselves.
                ?? (flavor.number("vcpus") >= 2 && flavor.number("ram") >= 3800)
        }
        guard
            let flavor = suitable.min(by: {
                ($0.number("ram"), $0.number("vcpus"), $0.text("name")) < (
                    $1.number("ram"), $1.number("vcpus"), $1.text("name")
                )
            })
        else {
            throw order.refusal(
                of: "machineType",
                "there is no flavor \(stated ?? "with 2 CPUs and 4 GiB")",
                hint: "use one of \(all.prefix(20).map { $0.text("name") }.joined(separator: ", "))"
            )
        }
        return flavor
    }

    /// The image with an ID, or the active ones with a name; Glance allows namesakes.
    func images(called stated: String) async throws -> [JSONValue] {
        let isID = stated.wholeMatch(of: /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/) != nil
        return isID
            ? [try await unlessAbsent { try await client.call(.image, "GET", "images/\(stated)") }].compactMap(\.self)
            : try await client.list("images", .image, "images", query: ["name": stated]).filter {
                $0["status"] == "active"
            }
    }

    /// The only such image.
    func image(of order: MachineOrder) async throws -> JSONValue {
        let stated = order.group.spec.image ?? ""
        let found = try await images(called: stated)
        guard found.count == 1 else {
            throw order.refusal(
                of: "image",
                found.isEmpty ? "there is no image \(stated)" : "\(found.count) images are called \(stated)",
                hint: "use a name or an ID that openstack image list shows"
            )
        }
        return found[0]
    }

    func requireZone(of order: MachineOrder) async throws {
        let names = try await zones.value {
            try await client.call(.compute, "GET", "os-availability-zone").members("availabilityZoneInfo")
        }.map { $0.text("zoneName") }
        guard !names.contains(order.machine.zone) else { return }
        throw Failure.cloudRefused(
            "spec.subnets: there is no zone \(order.machine.zone)",
            hint: "use one of \(names.joined(separator: ", "))"
        )
    }

    /// Cinder has zones of its own, which often are not Nova's.
    func requireVolumeZone(_ zone: String) async throws {
        guard !zone.isEmpty,
            let answer = try await unlessHidden({ try await client.call(.volume, "GET", "os-availability-zone") })
        else { return }
        let names = try answer.members("availabilityZoneInfo").map { $0.text("zoneName") }
        guard !names.contains(zone) else { return }
        throw Failure.cloudRefused(
            "Cinder has no zone \(zone) for etcd's volumes",
            hint:
                "set spec.cloudConfig.openstack.blockStorage.override-volume-az to one of \(names.joined(separator: ", "))"
        )
    }

    /// Throws if a field names something that a listing lacks, as far as the project may see that.
    func require(
        _ name: String,
        among listing: (member: String, service: OpenStackClient.Service, path: String),
        in field: String
    ) async throws {
        guard !name.isEmpty,
            let all = try await unlessHidden({ try await client.list(listing.member, listing.service, listing.path) })
        else { return }
        let names = all.map { $0.text("name") }
        guard names.contains(name) else {
            throw Failure.cloudRefused(
                "spec.\(field): there is no \(name)",
                hint: "use one of \(names.joined(separator: ", "))"
            )
        }
    }

    /// The ID of the external network for a cluster's floating addresses; a router that exists keeps its own.
    func externalNetwork(of spec: ClusterSpec, besideRouter router: Resource?) async throws -> String? {
        let used = router?.document["external_gateway_info"]?["network_id"]?.string
        return try await externalNetwork(
            spec.openStack.part("router")?.text("externalNetwork") ?? used,
            in: "router.externalNetwork"
        )
    }

    /// The ID of the external network that the spec names for load balancers.
    func balancerNetwork(of spec: ClusterSpec) async throws -> String? {
        let settings = spec.openStack.part("loadbalancer")
        guard let stated = settings?.text("floatingNetworkID") ?? settings?.text("floatingNetwork") else { return nil }
        return try await externalNetwork(stated, in: "loadbalancer.floatingNetwork")
    }

    /// The ID of the external network that a field names; by default the only one, or `nil` if there is none.
    func externalNetwork(_ stated: String?, in field: String) async throws -> String? {
        let all = try await client.list("networks", .network, "networks", query: ["router:external": "true"])
        let found = all.filter { network in stated.map([network.text("name"), network.text("id")].contains) ?? true }
        guard found.count == 1 || all.isEmpty && stated == nil else {
            let known = all.map { "\($0.text("name")) (\($0.text("id")))" }.joined(separator: ", ")
            throw Failure.cloudRefused(
                "spec.cloudConfig.openstack.\(field): there are \(found.count) external networks\(stated.map { " called \($0)" } ?? "")",
                hint: "name one of these: \(known)"
            )
        }
        return found.first?.text("id")
    }

    /// The ID of the subnet of an external network that a field names.
    func subnet(_ stated: String, of network: String, in field: String) async throws -> String {
        let found = try await client.list("subnets", .network, "subnets", query: ["network_id": network]).filter {
            [$0.text("name"), $0.text("id")].contains(stated)
        }
        // Members of a project often cannot see these subnets.
        guard let id = found.count == 1 ? found[0].text("id") : stated.count == 36 ? stated : nil else {
            throw Failure.cloudRefused(
                "spec.cloudConfig.openstack.\(field): the external network has \(found.count) subnets called \(stated)",
                hint: "use its ID"
            )
        }
        return id
    }
}
