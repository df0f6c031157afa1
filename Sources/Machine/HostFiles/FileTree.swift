// SPDX-License-Identifier: Apache-2.0
package import Core
import Crypto
import Glibc
package import NodeProtocols
import Processes
package import SystemPackage

/// The files below a root directory; with the root `/`, the machine's own.
///
/// Everything works on descriptors relative to an open directory. Below another root, symbolic links are followed as if
/// that root were `/`, and a path that would leave it is refused (``PathResolver``).
package struct FileTree: FileSystemReader {
    package let root: FilePath
    let swept = SweptDirectories()
    private let digests = DigestCache()

    package init(root: FilePath) { self.root = root }

    /// Whether these are the running machine's own files.
    package var isMachine: Bool { root == "/" }

    /// Finds a path for reading.
    ///
    /// On the machine itself the path is used as it is, and the kernel resolves it.
    package func locate(_ path: FilePath, followingLast: Bool = false) throws(Failure) -> Place {
        guard path.isAbsolute else {
            throw Failure(
                .permanent,
                code: "path-not-absolute",
                "\(path) is not an absolute path",
                hint: "start it with /, as in /etc/hosts"
            )
        }
        if isMachine { return Place(directory: AT_FDCWD, name: path.cString, path: path) }
        var walk = try PathResolver(from: root, to: path)
        return try walk.finish(followingLast: followingLast)
    }

    /// Finds a path for changing it: its directory, held open, and its last component.
    func parent(of path: FilePath) throws(Failure) -> Place {
        let text = ByteString(path)
        let name = text.bytes.lastIndex(of: UInt8(ascii: "/")).map { ByteString(bytes: text.bytes[($0 + 1)...]) } ?? ""
        guard text.hasPrefix("/"), name != "", name != ".", name != ".." else {
            throw Failure(
                .permanent,
                code: "path-not-absolute",
                "\(path) is not an absolute path that ends in a name",
                hint: "start it with /, as in /etc/hosts"
            )
        }
        if !isMachine { return try locate(path) }
        let parent = ByteString(bytes: text.bytes.dropLast(name.bytes.count)).cString
        let descriptor = openat(AT_FDCWD, parent, LinuxFlags.pathOnly | O_DIRECTORY | O_CLOEXEC)
        if descriptor < 0 { throw .system(errno, "cannot open the directory of", path) }
        return Place(directory: descriptor, name: name.cString, path: path)
    }

    /// The path by which other programs on this machine reach it, with all links resolved.
    package func hostPath(of path: FilePath) throws(Failure) -> FilePath {
        isMachine ? path : try canonicalPath(of: path, followingLast: true)
    }

    func canonicalPath(of path: FilePath, followingLast: Bool) throws(Failure) -> FilePath {
        let place = try locate(path, followingLast: followingLast)
        let descriptor = try place.open(LinuxFlags.pathOnly | O_NOFOLLOW, "cannot open")
        guard let target = readLink(AT_FDCWD, "/proc/self/fd/\(descriptor.raw)") else {
            throw .system(errno, "cannot resolve", path)
        }
        return FilePath(target)
    }

    /// A file from outside, such as a download: taken from below the root if it is there, otherwise from this machine.
    package func sourcePath(of path: FilePath) throws(Failure) -> FilePath {
        if isMachine { return path }
        let isBelow: Bool
        do { isBelow = try status(of: path) != nil } catch { isBelow = false }
        return isBelow ? try hostPath(of: path) : path
    }

    /// lstat(2) of a path; `nil` if it does not exist.
    package func status(of path: FilePath) throws(Failure) -> FileStatus? {
        let place: Place
        do { place = try locate(path) } catch {
            // A missing directory along the path is an answer here, not an error.
            if let number = error.cause as? Errno, number == .noSuchFileOrDirectory || number == .notDirectory {
                return nil
            }
            throw error
        }
        return try place.status().map(FileStatus.init)
    }

    /// See ``FileSystemReader/readIfPresent(_:onlyRegular:)``, for callers that do not suspend.
    package func readIfPresent(_ path: FilePath, onlyRegular: Bool = false) throws(Failure) -> [UInt8]? {
        guard let status = try status(of: path), status.kind == .regular || !onlyRegular else { return nil }
        return try read(path)
    }

    /// Reads a file, following links; also files in /proc, whose reported size is 0.
    package func read(_ path: FilePath) throws(Failure) -> [UInt8] {
        let file = try openForReading(path)
        var status = stat()
        guard fstat(file.raw, &status) == 0 else { throw .system(errno, "cannot stat", path) }
        var bytes: [UInt8] = []
        // One byte more than the size, to see the end without growing the buffer.
        var room = Int(status.st_size) + 1
        if status.st_size == 0 { room = 4096 }
        while true {
            let piece = try readPiece(file.raw, upTo: room, path)
            if bytes.isEmpty { bytes = piece } else { bytes += piece }
            if piece.count < room { return bytes }
            room = 65_536
        }
    }

    /// A file's SHA-256 in hex, read in pieces of 256 KiB.
    package func sha256(of path: FilePath) throws(Failure) -> String {
        let file = try openForReading(path)
        return try digests.digest(of: file.raw) { () throws(Failure) -> String in
            var hash = SHA256()
            try forEachPiece(of: file.raw, path) { (piece) throws(Failure) in hash.update(bufferPointer: piece) }
            return hash.finalize().hex
        }
    }

    /// Remembers the digest of a file that the caller has just verified.
    package func remember(_ sha256: String, of path: FilePath) async throws {
        let file = try openForReading(path)
        try await digests.remember(sha256, of: file.raw)
    }

    /// The names in a directory, sorted, without temporary files; empty if it does not exist.
    package func list(_ path: FilePath) throws(Failure) -> [ByteString] {
        let directory: Descriptor
        do {
            let place = try locate(path, followingLast: true)
            directory = try place.open(O_RDONLY | O_DIRECTORY, "cannot list")
        } catch {
            if let number = error.cause as? Errno, number == .noSuchFileOrDirectory { return [] }
            throw error
        }
        return try names(in: directory.raw, path).filter { !$0.hasPrefix(AtomicFile.prefix) }.sorted()
    }

    /// A symbolic link's target; `nil` if the path is not a link.
    package func target(of path: FilePath) throws(Failure) -> ByteString? {
        guard try status(of: path)?.kind == .symlink else { return nil }
        let place = try locate(path)
        guard let target = readLink(place.directory, place.name) else {
            throw .system(errno, "cannot read the link", path)
        }
        return target
    }

    /// The file that a path leads to through links; writing to the path itself would replace the link.
    package func destination(of path: FilePath) throws(Failure) -> FilePath {
        var path = path
        // The kernel's limit, path_resolution(7).
        for _ in 0...40 {
            guard let target = try target(of: path) else { return path }
            let next = FilePath(target)
            path = next.isAbsolute ? next : path.removingLastComponent().pushing(next)
        }
        throw .system(ELOOP, "cannot follow the symbolic links at", path)
    }

    /// Opens a file for reading; refuses a pipe or socket, which could block the reader for ever.
    package func openForReading(_ path: FilePath) throws(Failure) -> Descriptor {
        let place = try locate(path, followingLast: true)
        let file = try place.open(O_RDONLY | O_NONBLOCK | O_NOCTTY, "cannot read")
        var status = stat()
        guard fstat(file.raw, &status) == 0 else { throw .system(errno, "cannot stat", path) }
        switch status.st_mode & S_IFMT {
        case S_IFREG, S_IFBLK, S_IFCHR: return file
        case S_IFDIR: throw .system(EISDIR, "cannot read", path)
        default:
            throw Failure(
                .permanent,
                code: "not-a-file",
                "cannot read \(path): it is a pipe or a socket",
                hint: "remove it, or choose another path"
            )
        }
    }
}

extension FileStatus {
    /// From the kernel's structure, inode(7).
    init(_ status: stat) {
        let kind: Kind =
            switch status.st_mode & S_IFMT {
            case S_IFREG: .regular
            case S_IFDIR: .directory
            case S_IFLNK: .symlink
            case S_IFBLK: .block
            default: .other
            }
        self.init(
            kind: kind,
            mode: UInt16(status.st_mode & 0o7777),
            uid: status.st_uid,
            gid: status.st_gid,
            size: Int64(status.st_size)
        )
    }
}
