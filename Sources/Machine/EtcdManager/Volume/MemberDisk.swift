// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
public import NodeProtocols
import StateStore
import SystemPackage

/// The disk of a member: finds it among the attached ones, claims it and mounts it.
public struct MemberDisk: Sendable {
    /// The name of the claim's copy next to the data.
    static let claimFile = "claim.json"

    private let clusterName: String
    private let etcdCluster: String
    private let label: String
    private let finder: any VolumeFinder
    private let claimant: VolumeClaimant
    private let mounter: VolumeMounter
    private let node: any NodeWriter
    private let names: DeviceNames

    /// Creates a disk.
    ///
    /// - Parameters:
    ///   - clusterName: The cluster's DNS name.
    ///   - etcdCluster: `main` or `events`.
    ///   - label: The label that identifies the volume, such as `k8s.io/etcd/main`.
    ///   - node: This machine.
    ///   - finder: Finds attached volumes.
    ///   - claimant: Claims a volume for the machine.
    ///   - mounter: Mounts it.
    public init(
        clusterName: String,
        etcdCluster: String,
        label: String,
        node: any NodeWriter,
        finder: any VolumeFinder,
        claimant: VolumeClaimant,
        mounter: VolumeMounter
    ) {
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.label = label
        self.node = node
        self.finder = finder
        self.claimant = claimant
        self.mounter = mounter
        names = DeviceNames(node: node)
    }

    /// The attached volumes.
    private struct Survey {
        var volumes: [AnnouncedVolume]
        /// The volume that is already mounted.
        var mounted: AnnouncedVolume?
        /// The volumes that this machine may claim; a mounted one stays mounted.
        var candidates: [AnnouncedVolume] { mounted.map { [$0] } ?? volumes }
    }

    /// The member that the volume belongs to.
    func membership() async throws -> EtcdMembership {
        let candidates = try await survey().candidates
        let volume = candidates.count == 1 ? candidates[0] : try await claimant.claim(among: candidates).volume
        return try EtcdMembership(label: volume.labels[label] ?? "", of: volume.name)
    }

    /// Claims the volume for this machine and mounts its file system.
    ///
    /// - Returns: Whether it is mounted; `false` if the volume is blank or only partly formatted by this machine.
    func open() async throws -> Bool {
        let survey = try await survey()
        let claim: VolumeClaimant.Claim
        do {
            claim = try await claimant.claim(among: survey.candidates)
        } catch let RegisterError.unavailable(reason) {
            return try await openUnclaimed(survey, .unavailable(reason: reason))
        }
        if survey.mounted == nil {
            guard try await mount(claim.volume, isNew: claim.isNew) else { return false }
        }
        do {
            if claim.isNew { try await claimant.recordFormatting(of: claim.volume) }
        } catch RegisterError.unavailable {
            // The next look records it, and etcd must not wait for a store that only takes no writes.
        }
        try await note(claim.holder)
        return true
    }

    /// Creates a file system on the volume, which must be blank or partly formatted, and mounts it.
    func format() async throws {
        let claim = try await claimant.claim(among: try await survey().candidates)
        let device = try await names.device(of: claim.volume)
        if claim.isNew { try await mounter.clearNoise(device) }
        try await mounter.format(device)
        guard try await mount(claim.volume) else {
            throw Failure(
                .transient,
                code: "format-failed",
                "\(device) has no file system although it was just formatted",
                hint: "see dmesg for disk errors, and blkid \(device) for what is on it"
            )
        }
        if claim.isNew { try await claimant.recordFormatting(of: claim.volume) }
        try await note(claim.holder)
    }

    /// Grows the mounted file system to the size of its device.
    ///
    /// - Returns: Whether it was too small. A mounted xfs may be too small on the disk for a while after it has grown.
    func grow() async throws -> Bool {
        guard let volume = try await survey().mounted else { return false }
        return try await mounter.grow(try await names.device(of: volume))
    }

