// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Foundation

/// Reads files named on the command line.
enum InputFile {
    /// More than any spec needs, and small enough to read at once.
    static let limit = 4 << 20

    /// The contents of a file, or of standard input for `-`.
    static func read(_ path: String) throws -> [UInt8] {
        if path == "-" {
            let bytes = try FileHandle.standardInput.read(upToCount: limit + 1) ?? Data()
            return try checked(bytes, path: "standard input")
        }
        let path = expanded(path)
        guard let file = FileHandle(forReadingAtPath: path) else {
            let reason = FileManager.default.fileExists(atPath: path) ? "cannot be read" : "does not exist"
            throw CommandFailure(
                "\(path) \(reason)",
                remedy: "pass a file, or - for standard input"
            )
        }
        defer { try? file.close() }
        do {
            return try checked(file.read(upToCount: limit + 1) ?? Data(), path: path)
        } catch let failure as CommandFailure {
            throw failure
        } catch {
            throw CommandFailure("\(path) cannot be read", remedy: "pass a YAML or JSON file")
        }
    }

    /// The shell leaves the tilde in `--option=~/file` as it is.
    static func expanded(_ path: String) -> String {
        guard path.hasPrefix("~/"), let home = ProcessInfo.processInfo.environment["HOME"] else { return path }
        return home + path.dropFirst()
    }

    private static func checked(_ bytes: Data, path: String) throws -> [UInt8] {
        guard bytes.count <= limit else { throw CommandFailure("\(path) is larger than \(limit >> 20) MiB") }
        return [UInt8](bytes)
    }
}
