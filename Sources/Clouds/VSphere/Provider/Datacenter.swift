// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import ObjectStores

/// One cluster's part of a datacenter.
struct Datacenter: TicketAccount {
    static let allowsNamesakes = true

    let ids = IDTable()
    var orders: [MachineOrder] = []
    let client: VSphereClient
    let cluster, store: String
    /// Its inventory path, and the name of the datastore with etcd's disks.
    let path, datastoreName: String
    let object, datastore: ManagedObject
    /// The UUID of its vCenter.
    let identity: String
    private let settings: CloudSettings
    private let finder: InventoryFinder
    private let views = Memo<ManagedObject>()

    var calls: CloudClient { client.calls }

    /// The folder in the datastore that has etcd's disks.
    var diskFolder: String { "[\(datastoreName)] kopslite-\(cluster)" }

    /// The empty folder in it that says which state store the disks belong to.
    var storeMark: String { "store-\(store.prefix { $0 != "?" }.utf8.sha256.prefix(16))" }

    init(_ client: VSphereClient, cluster: String, settings: CloudSettings, store: String) async throws {
        self.client = client
        self.cluster = cluster
        self.settings = settings
        self.store = store
        let center = settings.text("vSphereDatacenter") ?? ""
        let storage = settings.text("vSphereDatastore") ?? ""
        path = "/" + center.trimmingPrefix("/")

        identity = try await client.session().services.first("instanceUuid")?.text ?? client.host
        object = try await InventoryFinder(client: client, root: client.service("rootFolder")).require(
            ["Datacenter"],
            center,
            in: "",
            field: "cloudConfig.vSphereDatacenter"
        )
        finder = InventoryFinder(client: client, root: object)
        datastore = try await finder.require(
            ["Datastore"],
            storage,
            in: "\(path)/datastore",
            field: "cloudConfig.vSphereDatastore"
        )
        datastoreName = try await Self.name(of: datastore, statedAs: storage, client)
    }

    /// Both UUIDs of a machine, whose first half says that it is the cluster's; nobody changes them by accident, and a clone gets others.
    func uuid(of machine: String) -> String {
        let digits = Array(cluster.utf8.sha256.prefix(16) + machine.utf8.sha256.prefix(16))
        return [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
    }

    /// The cluster's machines, wherever in the datacenter they have been moved.
    func machines() async throws -> [ManagedObject] {
        let view = try await views.value { try await finder.view(of: "VirtualMachine") }
        let all = try await client.properties(["config.instanceUuid", "name", "runtime.connectionState"], of: [view])
        // vCenter has no configuration of a machine whose host or datastore is down.
        for (_, values) in all where values["config.instanceUuid"] == nil {
            guard let name = values["name"]?.text, name.hasSuffix(".\(cluster)"),
                let state = values["runtime.connectionState"]?.text, state != "connected"
            else { continue }
            throw Failure.cloudRefused(
                "vCenter cannot reach the machine \(name), which is \(state)",
                hint: "bring its host and its datastore back, or remove it from the inventory"
            )
        }
        return all.filter {
            $0.values["config.instanceUuid"]?.text.lowercased().hasPrefix(uuid(of: "").prefix(18)) == true
        }.map(\.object)
    }

    /// The folder for new machines; by default the top of the datacenter.
    func folder() async throws -> ManagedObject {
        try await finder.require(
            ["Folder"],
            settings.text("vSphereFolder") ?? "",
            in: "\(path)/vm",
            field: "cloudConfig.vSphereFolder"
        )
    }

    func pool() async throws -> ManagedObject {
        try await finder.require(
            ["ResourcePool"],
            settings.text("vSphereResourcePool") ?? "",
            in: "\(path)/host",
            field: "cloudConfig.vSphereResourcePool"
        )
    }

    func template(of order: MachineOrder) async throws -> ManagedObject {
        let stated = order.group.spec.image ?? ""
        let found = try await finder.all(["VirtualMachine"], stated, in: "\(path)/vm")
        guard found.count == 1 else {
            let problem =
                found.isEmpty
                ? "there is no template \(InventoryFinder.path(of: stated, in: "\(path)/vm"))"
                : "\(found.count) templates match \(stated)"
            throw order.refusal(of: "image", problem, hint: "use a path that govc find -type m shows")
        }
        return found[0]
    }

    private static func name(
        of object: ManagedObject,
        statedAs stated: String,
        _ client: VSphereClient
    ) async throws -> String {
        let last = String(stated.split(separator: "/").last ?? "")
        guard last.contains(where: "*?[".contains) else { return last }
        return try await client.properties(["name"], of: [object]).first?.values["name"]?.text ?? last
    }

    /// The backing of a network card; `nil` if machines stay in their template's network.
    func networkBacking() async throws -> Element? {
        guard let stated = settings.text("vSphereNetwork") else { return nil }
        let network = try await finder.require(
            ["Network", "DistributedVirtualPortgroup"],
            stated,
            in: "\(path)/network",
            field: "cloudConfig.vSphereNetwork"
        )
        // A standard network is known by its name, and a distributed port group by its switch and its key.
        guard network.type != "Network" else {
            return Element(
                "backing",
                type: "VirtualEthernetCardNetworkBackingInfo",
                [Element("deviceName", try await Self.name(of: network, statedAs: stated, client))]
            )
        }
        let group = try await client.properties(["key", "config.distributedVirtualSwitch"], of: [network]).first?.values
        let uuid = try await client.properties(
            ["uuid"],
            of: [ManagedObject(group?["config.distributedVirtualSwitch"])].compactMap(\.self)
        ).first?.values["uuid"]
        let port = Element(
            "port",
            [Element("switchUuid", uuid?.text ?? ""), Element("portgroupKey", group?["key"]?.text ?? "")]
        )
        return Element("backing", type: "VirtualEthernetCardDistributedVirtualPortBackingInfo", [port])
    }

    /// The names of the files in ``diskFolder``; `nil` if that does not exist.
    func files() async throws -> [String]? {
        guard
            let browser = ManagedObject(
                try await client.properties(["browser"], of: [datastore]).first?.values["browser"]
            )
        else { throw Failure.cloudUnavailable("the datastore \(datastoreName) cannot be browsed") }
        let arguments = [
            Element("datastorePath", diskFolder), Element("searchSpec", [Element("matchPattern", "*")]),
        ]
        return try await unlessAbsent {
            try await client.run("SearchDatastore_Task", on: browser, arguments, isRepeatable: true)?.all("file")
                .compactMap { $0["path"] } ?? []
        }
    }

    /// As in govc, a path that is not absolute starts in the datacenter's folder for that type.
}