    /// Whether the mounted file system is smaller than its device, and can only grow by being remounted.
    func needsRemount() async throws -> Bool {
        guard let volume = try await survey().mounted else { return false }
        return try await mounter.needsRemount(try await names.device(of: volume))
    }

    /// Remounts the file system, unless it is in use.
    ///
    /// - Throws: ``Failure``, after which it may be unmounted.
    func remount() async throws {
        do { try await mounter.unmount() } catch { return }
        guard try await open() else {
            throw Failure(
                .transient,
                code: "volume-gone",
                "the volume on \(mounter.mountPoint) could not be mounted again",
                hint: "see dmesg for disk errors"
            )
        }
    }

    /// Refuses a volume that belongs to another cluster, or to this cluster's other etcd.
    ///
    /// - Throws: ``Failure`` `volume-other-cluster` (permanent).
    func check(_ note: VolumeNote) throws {
        guard note.clusterName != clusterName || note.etcdCluster != etcdCluster else { return }
        throw Failure(
            .permanent,
            code: "volume-other-cluster",
            "the volume labelled \(label) belongs to etcd \(note.clusterName)/\(note.etcdCluster), not to"
                + " \(clusterName)/\(etcdCluster), according to the note on it",
            hint:
                "detach it and attach this cluster's volume; if nothing on it is needed, run `wipefs --all` on it and"
                + " overwrite its first and last MiB with zeros"
        )
    }

    /// Opens a volume without the store, if it last belonged to this machine and cannot belong to another one.
    private func openUnclaimed(_ survey: Survey, _ error: RegisterError) async throws -> Bool {
        guard let volume = survey.candidates.first, survey.candidates.count == 1 else { throw error }
        if survey.mounted == nil {
            try claimant.checkMount(volume)
            guard try await mount(volume, isNew: volume.fromSnapshot == false) else { throw error }
        }
        try claimant.checkUnclaimed(volume, note: try await note())
        return true
    }

    private func survey() async throws -> Survey {
        var survey = Survey(volumes: try await finder.volumes(labelled: label, of: clusterName))
        var devices: [(volume: AnnouncedVolume, path: FilePath)] = []
        var missing: Failure?
        for volume in survey.volumes {
            do {
                devices.append((volume, try await names.device(of: volume)))
            } catch let failure as Failure where failure.kind == .waiting {
                missing = failure
            }
        }
        let mounted = try await mounter.mounted(among: devices.map(\.path))
        survey.mounted = devices.first { $0.path == mounted }?.volume
        if devices.isEmpty, let missing { throw missing }
        return survey
    }

    /// - Returns: Whether it is now mounted; `false` if it is blank, partly formatted, or new and full of noise.
    private func mount(_ volume: AnnouncedVolume, isNew: Bool = false) async throws -> Bool {
        let device = try await names.device(of: volume)
        if isNew, try await mounter.holdsNoise(device) { return false }
        guard case .ours(let filesystem) = try await mounter.inspect(device) else { return false }
        try await mounter.mount(device, filesystem: filesystem)
        return true
    }

    private var notePath: FilePath { mounter.mountPoint.appending(Self.claimFile) }

    /// The volume's last owner according to the note on it; `nil` if that cannot be read or parsed.
    private func note() async throws -> VolumeClaims.Holder? {
        let bytes: [UInt8]
        // Without the note, the volume is only used with its claim in the store, from which the note is written anew.
        do { bytes = try await node.read(notePath) } catch { return nil }
        try StoredFormat.check(bytes, of: notePath)
        return try? JSONDecoder().decode(VolumeClaims.Holder.self, from: Data(bytes))
    }

    private func note(_ holder: VolumeClaims.Holder) async throws {
        if try await note() == holder { return }
        try await node.write(
            try encodeForStore(holder),
            to: notePath,
            attributes: FileAttributes(mode: 0o644, uid: 0, gid: 0)
        )
    }
}
