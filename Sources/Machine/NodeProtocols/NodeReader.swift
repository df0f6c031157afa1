// SPDX-License-Identifier: Apache-2.0
public import SystemPackage

/// Read-only access to a machine, as `find` has it.
public protocol NodeReader: FileSystemReader {
    /// The SHA-256 of a file from outside, such as a download, which need not be below the root of the tree it is for;
    /// `nil` if it does not exist.
    func sourceSHA256(of path: FilePath) async throws -> String?
    /// A user; `nil` if there is none (passwd(5)).
    ///
    /// On a running machine users may also come from other sources, such as LDAP (``UserEntry/origin``).
    func user(named name: String) async throws -> UserEntry?
    /// A group from any source, by its name or, if none has that name, by its number; `nil` if there is none (group(5)).
    func group(named name: String) async throws -> GroupEntry?
    /// The mounts that can be reached by some path, each after the one it is mounted on (proc(5), mountinfo).
    func mounts() async throws -> [MountEntry]
    /// A unit's state according to the service manager.
    func unit(named name: String) async throws -> UnitStatus
    /// The running units whose files changed after the service manager read them, sorted.
    func outdatedUnits() async throws -> [String]
    /// A package's state according to the package manager; `nil` if it is not installed.
    func package(named name: String) async throws -> PackageStatus?
    /// The live value of a kernel setting such as `net.ipv4.ip_forward`; `nil` if the kernel has no such setting.
    func sysctl(_ key: String) async throws -> String?
    /// Whether a kernel module is loaded or built in.
    func hasKernelModule(_ name: String) async throws -> Bool
    /// What a block device or image file holds, from blkid's safe probing, partition tables, and the first and last
    /// MiB.
    func blockDevice(_ path: FilePath) async throws -> BlockDeviceStatus?
    /// The identifiers of a runtime's images: `sha256:…` for docker, references for containerd.
    func images(in runtime: String) async throws -> Set<String>
    /// An identifier that changes with every boot.
    func bootID() async throws -> String
}

/// Write access to a machine, as `apply` has it; every write is atomic and repeatable.
public protocol NodeWriter: NodeReader {
    /// Writes a file: temporary name, mode and owner, fsync, rename.
    ///
    /// An existing file keeps its extended attributes, its access control list, and every attribute left out.
    func write(_ bytes: [UInt8], to path: FilePath, attributes: FileAttributes) async throws
    /// Appends to an existing file, either everything or nothing, and returns once it is on disk.
    func append(_ bytes: [UInt8], to path: FilePath) async throws
    /// Copies a file into place: temporary name, digest check, mode and owner, fsync, rename.
    func install(_ source: FilePath, sha256: String, to path: FilePath, attributes: FileAttributes) async throws
    /// Creates a directory and its missing parents, the latter as root:root 0755.
    func makeDirectory(_ path: FilePath, attributes: FileAttributes) async throws
    /// Sets mode, owner and group where given; a program keeps its capabilities.
    func setAttributes(_ attributes: FileAttributes, of path: FilePath) async throws
    /// Creates or replaces a symbolic link atomically.
    func link(_ path: FilePath, to target: String) async throws
    /// Removes a file, a link, or a directory with its contents; does nothing if the path does not exist.
    func remove(_ path: FilePath) async throws
    /// Renames a file, replacing the target.
    func rename(_ path: FilePath, to target: FilePath) async throws
    /// Extracts a plain, gzip or xz tar archive into an existing directory, which keeps its own mode.
    func extract(_ archive: FilePath, into directory: FilePath, stripComponents: Int) async throws
    /// Creates or changes a user; `groups` becomes its list of supplementary groups, `nil` keeps the present one.
    func setUser(_ user: UserEntry, groups: [String]?) async throws
    /// Removes a user but keeps the home directory.
    func removeUser(_ name: String) async throws
    /// Creates or changes a group; without `gid` the system chooses one.
    func setGroup(_ name: String, gid: UInt32?) async throws
    /// Removes a group.
    func removeGroup(_ name: String) async throws
    /// Mounts a file system.
    func mount(_ mount: MountEntry) async throws
    /// Unmounts the topmost mount at a path.
    func unmount(_ path: FilePath) async throws
    /// Makes a file system with a label on a blank device.
    func makeFilesystem(_ type: String, label: String?, on device: FilePath) async throws
    /// Clears the record that a device is being formatted, once its file system is known to be complete.
    func settleFilesystem(on device: FilePath) async throws
    /// Makes a device blank if it shows nothing but what may be the random bytes of a new encrypted volume.
    func clearNoise(on device: FilePath) async throws
    /// Makes the service manager reload its units.
    func reloadUnits() async throws
    /// Enables or disables a unit.
    func setUnit(_ name: String, enabled: Bool) async throws
    /// Starts, stops or restarts a unit and waits for the job to finish.
    func changeUnit(_ name: String, _ change: UnitChange) async throws
    /// Installs packages in one transaction, then sets and releases holds.
    ///
    /// Of the installed packages it may remove only those in `names`, to make room for what replaces them.
    func installPackages(_ packages: [PackageRequest], replacing names: [String]) async throws
    /// Removes packages in one transaction.
    func removePackages(_ names: [String]) async throws
    /// Sets a kernel setting's live value.
    func setSysctl(_ key: String, to value: String) async throws
    /// Loads a kernel module.
    func loadKernelModule(_ name: String) async throws
    /// Imports a docker-archive into a runtime and returns the identifiers under which ``NodeReader/images(in:)`` lists
    /// them.
    func importImage(_ archive: FilePath, into runtime: String) async throws -> [String]
    /// Gives an image a further name, which another image loses.
    func tagImage(_ identifier: String, as name: String, in runtime: String) async throws
    /// Removes an image from a runtime.
    func removeImage(_ identifier: String, from runtime: String) async throws
    /// Keeps kubelet from removing an image as unused, where the runtime has a way to say so.
    func pinImage(_ identifier: String, in runtime: String) async throws
}

