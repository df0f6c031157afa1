// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
public import SystemPackage

/// Lists everything below a directory of this machine, including temporary files, to compare it before and after.
public enum DirectoryTree {
    /// One line per entry, with its path, type, mode, owner and contents.
    ///
    /// - Throws: `CocoaError` if something cannot be read.
    public static func lines(below directory: FilePath) throws -> [String] {
        let files = FileManager.default
        return try files.subpathsOfDirectory(atPath: directory.string).sorted().map { name in
            let path = "\(directory)/\(name)"
            let attributes = try files.attributesOfItem(atPath: path)
            let kind = attributes[.type] as? FileAttributeType
            let mode = (attributes[.posixPermissions] as? UInt).map { String($0, radix: 8) } ?? "?"
            let owner = "\(attributes[.ownerAccountID] ?? "?"):\(attributes[.groupOwnerAccountID] ?? "?")"
            var line = "\(name) \(kind?.rawValue ?? "?") \(mode) \(owner)"
            if kind == .typeSymbolicLink { line += " \(try files.destinationOfSymbolicLink(atPath: path))" }
            if kind == .typeRegular { line += " \(try Data(contentsOf: URL(filePath: path)).sha256)" }
            return line
        }
    }
}
