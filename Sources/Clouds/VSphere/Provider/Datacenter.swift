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
    private let views = Memo<ManagedObject>()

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
        datastoreName = String(storage.split(separator: "/").last ?? "")
        identity = try await client.session().services.first("instanceUuid")?.text ?? client.host
        object = try await Self.find(["Datacenter"], at: [path], field: "cloudConfig.vSphereDatacenter", client)
        datastore = try await Self.find(
            ["Datastore"],
            at: [Self.path(of: storage, in: "\(path)/datastore")],
            field: "cloudConfig.vSphereDatastore",
            client
        )
    }

    /// Both UUIDs of a machine, whose first half says that it is the cluster's; nobody changes them by accident, and a clone gets others.
    func uuid(of machine: String) -> String {
        let digits = Array(cluster.utf8.sha256.prefix(16) + machine.utf8.sha256.prefix(16))
        return [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
    }

    /// The cluster's machines, wherever in the datacenter they have been moved.
    func machines() async throws -> [ManagedObject] {
        let view = try await views.value {
            let arguments = [
                Element("container", object), Element("type", "VirtualMachine"), Element("recursive", "true"),
            ]
            guard
                let view = ManagedObject(
                    try await client.call("CreateContainerView", on: client.service("viewManager"), arguments)
                )
            else { throw Failure.cloudUnavailable("vCenter has made no view") }
            return view
        }
        return try await client.properties(["config.instanceUuid"], of: [view]).filter {
            $0.values["config.instanceUuid"]?.text.lowercased().hasPrefix(uuid(of: "").prefix(18)) == true
        }.map(\.object)
    }

    /// The folder for new machines; by default the top of the datacenter.
    func folder() async throws -> ManagedObject {
        try await Self.find(
            ["Folder"],
            at: [Self.path(of: settings.text("vSphereFolder") ?? "", in: "\(path)/vm")],
            field: "cloudConfig.vSphereFolder",
            client
        )
    }

    /// The name of a cluster of hosts stands for its own pool.
    func pool() async throws -> ManagedObject {
        let stated = Self.path(of: settings.text("vSphereResourcePool") ?? "", in: "\(path)/host")
        return try await Self.find(
            ["ResourcePool"],
            at: [stated, "\(stated)/Resources"],
            field: "cloudConfig.vSphereResourcePool",
            client
        )
    }

    func template(of order: MachineOrder) async throws -> ManagedObject {
        let stated = Self.path(of: order.group.spec.image ?? "", in: "\(path)/vm")
        guard let template = try await Self.find(["VirtualMachine"], at: [stated], client) else {
            throw order.refusal(
                of: "image",
                "there is no template \(stated)",
                hint: "use a path that govc find -type m shows"
            )
        }
        return template
    }

    /// The backing of a network card; `nil` if machines stay in their template's network.
    func networkBacking() async throws -> Element? {
        guard let stated = settings.text("vSphereNetwork") else { return nil }
        let network = try await Self.find(
            ["Network", "DistributedVirtualPortgroup"],
            at: [Self.path(of: stated, in: "\(path)/network")],
            field: "cloudConfig.vSphereNetwork",
            client
        )
        // A standard network is known by its name, and a distributed port group by its switch and its key.
        guard network.type != "Network" else {
            return Element(
                "backing",
                type: "VirtualEthernetCardNetworkBackingInfo",
                [Element("deviceName", String(stated.split(separator: "/").last ?? ""))]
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
        else { return nil }
        let arguments = [
            Element("datastorePath", diskFolder), Element("searchSpec", [Element("matchPattern", "*")]),
        ]
        return try await unlessAbsent {
            try await client.run("SearchDatastore_Task", on: browser, arguments, isRepeatable: true)?.all("file")
                .compactMap { $0["path"] } ?? []
        }
    }

    /// As in govc, a path that is not absolute starts in the datacenter's folder for that type.
    private static func path(of stated: String, in folder: String) -> String {
        stated.hasPrefix("/") ? stated : stated.isEmpty ? folder : "\(folder)/\(stated)"
    }

    private static func find(
        _ types: [String],
        at paths: [String],
        field: String,
        _ client: VSphereClient
    ) async throws -> ManagedObject {
        guard let found = try await find(types, at: paths, client) else {
            throw Failure.cloudRefused(
                "spec.\(field): there is no \(types[0]) \(paths[0])",
                hint: "use a path that govc find shows"
            )
        }
        return found
    }

    private static func find(
        _ types: [String],
        at paths: [String],
        _ client: VSphereClient
    ) async throws -> ManagedObject? {
        for path in paths {
            let found = try await ManagedObject(
                client.call("FindByInventoryPath", on: client.service("searchIndex"), [Element("inventoryPath", path)])
            )
            if let found, types.contains(found.type) { return found }
        }
        return nil
    }
}
