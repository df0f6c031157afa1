// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import ObjectStores

/// The folder in the datastore for etcd's disks, apart from any machine's own.
enum DiskFolder: CloudKind {
    static let schema = KindSchema("folder", terraform: nil, deletion: .last, [])

    static func list(in center: Datacenter) async throws -> [Resource] {
        try await center.files().map { files in
            [
                found(
                    center.cluster,
                    id: center.diskFolder,
                    ["marks": .array(files.filter { $0.hasPrefix("store-") }.map(JSONValue.string))]
                )
            ]
        } ?? []
    }

    /// Throws if a found folder is that of a cluster in another state store.
    static func requireOwn(_ folder: Resource?, in center: Datacenter) throws {
        guard let folder, let mark = folder.document.list("marks").first?.string, mark != center.storeMark else {
            return
        }
        throw Failure(
            .permanent,
            code: "cloud-other-owner",
            "the disks in \(folder.id) belong to the cluster of that name in another state store",
            hint: "use that store; if it is moved or lost, rename the folder \(mark) there to \(center.storeMark)"
        )
    }

    static func create(_ resource: Resource, in center: Datacenter) async throws {
        try await center.client.call(
            "MakeDirectory",
            on: center.client.service("fileManager"),
            [
                Element("name", "\(center.diskFolder)/\(center.storeMark)"), Element("datacenter", center.object),
                Element("createParentDirectories", "true"),
            ],
            isRepeatable: false
        )
    }

    static func update(_ resource: Resource, changing changed: Set<String>, over found: Resource, in center: Datacenter)
    {}

    static func delete(_ found: Resource, in center: Datacenter) async throws {
        try await unlessAbsent {
            try await center.client.run(
                "DeleteDatastoreFile_Task",
                on: center.client.service("fileManager"),
                [Element("name", found.id), Element("datacenter", center.object)]
            )
        }
    }
}

/// The disk of one of etcd's members, whose file is called `NAME.SIZEgb.vmdk`.
enum Disk: CloudKind {
    static let schema = KindSchema(
        "volume",
        terraform: nil,
        [Attribute("size", .number, .refused("spec.etcdClusters[].etcdMembers[].volumeSize"))]
    )

    /// Those in the cluster's folder, and those that have been moved with their machines.
    static func list(in center: Datacenter) async throws -> [Resource] {
        async let machines = VirtualMachine.configurations(in: center)
        let files = try await center.files() ?? []
        let attached = try await machines.flatMap(\.etcdDisks).filter(\.isAttached).map(\.name)
        return Set(files + attached).compactMap { file in
            EtcdDisk.volume(ofFile: file).map {
                found($0.name, id: "\(center.diskFolder)/\(file)", ["size": .string($0.size)])
            }
        }
    }

    static func create(_ resource: Resource, in center: Datacenter) async throws {
        let size = resource.document.number("size")
        // It is made apart from any machine, so that it outlives each of them.
        let spec = Element(
            "spec",
            type: "FileBackedVirtualDiskSpec",
            [Element("diskType", "thin"), Element("adapterType", "lsiLogic"), Element("capacityKb", "\(size << 20)")]
        )
        try await center.client.run(
            "CreateVirtualDisk_Task",
            on: center.client.service("virtualDiskManager"),
            [
                Element("name", "\(center.diskFolder)/\(resource.name).\(size)gb.vmdk"),
                Element("datacenter", center.object), spec,
            ]
        )
    }

    static func update(_ resource: Resource, changing changed: Set<String>, over found: Resource, in center: Datacenter)
    {}

    static func delete(_ found: Resource, in center: Datacenter) async throws {
        try await unlessAbsent {
            try await center.client.run(
                "DeleteVirtualDisk_Task",
                on: center.client.service("virtualDiskManager"),
                [Element("name", found.id), Element("datacenter", center.object)]
            )
        }
    }
}
