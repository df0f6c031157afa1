// SPDX-License-Identifier: Apache-2.0
package import Core
import Glibc
import NodeProtocols
import Processes
package import SystemPackage

extension Failure {
    /// The path is a mount point; rename(2) and unlink(2) return EBUSY on files for no other reason.
    static func mounted(_ path: FilePath, _ attempt: String) -> Failure {
        Failure(
            .permanent,
            code: "is-mounted",
            "\(attempt) \(path): it is a mount point",
            hint: "unmount \(path) first"
        )
    }
}

extension FileTree {
    /// Removes a file, a link, or a directory with its contents; never follows links or enters mounts.
    ///
    /// Refuses a directory with a mount on or below it before touching anything in it.
    package func remove(_ path: FilePath) throws(Failure) {
        guard let status = try status(of: path) else { return }
        let place = try parent(of: path)
        guard status.kind == .directory else {
            if unlinkat(place.directory, place.name, 0) != 0, errno != ENOENT {
                let number = errno
                if number == EBUSY { throw .mounted(path, "cannot remove") }
                throw .system(number, "cannot remove", path, in: place.directory)
            }
            return
        }
        try refuseMounts(below: path)
        try removeDirectory(place.name, in: place.directory, path, device: nil)
    }

    private func refuseMounts(below path: FilePath) throws(Failure) {
        let directory = try canonicalPath(of: path, followingLast: false)
        let table = try MountTable.live()
        for mount in table.entries where mount.path.isWithin(directory) {
            throw Failure(
                .permanent,
                code: "is-mounted",
                "cannot remove \(path): \(mount.source) is mounted on \(mount.path)",
                hint: "unmount \(mount.path) first"
            )
        }
    }

    private func removeDirectory(
        _ name: [CChar],
        in parent: Int32,
        _ path: FilePath,
        device: dev_t?
    ) throws(Failure) {
        let raw = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
        if raw < 0 { throw .system(errno, "cannot remove", path) }
        let directory = Descriptor(raw)
        var status = stat()
        if fstat(directory.raw, &status) != 0 { throw .system(errno, "cannot stat", path) }
        // A subvolume of btrfs, unless something was mounted since the table was read.
        if let device, device != status.st_dev { try refuseMounts(below: path) }
        for child in try names(in: directory.raw, path) {
            let name = child.cString
            if unlinkat(directory.raw, name, 0) == 0 || errno == ENOENT { continue }
            // Recurse only if unlink(2) says that it is a directory, so that any other error is reported as it is.
            guard errno == EISDIR else {
                throw .system(errno, "cannot remove", path.appending(child), in: directory.raw)
            }
            try removeDirectory(name, in: directory.raw, path.appending(child), device: status.st_dev)
        }
        if unlinkat(parent, name, AT_REMOVEDIR) != 0, errno != ENOENT { throw .system(errno, "cannot remove", path) }
    }
}
