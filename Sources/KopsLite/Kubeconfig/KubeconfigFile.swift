// SPDX-License-Identifier: Apache-2.0
import ClusterState
import CoreFoundation
import Foundation

/// One file of kubectl's configuration.
struct KubeconfigFile {
    let path: String

    private var status: stat? {
        var status = stat()
        return stat(path, &status) == 0 ? status : nil
    }

    var exists: Bool { status != nil }

    /// Whether it is a device or a pipe, such as `/dev/null`, which is written to but never replaced.
    private var isStream: Bool { status.map { [S_IFCHR, S_IFIFO].contains($0.st_mode & S_IFMT) } ?? false }

    /// The contents; those of a missing file are empty, and so are those of a stream that is about to be written.
    func read(toWrite: Bool) throws -> Kubeconfig {
        guard exists, !(toWrite && isStream) else { return try Kubeconfig(text: "", file: path) }
        guard status.map({ $0.st_mode & S_IFMT }) != S_IFDIR,
            let text = String(validating: try InputFile.read(path), as: UTF8.self)
        else {
            throw CommandFailure("\(path) is not a text file", remedy: "move it away, or pass --kubeconfig FILE")
        }
        return try Kubeconfig(text: text, file: path)
    }

    func createDirectory() {
        // NSString's deletingLastPathComponent traps on a path of one character.
        guard let slash = path.dropLast().lastIndex(of: "/") else { return }
        try? FileManager.default.createDirectory(
            atPath: String(path[...slash]),
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
    }

    /// Creates the lock file that kubectl also uses, and returns what releases it; `nil` where none can be created.
    ///
    /// Ours is readable and held with flock(2), so that one whose process was killed can be recognized.
    func lock(by clock: any Clock<Duration>) async throws -> (() -> Void)? {
        guard !isStream else { return nil }
        let lock = path + ".lock"
        for attempt in 1...200 {
            let descriptor = open(lock, O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR)
            if descriptor >= 0 {
                flock(descriptor, LOCK_EX)
                return {
                    unlink(lock)
                    close(descriptor)
                }
            }
            guard errno == EEXIST else { return nil }
            // Not at once, since its owner may be just about to hold it.
            if attempt.isMultiple(of: 20) { Self.removeIfAbandoned(lock) }
            try await clock.sleep(for: .milliseconds(50))
        }
        throw CommandFailure("\(path) is locked by another program", remedy: "if none is running, remove \(lock)")
    }

    private static func removeIfAbandoned(_ lock: String) {
        let descriptor = open(lock, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        var status = stat()
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0, fstat(descriptor, &status) == 0 else { return }
        if status.st_mode & 0o777 == S_IRUSR, status.st_nlink > 0 { unlink(lock) }
    }

    /// Writes the file, which keeps its links, its owner and its mode, unless that lets everybody read it.
    ///
    /// It is replaced atomically where that is possible; a mount point, for one, can only be overwritten.
    func write(_ text: String) throws {
        let (bytes, found) = (Data(text.utf8), status)
        let mode = found.flatMap { $0.st_mode & S_IROTH == 0 ? $0.st_mode & 0o777 : nil } ?? 0o600
        if let found, !isStream, found.st_nlink == 1, access(path, W_OK) == 0 {
            let target = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
            let temporary = "\(target).\(UInt32.random(in: 0 ... .max)).tmp"
            let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
            if descriptor >= 0 {
                defer { unlink(temporary) }
                let isOwned = fchown(descriptor, found.st_uid, found.st_gid) == 0
                try write(bytes, to: descriptor, mode: mode)
                if isOwned, rename(temporary, target) == 0 { return }
            } else if errno == ENOSPC {
                throw failure()
            }
        }
        let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw failure() }
        do {
            try write(bytes, to: descriptor, mode: mode)
        } catch {
            if found == nil { unlink(URL(fileURLWithPath: path).resolvingSymlinksInPath().path) }
            throw error
        }
    }

    private func write(_ bytes: Data, to descriptor: Int32, mode: mode_t) throws {
        defer { close(descriptor) }
        if !isStream { fchmod(descriptor, mode) }
        guard (try? FileHandle(fileDescriptor: descriptor).write(contentsOf: bytes)) != nil,
            isStream || ftruncate(descriptor, bytes.count) == 0 && fsync(descriptor) == 0
        else { throw failure() }
    }

    private func failure() -> CommandFailure {
        CommandFailure(
            "\(path) cannot be written: \(String(cString: strerror(errno)))",
            remedy: "pass --kubeconfig FILE"
        )
    }
}
