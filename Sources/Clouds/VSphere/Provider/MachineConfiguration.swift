// SPDX-License-Identifier: Apache-2.0
import Core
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

    func option(_ key: String) -> String? {
        values["config.extraConfig"]?.children.first { $0["key"] == key }?["value"]
    }

    /// The changes that take away all disks but its own, whose files stay.
    var detachments: [Element] {
        disks.filter { !isOwn($0) }.map { Self.change("remove", disk: $0, capacity: $0["capacityInKB"] ?? "0") }
    }

    /// Whether a disk is in the machine's own folder, and not independent as those of etcd and of claims are.
    private func isOwn(_ disk: XMLElement) -> Bool {
        let home = values["config.files.vmPathName"]?.text.split(separator: "/").dropLast()
        return disk.file.split(separator: "/").dropLast() == home
            && disk.first("diskMode")?.text.hasPrefix("independent") != true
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

    /// The changes that attach those of some files that it lacks, outside of its snapshots; `nil` if it has no SCSI controller with room.
    func attachments(of files: [String]) -> [Element]? {
        guard let controller = devices.first(where: { $0["sharedBus"] != nil })?["key"] else {
            return files.isEmpty ? [] : nil
        }
        // The controller itself is unit 7.
        let free = (0...15).filter { unit in
            unit != 7 && !devices.contains { $0["controllerKey"] == controller && $0["unitNumber"] == "\(unit)" }
        }
        let missing = files.filter { file in !disks.contains { $0.file == file } }
        guard missing.count <= free.count else { return nil }
        return zip(missing, free).map { file, unit in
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
}
