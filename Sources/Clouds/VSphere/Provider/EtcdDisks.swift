// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// One of etcd's disks on a machine.
///
/// Its path does not tell which it is: vSAN writes a folder's UUID for its name, and Storage vMotion moves and renames the
/// file. So each machine keeps a note of its disks' UUIDs.
struct EtcdDisk {
    fileprivate static let notePrefix = "kopslite.disk."

    /// The name of its file in the cluster's folder, such as `a.etcd-main.20gb.vmdk`.
    let name: String
    let uuid: String
    /// Where its file is now.
    let file: String
    let isAttached: Bool

    /// The entry of `extraConfig` by which it is found again, even once it has been detached.
    var note: Element { .option(Self.notePrefix + name, "\(uuid) \(file)") }

    /// The name of the volume and its size in GiB, given the name of a file in the cluster's folder.
    static func volume(ofFile name: String) -> (name: String, size: String)? {
        name.wholeMatch(of: /(.+\.etcd-\w+)\.(\d+)gb\.vmdk/).map { (String($0.1), String($0.2)) }
    }

    /// The disks that a machine has, or has had.
    static func all(of machine: MachineConfiguration) -> [Self] {
        let noted = machine.options.filter { $0.key.hasPrefix(notePrefix) }.compactMap { key, value -> Self? in
            let words = value.split(separator: " ", maxSplits: 1).map(String.init)
            guard words.count == 2 else { return nil }
            let disk = machine.disks.first { $0.uuid == words[0] }
            let name = String(key.dropFirst(notePrefix.count))
            return Self(name: name, uuid: words[0], file: disk?.file ?? words[1], isAttached: disk != nil)
        }
        let named = machine.disks.compactMap { disk -> Self? in
            let name = String(disk.file.split(separator: "/").last ?? "")
            guard volume(ofFile: name) != nil, !noted.contains(where: { $0.uuid == disk.uuid }) else { return nil }
            return Self(name: name, uuid: disk.uuid, file: disk.file, isAttached: true)
        }
        return named + noted.filter { old in !named.contains { $0.name == old.name } }.sorted { $0.name < $1.name }
    }
}

extension Datacenter {
    /// The ID of one of etcd's disks, which is its path in the cluster's folder wherever it is now.
    func home(of disk: EtcdDisk) -> String { "\(diskFolder)/\(disk.name)" }

    /// A control plane of an earlier release has no note of its disks, so nobody could tell which is which once they are moved.
    func refuseLosingMovedDisks(of machine: MachineConfiguration) throws {
        let moved = machine.otherFiles.filter(machine.hasInFolderOfItsName)
        guard !moved.isEmpty, !machine.options.keys.contains(where: { $0.hasPrefix(EtcdDisk.notePrefix) }) else {
            return
        }
        throw Failure.cloudRefused(
            "\(moved.joined(separator: " and ")) may be etcd's disks that have been moved, which no successor would get",
            hint:
                "detach them, and move them back to \(diskFolder) under their former names, such as a.etcd-main.20gb.vmdk"
        )
    }

    /// Moves detached disks back into the cluster's folder, where a successor finds them.
    func bringHome(_ disks: [EtcdDisk]) async throws {
        guard !disks.isEmpty else { return }
        let present = try await files()
        if present == nil { try await DiskFolder.create(DiskFolder.declared(cluster, [:]), in: self) }
        for disk in disks where present?.contains(disk.name) != true {
            let arguments = [
                Element("sourceName", disk.file), Element("sourceDatacenter", object),
                Element("destName", home(of: disk)),
                Element("destDatacenter", object),
            ]
            try await unlessAbsent {
                try await client.run("MoveVirtualDisk_Task", on: client.service("virtualDiskManager"), arguments)
            }
        }
    }
}
