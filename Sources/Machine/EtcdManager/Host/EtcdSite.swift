// SPDX-License-Identifier: Apache-2.0
public import NodeProtocols
public import StateStore
import SystemPackage

/// Describes where one member runs; whatever may change is looked up on every pass.
///
/// The agent, its place in the store and the backups follow from that.
public protocol EtcdSite: Sendable {
    /// The etcd cluster, such as `main`.
    var etcdCluster: String { get }
    /// The cluster's DNS name.
    var clusterName: String { get }
    /// This machine.
    var node: any NodeWriter { get }
    /// A monotonic clock, measured from any fixed instant.
    var now: @Sendable () -> Duration { get }
    /// Runs long work in the background.
    func runInBackground(_ work: @escaping @Sendable () async -> Void)
    /// Opens the state store, which may be unavailable at times.
    func openStore() throws -> any StateStore
    /// Makes the next read of an object reach the store, if answers are cached.
    func refresh(_ key: StoreKey) async throws
    /// How an operator makes a member's volume larger, such as `make the volume larger`.
    var growth: String { get }
    /// The current declaration of the cluster.
    func spec() async throws -> EtcdSpec
    /// Where the agent runs.
    func place() async throws -> EtcdAgent.Place
    /// The member's volume.
    func volume() async throws -> MemberVolume
    /// A supervisor for etcd as currently declared, on that volume.
    func supervisor(on volume: MemberVolume, of place: EtcdAgent.Place) async throws -> any EtcdSupervisor
    /// A client for the members, with the current certificates.
    func gateway() async throws -> EtcdGateway
    /// The etcd binaries on this machine.
    func tools() async throws -> EtcdTools
    /// The client certificate of etcdctl; `nil` if the members do not ask for one.
    func client() async throws -> EtcdClientFiles?
    /// When backups are taken, tested and deleted.
    func backupPolicy() async throws -> BackupPolicy
    /// Who can decrypt backups; if empty, they are not encrypted.
    func backupRecipients() async throws -> [RecipientKey]
    /// The key for encrypted backups; `nil` if none is needed.
    func backupKey() async throws -> ReaderKey?
    /// Makes the members' names resolve to these addresses on this machine.
    func resolve(_ addresses: [String: String]) async throws
    /// Removes data that only clients from before a restore could use.
    func clearStale(at endpoint: String) async throws
}

extension EtcdSite {
    /// The default; whoever runs the machine knows where its volume comes from.
    public var growth: String { "make the volume larger" }
    /// Does nothing: no answers are cached by default.
    public func refresh(_ key: StoreKey) async throws {}
    /// Does nothing: users manage their own host names.
    public func resolve(_ addresses: [String: String]) async throws {}
    /// Does nothing: unknown clients look after themselves.
    public func clearStale(at endpoint: String) async throws {}
    /// Backups are not encrypted by default.
    public func backupRecipients() async throws -> [RecipientKey] { [] }
    /// Backups that are not encrypted need no key.
    public func backupKey() async throws -> ReaderKey? { nil }

    var layout: ClusterLayout { ClusterLayout(clusterName: clusterName) }
    /// The commands with which an operator manages the etcd cluster.
    public var commands: OperatorCommands { OperatorCommands(clusterName, etcdCluster) }

    /// The values that the machines share.
    public var registers: StoreRegisters {
        StoreRegisters(layout: layout, etcdCluster: etcdCluster, open: { try openStore() })
    }

    /// The member's volume, if it is a disk.
    ///
    /// - Parameters:
    ///   - label: The label that identifies it, such as `k8s.io/etcd/main`.
    ///   - machine: The machine that claims it.
    ///   - finder: Finds attached volumes.
    ///   - tools: File system tools.
    ///   - probe: Measures the file system.
    /// - Returns: The volume, mounted below `/mnt/kopslite`.
    public func disk(
        labelled label: String,
        of machine: String,
        finder: any VolumeFinder,
        tools: any FilesystemTools,
        probe: @escaping VolumeSpaceProbe = VolumeSpace.measure
    ) -> MemberVolume {
        let name = "etcd-\(etcdCluster)"
        let directory = FilePath("/mnt/kopslite").appending(name)
        let disk = MemberDisk(
            clusterName: clusterName,
            etcdCluster: etcdCluster,
            label: label,
            node: node,
            finder: finder,
            claimant: VolumeClaimant(machine: machine, registers: registers),
            mounter: VolumeMounter(node: node, tools: tools, label: name, mountPoint: directory)
        )
        return MemberVolume(node: node, directory: directory, source: .disk(disk), probe: probe)
    }

    /// Throws if the etcd installed on this machine is not the declared release.
    ///
    /// - Throws: ``Failure`` as ``EtcdService/checkInstalled()``.
    public func checkInstalled() async throws {
        try await supervisor(on: try await volume(), of: try await place()).checkInstalled()
    }

    /// This machine with the member's volume and etcd.
    public func machine() async throws -> MemberMachine {
        let (volume, place) = (try await volume(), try await place())
        return machine(volume, place)
    }

    private func machine(_ volume: MemberVolume, _ place: EtcdAgent.Place) -> MemberMachine {
        MemberMachine(
            volume: volume,
            supervisor: DeclaredEtcd { try await supervisor(on: volume, of: place) },
            names: { try await resolve($0) },
            restore: { try await restore($0, $1, on: volume) }
        )
    }

    /// This machine's agent, which does not lead yet, with the other members' machines and etcd's journal.
    package func agent(
        peers: (any MemberPeers)?,
        exits: EtcdExits?,
        isOnTrial: @escaping @Sendable () -> Bool = { false }
    ) async throws -> EtcdAgent {
        let (volume, place) = (try await volume(), try await place())
        var dependencies = EtcdAgent.Dependencies(
            registers: registers,
            host: machine(volume, place),
            etcd: DeclaredGateway { try await gateway() },
            backups: backups(on: volume),
            now: now,
            randomID: { randomID() },
            clearStale: { try await clearStale(at: $0) }
        )
        dependencies.peers = peers
        dependencies.isOnTrial = isOnTrial
        dependencies.rehearse = rehearsal(on: volume)
        dependencies.exits = { await exits?.errors(within: $0) ?? [] }
        return EtcdAgent(place: place, holder: "\(place.machine)-\(randomID())", dependencies: dependencies)
    }
}

/// 32 random hex digits.
private func randomID() -> String {
    var generator = SystemRandomNumberGenerator()
    return (0..<2).map { _ in
        let hex = String(UInt64.random(in: .min ... .max, using: &generator), radix: 16)
        return String(repeating: "0", count: 16 - hex.count) + hex
    }.joined()
}
