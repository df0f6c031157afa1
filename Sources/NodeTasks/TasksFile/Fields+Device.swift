// SPDX-License-Identifier: Apache-2.0
import SystemPackage

extension Fields {
    /// udev's links for the names used in fstab(5) (mount(8), "Indicating the device and filesystem").
    private static let links = [
        "UUID": "by-uuid", "LABEL": "by-label", "PARTUUID": "by-partuuid", "PARTLABEL": "by-partlabel", "ID": "by-id",
    ]

    /// A device given by path or, as in fstab(5), by a tag such as `UUID=…`; or a word such as `tmpfs` if there is
    /// none.
    func device(_ key: String) throws -> String {
        let text = try word(key)
        if text.hasPrefix("//") || text.contains(":/") {
            throw refuse(key, "is a network file system: declare a .mount unit in a service task")
        }
        if text.hasPrefix("/") { return try path(key).string }
        let parts = text.split(separator: "=", maxSplits: 1)
        guard parts.count == 2 else { return try name(key) }
        guard let directory = Self.links[String(parts[0])] else {
            throw refuse(
                key,
                "\"\(parts[0])=\" is not a device tag; use one of \(Self.links.keys.sorted().joined(separator: ", "))"
            )
        }
        return "/dev/disk/\(directory)/\(Self.linkName(parts[1].filter { $0 != "\"" }))"
    }

    /// Encodes a name as udev does in its links, with special characters as `\x20`.
    private static func linkName(_ text: String) -> String {
        text.utf8.reduce(into: [UInt8]()) { name, byte in
            let isPlain =
                byte > 0x7F || (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte)
                || (0x61...0x7A).contains(byte) || "#+-.:=@_".utf8.contains(byte)
            name += isPlain ? [byte] : Array("\\x\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8)
        }.text
    }
}

extension [UInt8] {
    fileprivate var text: String { String(decoding: self, as: UTF8.self) }
}