/// A path's status according to stat(2).
public struct FileStatus: Sendable, Equatable {
    /// The types of file that tasks distinguish.
    public enum Kind: String, Sendable {
        case regular
        case directory
        case symlink
        case block
        case other

        /// The type as a noun with its article, for messages.
        public var noun: String {
            switch self {
            case .regular: "a regular file"
            case .directory: "a directory"
            case .symlink: "a symbolic link"
            case .block: "a block device"
            case .other: "a pipe, a socket or a character device"
            }
        }
    }

    /// The type.
    public var kind: Kind
    /// Permission bits, 0o0000 to 0o7777.
    public var mode: UInt16
    /// The owner.
    public var uid: UInt32
    /// The group.
    public var gid: UInt32
    /// In bytes.
    public var size: Int64

    /// Creates a file status.
    public init(kind: Kind, mode: UInt16, uid: UInt32, gid: UInt32, size: Int64) {
        self.kind = kind
        self.mode = mode
        self.uid = uid
        self.gid = gid
        self.size = size
    }
}

/// Mode and ownership to set; `nil` keeps what a file has, or gives a new one the default: root, 0644 or 0755.
public struct FileAttributes: Sendable, Equatable {
    /// Permission bits.
    public var mode: UInt16?
    /// The owner.
    public var uid: UInt32?
    /// The group.
    public var gid: UInt32?

    /// Creates file attributes.
    public init(mode: UInt16? = nil, uid: UInt32? = nil, gid: UInt32? = nil) {
        self.mode = mode
        self.uid = uid
        self.gid = gid
    }
}

/// A user as in passwd(5), with its supplementary groups.
public struct UserEntry: Sendable, Equatable {
    /// The name.
    public var name: String
    /// The user's number; `nil` lets the system choose one.
    public var uid: UInt32?
    /// The number of the primary group.
    public var gid: UInt32?
    /// The home directory.
    public var home: ByteString?
    /// The login shell.
    public var shell: ByteString?
    /// Supplementary groups, sorted.
    public var groups: [String]
    /// The source if the user is not in the machine's own files, such as `sss`; such a user is never changed.
    public var origin: String?

    /// Creates a user entry.
    public init(
        name: String,
        uid: UInt32? = nil,
        gid: UInt32? = nil,
        home: ByteString? = nil,
        shell: ByteString? = nil,
        groups: [String] = [],
        origin: String? = nil
    ) {
        self.name = name
        self.uid = uid
        self.gid = gid
        self.home = home
        self.shell = shell
        self.groups = groups
        self.origin = origin
    }
}

/// A group as in group(5).
public struct GroupEntry: Sendable, Equatable {
    /// The name.
    public var name: String
    /// The group's number.
    public var gid: UInt32
    /// The names of its members.
    public var members: [String]
    /// The source if the group is not in the machine's own files, such as `sss`; such a group is never changed.
    public var origin: String?

    /// Creates a group entry.
    public init(name: String, gid: UInt32, members: [String] = [], origin: String? = nil) {
        self.name = name
        self.gid = gid
        self.members = members
        self.origin = origin
    }
}
