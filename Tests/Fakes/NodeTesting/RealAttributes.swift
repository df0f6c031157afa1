// SPDX-License-Identifier: Apache-2.0
import CLinux
import Glibc
public import SystemPackage

/// Extended attributes of real files (xattr(7)), to check that a machine keeps them.
public enum RealAttributes {
    /// The name of the attribute with a file's access control list.
    public static let accessList = "system.posix_acl_access"
    /// The name of the attribute with a program's capabilities.
    public static let capability = "security.capability"
    /// `cap_net_bind_service=ep` in the format of setcap(8).
    public static let bindsPorts: [UInt8] = [1, 0, 0, 2, 0, 4, 0, 0] + [UInt8](repeating: 0, count: 12)

    /// An access control list in the kernel's format: a mode, plus one more user who may read (acl(5)).
    public static func accessList(mode: UInt16, reader: UInt32) -> [UInt8] {
        let nobody = UInt32.max
        let entries: [(tag: UInt16, rights: UInt16, id: UInt32)] = [
            (0x01, mode >> 6 & 7, nobody), (0x02, 4, reader), (0x04, mode >> 3 & 7, nobody),
            (0x10, mode >> 3 & 7, nobody), (0x20, mode & 7, nobody),
        ]
        func bytes(_ value: some FixedWidthInteger) -> [UInt8] { withUnsafeBytes(of: value.littleEndian, Array.init) }
        return entries.reduce(into: bytes(UInt32(2))) { $0 += bytes($1.tag) + bytes($1.rights) + bytes($1.id) }
    }

    /// Sets attributes of a file.
    ///
    /// - Throws: `Errno`, for example if the file system has none.
    public static func set(_ values: [String: [UInt8]], of path: FilePath) throws {
        for (name, value) in values where lsetxattr(path.string, name, value, value.count, 0) != 0 {
            throw Errno(rawValue: errno)
        }
    }

    /// The value of an attribute; `nil` if the file does not have it.
    public static func value(_ name: String, of path: FilePath) -> [UInt8]? {
        var buffer = [UInt8](repeating: 0, count: 65_536)
        let count = lgetxattr(path.string, name, &buffer, buffer.count)
        return count < 0 ? nil : Array(buffer.prefix(count))
    }
}
