// SPDX-License-Identifier: Apache-2.0
import Foundation
import Synchronization
import SystemPackage

/// A file that only its owner can read.
package struct PrivateFile {
    let path: FilePath

    package init(_ path: String) { self.path = FilePath(path) }

    /// The contents; `nil` if the file does not exist, and an error if it has more bytes than `limit`.
    package func read(limit: Int = 1 << 24) throws -> [UInt8]? {
        guard isPipe else { return try contents(limit: limit) }
        let bytes = try Self.pipes.withLock { $0[path] } ?? contents(limit: limit)
        guard bytes?.isEmpty != true else {
            throw CommandFailure("the pipe \(path) is empty", remedy: "check the command that fills it")
        }
        Self.pipes.withLock { $0[path] = bytes }
        return bytes
    }

    /// What this process has taken out of pipes, which give it only once.
    private static let pipes = Mutex<[FilePath: [UInt8]]>([:])

    package var isPipe: Bool { (try? path.stat())?.type == .fifo }

    /// Throws if what is written would be lost.
    package func refusePipe() throws {
        if isPipe {
            throw CommandFailure(
                "this command writes \(path), which is a pipe",
                remedy: "use a file, and keep that afterwards"
            )
        }
    }

    private func contents(limit: Int) throws -> [UInt8]? {
        do {
            let file = try FileDescriptor.open(path, .readOnly, options: [.closeOnExec])
            return try file.closeAfter {
                var bytes: [UInt8] = []
                var piece = [UInt8](repeating: 0, count: 1 << 16)
                while true {
                    let count = try piece.withUnsafeMutableBytes { try file.read(into: $0) }
                    if count == 0 { return bytes }
                    guard bytes.count < limit else { throw Errno.fileTooLarge }
                    bytes += piece[..<count]
                }
            }
        } catch Errno.noSuchFileOrDirectory {
            return nil
        } catch Errno.fileTooLarge {
            throw CommandFailure("\(path) is larger than \(limit >> 20) MiB", remedy: "check the path")
        } catch {
            throw CommandFailure("\(path) cannot be read: \(error)", remedy: "run the command as the owner of the file")
        }
    }

    /// Writes the file atomically; `isNew` refuses to replace an existing one.
    package func write(_ bytes: [UInt8], isNew: Bool) throws {
        // Through a link, so that no outdated copy stays behind it.
        try refusePipe()
        let path = FilePath(URL(fileURLWithPath: path.string).resolvingSymlinksInPath().path)
        let temporary = isNew ? path : FilePath(path.string + ".new")
        var isCreated = false
        do {
            if !isNew { try? FileManager.default.removeItem(atPath: temporary.string) }
            let file = try FileDescriptor.open(
                temporary,
                .writeOnly,
                options: [.create, .exclusiveCreate, .closeOnExec],
                permissions: .ownerReadWrite
            )
            isCreated = true
            try file.closeAfter {
                try file.writeAll(bytes)
                guard fsync(file.rawValue) == 0 else { throw Errno(rawValue: errno) }
            }
            guard isNew || rename(temporary.string, path.string) == 0 else { throw Errno(rawValue: errno) }
        } catch {
            if isCreated { unlink(temporary.string) }
            throw CommandFailure("\(path) cannot be written: \(error)", remedy: "use another path")
        }
    }
}
