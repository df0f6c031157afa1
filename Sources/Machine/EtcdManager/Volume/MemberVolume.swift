// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeProtocols
public import SystemPackage

/// A member's volume on the machine it is attached to: a disk announced by the cloud, or a directory.
public struct MemberVolume: Sendable {
    /// Where a volume comes from.
    public enum Source: Sendable {
        /// A disk attached to this machine.
        case disk(MemberDisk)
        /// A directory on a file system that is managed elsewhere.
        case directory
        /// Such a directory with a label, which tells its member.
        case labelledDirectory(EtcdMembership)
    }

    /// The name of the note next to the data.
    public static let noteFile = "identity.json"

    /// The mount point, which holds the note and `data`.
    public let directory: FilePath
    /// The quota that the operator asks for, in bytes.
    package var declaredQuota: Int64?
    private let node: any NodeWriter
    private let source: Source
    private let probe: VolumeSpaceProbe

    /// Creates a volume; `probe` measures its file system.
    public init(
        node: any NodeWriter,
        directory: FilePath,
        source: Source,
        probe: @escaping VolumeSpaceProbe = VolumeSpace.measure
    ) {
        self.node = node
        self.directory = directory
        self.source = source
        self.probe = probe
    }

    /// etcd's data directory.
    public var dataDirectory: FilePath { directory.appending("data") }
    private func directory(of kind: DisplacedData) -> FilePath { directory.appending("data.\(kind.rawValue)") }
    private var notePath: FilePath { directory.appending(Self.noteFile) }

    /// The member that the attached volume belongs to, according to its label; `nil` if it has none.
    ///
    /// - Throws: `Failure` as ``VolumeFinder`` and ``EtcdMembership``.
    public func membership() async throws -> EtcdMembership? {
        switch source {
        case .disk(let disk): try await disk.membership()
        case .labelledDirectory(let membership): membership
        case .directory: nil
        }
    }

    /// Looks at the volume, and mounts it if it belongs to this machine.
    ///
    /// - Throws: `Failure` as ``VolumeFinder``, ``VolumeClaimant`` and ``VolumeMounter``, `etcd-identity-damaged` and
    ///   `volume-other-cluster` (permanent); ``RegisterError`` if the store is needed but not available.
    public func look() async throws -> MemberObservation.Volume {
        if case .disk(let disk) = source {
            guard try await disk.open() else { return .blank }
        } else if try await node.status(of: directory) == nil {
            try await node.makeDirectory(directory, attributes: FileAttributes(mode: 0o755))
        }
        return .mounted(note: try await note(), hasData: try await hasData())
    }

    /// Creates a file system on a blank disk and mounts it.
    public func format() async throws {
        guard case .disk(let disk) = source else { return }
        try await disk.format()
    }

    /// Grows the file system to the size of its disk.
    ///
    /// - Returns: Whether it was too small. A mounted xfs may be too small on the disk for a while after it has grown.
    /// - Throws: `Failure` as ``VolumeFinder`` and ``FilesystemTools``.
    @discardableResult
    public func grow() async throws -> Bool {
        guard case .disk(let disk) = source else { return false }
        return try await disk.grow()
    }

    /// Whether it is smaller than its disk, and can only grow by being remounted.
    func needsRemount() async throws -> Bool {
        guard case .disk(let disk) = source else { return false }
        return try await disk.needsRemount()
    }

    /// Remounts a disk that is not in use, which lets it grow.
    func remount() async throws {
        if case .disk(let disk) = source { try await disk.remount() }
    }

    /// The space on the volume.
    ///
    /// - Throws: ``Failure`` `backup-file-failed` (transient) if it cannot be measured.
    public func room() async throws -> VolumeSpace {
        let (size, free) = try probe(directory)
        let database = dataDirectory.appending("member").appending("snap").appending("db")
        let used = try await node.status(of: database)?.size ?? 0
        return VolumeSpace(size: size, free: free, database: used, declaredQuota: declaredQuota)
    }

    /// Makes sure that scratch files end up on the volume, which may not be mounted if the member has no data.
    ///
    /// - Throws: ``Failure`` `volume-not-mounted` (permanent).
    func requireMounted() async throws {
        guard case .disk = source, try await node.mounts(on: directory).isEmpty else { return }
        throw Failure(
            .permanent,
            code: "volume-not-mounted",
            "nothing is mounted on \(directory), where the backup would be tested",
            hint: "try again once this machine's member has joined"
        )
    }

    /// Replaces the note on the volume.
    public func write(_ note: VolumeNote) async throws {
        do {
            try await node.write(
                try note.encoded(),
                to: notePath,
                attributes: FileAttributes(mode: 0o644, uid: 0, gid: 0)
            )
        } catch var failure as Failure where failure.code == "disk-full" {
            failure.hint =
                "make the volume larger (its file system then grows automatically), or delete"
                + " \(directory(of: .replaced)), which holds replaced data"
            throw failure
        }
    }

    /// Moves the data to a name that etcd does not use, deleting earlier data of the same kind.
    public func setAside(_ kind: DisplacedData) async throws { try await moveData(to: directory(of: kind)) }

    func setAsideDamaged() async throws { try await moveData(to: directory.appending("data.damaged")) }

    private func moveData(to target: FilePath) async throws {
        guard try await node.status(of: dataDirectory) != nil else { return }
        try await node.remove(target)
        try await node.rename(dataDirectory, to: target)
    }

    /// Removes an empty data directory to make way for a restored one.
    func clearEmpty() async throws {
        if try await !hasData() { try await node.remove(dataDirectory) }
    }

    /// The note on the volume, without mounting it.
    package func note() async throws -> VolumeNote? {
        guard try await node.status(of: notePath) != nil else { return nil }
        do {
            let bytes = try await node.read(notePath)
            try StoredFormat.check(bytes, of: notePath)
            let note = try VolumeNote(decoding: bytes)
            if case .disk(let disk) = source { try disk.check(note) }
            return note
        } catch let error as DecodingError {
            throw Failure(
                .permanent,
                code: "etcd-identity-damaged",
                "\(notePath) is not valid JSON",
                hint:
                    "if the volume belongs to this cluster, recreate the file from etcd/ in the state store, using"
                    + " another member's \(notePath) as a template",
                cause: error
            )
        }
    }

    private func hasData() async throws -> Bool {
        try await !node.list(dataDirectory.appending("member")).isEmpty
    }
}
