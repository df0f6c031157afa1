// SPDX-License-Identifier: Apache-2.0
import ObjectStores

/// What vCenter says of one machine.
struct MachineConfiguration {
    static let properties = [
        "config.extraConfig", "config.files.vmPathName", "config.hardware.device", "runtime.powerState",
        "runtime.bootTime", "guest.net",
    ]

    let object: ManagedObject
    let values: [String: XMLElement]

    var isOn: Bool { values["runtime.powerState"]?.text == "poweredOn" }
    var devices: [XMLElement] { values["config.hardware.device"]?.children ?? [] }

    /// In the order of their keys, so that the root disk comes first.
    var disks: [XMLElement] {
        devices.filter { $0["capacityInKB"] != nil }.sorted { Int($0["key"] ?? "") ?? 0 < Int($1["key"] ?? "") ?? 0 }
    }
    /// What its guest reports.
    var addresses: [String] { values["guest.net"]?.children.flatMap { $0.all("ipAddress").map(\.text) } ?? [] }

    /// Its `extraConfig`.
    var options: [String: String] {
        (values["config.extraConfig"]?.children ?? []).reduce(into: [:]) { $0[$1["key"] ?? ""] = $1["value"] }
    }

    func option(_ key: String) -> String? { options[key] }

    var etcdDisks: [EtcdDisk] { EtcdDisk.all(of: self) }

    /// The files of the disks that are neither its own nor known as etcd's, such as those of claims.
    var otherFiles: [String] { disks.filter { !isOwn($0) }.map(\.file).filter { !etcdDisks.map(\.file).contains($0) } }

    /// Whether a file is in a folder that is called like the machine's own, on any datastore.
    func hasInFolderOfItsName(_ file: String) -> Bool {
        func folder(_ path: String) -> [Substring] { Array(path.drop { $0 != "]" }.split(separator: "/").dropLast()) }
        return folder(file) == folder(values["config.files.vmPathName"]?.text ?? "")
    }

    /// Whether a file is in the machine's own folder.
    private func hasInFolder(_ file: String) -> Bool {
        file.split(separator: "/").dropLast()
            == values["config.files.vmPathName"]?.text.split(separator: "/").dropLast()
    }

    /// The changes that take away all disks but its own, whose files stay.
    var detachments: [Element] {
        disks.filter { !isOwn($0) }.map { Self.change("remove", disk: $0, capacity: $0["capacityInKB"] ?? "0") }
    }

    /// Whether a disk is in the machine's own folder, and not independent as those of etcd and of claims are.
    private func isOwn(_ disk: XMLElement) -> Bool {
        hasInFolder(disk.file) && disk.first("diskMode")?.text.hasPrefix("independent") != true
    }

    /// The change that makes the first of its own disks so many GiB large; `nil` if it is.
    func growth(to size: Int) -> Element? {
        disks.first(where: isOwn).flatMap {
            Int($0["capacityInKB"] ?? "") ?? 0 < size << 20
                ? Self.change("edit", disk: $0, capacity: "\(size << 20)") : nil
        }
    }

    /// The change that connects its first network card to a network.
    func connection(to backing: Element) -> Element? {
        devices.first { $0["addressType"] != nil || $0["macAddress"] != nil }.map { card in
            let state = Element(
                "connectable",
                [
                    Element("startConnected", "true"), Element("allowGuestControl", "true"),
                    Element("connected", "false"),
                ]
            )
            let members =
                card.members("key") + [backing, state]
                + card.members("controllerKey", "unitNumber", "addressType", "macAddress")
            return Element(
                "deviceChange",
                [Element("operation", "edit"), Element("device", type: card.schemaType, members)]
            )
        }
    }

    /// The changes that attach some files, outside of its snapshots; `nil` if it has no SCSI controller with room.
    func attachments(of files: [String]) -> [Element]? {
        guard let controller = devices.first(where: { $0["sharedBus"] != nil })?["key"] else {
            return files.isEmpty ? [] : nil
        }
        // The controller itself is unit 7.
        let free = (0...15).filter { unit in
            unit != 7 && !devices.contains { $0["controllerKey"] == controller && $0["unitNumber"] == "\(unit)" }
        }
        guard files.count <= free.count else { return nil }
        return zip(files, free).map { file, unit in
            let backing = Element(
                "backing",
                type: "VirtualDiskFlatVer2BackingInfo",
                [Element("fileName", file), Element("diskMode", "independent_persistent")]
            )
            let members = [
                // A new device has a negative key until vCenter gives it one.
                Element("key", "\(-100 - unit)"), backing, Element("controllerKey", controller),
                Element("unitNumber", "\(unit)"), Element("capacityInKB", "0"),
            ]
            return Element(
                "deviceChange",
                [Element("operation", "add"), Element("device", type: "VirtualDisk", members)]
            )
        }
    }

    private static func change(_ operation: String, disk: XMLElement, capacity: String) -> Element {
        let backing = disk.first("backing").map {
            Element("backing", type: $0.schemaType, $0.members("fileName", "diskMode", "thinProvisioned"))
        }
        let members =
            disk.members("key") + [backing] + disk.members("controllerKey", "unitNumber") + [
                Element("capacityInKB", capacity)
            ]
        return Element(
            "deviceChange",
            [Element("operation", operation), Element("device", type: "VirtualDisk", members)]
        )
    }
}

extension XMLElement {
    /// The file of this disk.
    var file: String { first("backing")?["fileName"] ?? "" }
    /// The UUID of this disk, which its guest sees as the serial number.
    var uuid: String { first("uuid")?.text ?? "" }
}
