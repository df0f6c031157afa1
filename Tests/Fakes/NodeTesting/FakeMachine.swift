// SPDX-License-Identifier: Apache-2.0
import Glibc
public import NodeOS
public import SystemPackage

/// The complete state of a ``FakeNode``; two machines are the same if these values are equal.
public struct FakeMachine: Sendable, Equatable {
    /// An entry in the file tree.
    public struct Entry: Sendable, Equatable {
        /// The type.
        public var kind: FileStatus.Kind
        /// The contents of a regular file.
        public var bytes: [UInt8]
        /// The target of a symbolic link.
        public var target: ByteString?
        /// Permission bits.
        public var mode: UInt16
        /// The owner.
        public var uid: UInt32
        /// The group.
        public var gid: UInt32
        /// Extended attributes by name, including an access control list (xattr(7)).
        public var extended: [String: [UInt8]] = [:]

        /// Creates an entry.
        public init(
            _ kind: FileStatus.Kind,
            bytes: [UInt8] = [],
            target: ByteString? = nil,
            mode: UInt16,
            uid: UInt32 = 0,
            gid: UInt32 = 0
        ) {
            self.kind = kind
            self.bytes = bytes
            self.target = target
            self.mode = mode
            self.uid = uid
            self.gid = gid
        }
    }

    /// The file tree by absolute path.
    public var files: [FilePath: Entry] = ["/": Entry(.directory, mode: 0o755)]
    /// The users by name.
    public var users: [String: UserEntry] = ["root": UserEntry(name: "root", uid: 0, gid: 0, home: "/root")]
    /// The groups by name.
    public var groups: [String: GroupEntry] = ["root": GroupEntry(name: "root", gid: 0)]
    /// The mounts, starting with the root.
    public var mounts: [MountEntry] = [MountEntry(source: "/dev/root", path: "/", filesystem: "ext4", options: ["rw"])]
    /// The units by name.
    public var units: [String: Unit] = [:]
    /// The installed packages by name.
    public var packages: [String: PackageStatus] = [:]
    /// The dependencies of packages by name; they are installed with them and cannot be removed without them.
    public var packageNeeds: [String: [String]] = [:]
    /// For a package, the one that it excludes and whose place it can take.
    public var packageRivals: [String: String] = [:]
    /// The latest version of each available package, by name.
    public var repository: [String: String] = [:]
    /// The kernel settings by name.
    public var sysctls: [String: String] = [:]
    /// The loaded kernel modules.
    public var modules: Set<String> = []
    /// The block devices by path.
    public var devices: [FilePath: BlockDeviceStatus] = [:]
    /// The identifiers of images by runtime.
    public var images: [String: Set<String>] = [:]
    /// The number of the current boot.
    public var boot = 1

    /// A machine with a root directory and the user root, and nothing else.
    public init() {}

    /// Creates a file and its missing parents.
    public mutating func put(_ text: String, at path: FilePath, mode: UInt16 = 0o644) {
        makeParents(of: path)
        files[path] = Entry(.regular, bytes: [UInt8](text.utf8), mode: mode)
    }

    /// Creates a directory and its missing parents.
    public mutating func putDirectory(_ path: FilePath) {
        makeParents(of: path)
        if files[path] == nil { files[path] = Entry(.directory, mode: 0o755) }
    }

    /// A file's text; `nil` if the path is not a regular file.
    public func text(at path: FilePath) -> String? {
        files[path].flatMap { $0.kind == .regular ? String(decoding: $0.bytes, as: UTF8.self) : nil }
    }

    mutating func makeParents(of path: FilePath) {
        let parent = path.parent
        guard parent != path, files[parent] == nil else { return }
        files[parent] = Entry(.directory, mode: 0o755)
        makeParents(of: parent)
    }

    /// The names in a directory, sorted.
    ///
    /// Compares bytes, because splitting paths is slow in unoptimized builds and tests call this all the time.
    func names(in directory: FilePath) -> [ByteString] {
        let above = (directory == "/" ? [] : ByteString(directory).bytes) + [Self.slash]
        let count = above.count
        return files.keys.compactMap { path in
            let bytes = ByteString(path).bytes
            guard bytes.count > above.count, bytes[above.count - 1] == Self.slash else { return nil }
            let isBelow = bytes.withUnsafeBytes { bytes in
                above.withUnsafeBytes { above in
                    guard let bytes = bytes.baseAddress, let above = above.baseAddress else { return false }
                    return memcmp(bytes, above, count) == 0
                }
            }
            let name = bytes.dropFirst(above.count)
            return isBelow && !name.contains(Self.slash) ? ByteString(bytes: name) : nil
        }.sorted()
    }
    private static let slash = UInt8(ascii: "/")

    /// Whether a symbolic link may be part of a path.
    func hasLink(towards path: FilePath) -> Bool {
        files.contains { $0.value.target != nil && path.isWithin($0.key) }
    }

    /// Resolves the symbolic links in a path, except for the last component.
    func resolvedAbove(_ path: FilePath) -> FilePath {
        let isDirect = !files.contains { $0.value.target != nil && path.isWithin($0.key) && $0.key != path }
        guard !isDirect, let name = path.lastComponent else { return path }
        return resolved(path.parent).appending(name)
    }

    /// Resolves the symbolic links in a path, including the last component.
    func resolved(_ path: FilePath) -> FilePath {
        guard hasLink(towards: path) else { return path }
        var names = Array(path.components.reversed())
        var result: FilePath = "/"
        var linksFollowed = 0
        while let name = names.popLast() {
            if name.kind == .parentDirectory {
                result.removeLastComponent()
                continue
            }
            let next = result.appending(name)
            guard let target = files[next]?.target.map({ FilePath($0) }), linksFollowed < 40 else {
                result = next
                continue
            }
            linksFollowed += 1
            if target.isAbsolute { result = "/" }
            names += target.components.reversed()
        }
        return result
    }
}
