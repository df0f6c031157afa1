// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore
import SystemPackage

/// A control-plane machine's member of an etcd cluster, as nodeup's sealed inputs currently declare it.
struct EtcdPlace: EtcdSite {
    let etcdCluster: String
    let nodeState: NodeState
    let clusterState: ClusterState
    let finder: any VolumeFinder
    let tools: any FilesystemTools
    let probe: VolumeSpaceProbe
    let http: any HTTPClient
    let now: @Sendable () -> Duration
    let backgroundQueue: BackgroundQueue
    /// The releases of the installed programs.
    let programs: EtcdVersionCache
    let declared: DeclaredMembers
    /// Moves the API servers' address to another machine while this member is stopped.
    var recess = AddressSuspension()
    var turn: MemberTurn?
    var exits: EtcdExits?
    let trial = SharedValue<EtcdSettingsTrial.Memory>()
    let lastMember = SharedValue<String>()

    func runInBackground(_ work: @escaping @Sendable () async -> Void) { backgroundQueue.add(work) }
    var node: any NodeWriter { nodeState.node }
    var clusterName: String { clusterState.boot.clusterName }
    private var pki: FilePath { NodePaths.etcdPKI(of: etcdCluster) }
    func openStore() throws -> any StateStore { clusterState.authenticated(try clusterState.open(), with: nodeState) }
    func refresh(_ key: StoreKey) async throws { try await (clusterState.open() as? IdleStore)?.forget(key) }
    var growth: String {
        "on bare metal, enlarge the disk; otherwise declare a larger volumeSize for it in spec.etcdClusters (kopslite replace -f FILE), then run kopslite"
            + " update cluster \(clusterName) --yes"
    }

    func spec() async throws -> EtcdSpec {
        let inputs = try await nodeState.inputs()
        let etcd = try await nodeState.etcd(etcdCluster)
        let (members, generation) = await declared.members(of: etcd, after: inputs)
        var spec = EtcdSpec(
            clusterName: inputs.config.clusterName,
            etcdCluster: etcdCluster,
            members: members,
            peerURLPattern: "https://\(etcd.peerHost(of: "*", in: inputs.config.clusterName)):\(etcd.peerPort)",
            release: etcd.version,
            growth: growth,
            backupInterval: etcd.backupInterval.map(Double.init)
        )
        spec.generation = generation
        return spec
    }

    /// Whether this machine's member is no longer declared, so that the machine is about to lose its data.
    func isLeaving() async throws -> Bool {
        do { lastMember.value = try await place().member } catch {
            // The volume's step reports this, and the volume of a leaving machine may be the first thing to go.
        }
        let members = try await spec().members
        return lastMember.value.map { !members.contains($0) } ?? members.isEmpty
    }

    func place() async throws -> EtcdAgent.Place {
        let inputs = try await nodeState.inputs()
        guard let member = try await volume().membership()?.member else {
            throw Failure(.waiting, code: "volume-not-found", "no volume is attached for etcd \(etcdCluster)")
        }
        let address = inputs.boot.address
        return EtcdAgent.Place(
            machine: inputs.boot.instance,
            member: member,
            address: address,
            clientURL: "https://\(address):\(try await nodeState.etcd(etcdCluster).clientPort)"
        )
    }

    func volume() async throws -> MemberVolume {
        let etcd = try await nodeState.etcd(etcdCluster)
        var volume = try await volume(labelled: etcd.volumeLabel)
        volume.declaredQuota = etcd.quotaBytes.map { Int64($0) }
        return volume
    }

    private func volume(labelled label: String) async throws -> MemberVolume {
        var volume: AnnouncedVolume?
        do {
            volume = try await finder.volumes(labelled: label, of: clusterName).first
        } catch let failure as Failure where failure.code.hasPrefix("volume") {
            // The disk reports what is wrong with the announcement when it is used.
        }
        guard let volume, let path = volume.directory else {
            return disk(labelled: label, of: clusterState.boot.instance, finder: finder, tools: tools, probe: probe)
        }
        let membership = try EtcdMembership(label: volume.labels[label] ?? "", of: volume.name)
        return MemberVolume(node: node, directory: FilePath(path), source: .labelledDirectory(membership), probe: probe)
    }

    func supervisor(on volume: MemberVolume, of place: EtcdAgent.Place) async throws -> any EtcdSupervisor {
        let generation = try await nodeState.inputs().followed.number
        let etcd = try await nodeState.etcd(etcdCluster)
        let supervisor = EtcdSettingsTrial(
            etcdCluster: etcdCluster,
            member: place.member,
            declared: EtcdSettings(etcd),
            generation: generation,
            node: node,
            path: volume.directory.appending("settings.json"),
            registers: registers,
            memory: trial,
            now: now,
            service: { try await service(of: etcd, with: $0, on: volume, of: place) },
            serves: { try await probeMember() },
            exits: { if let exits { await exits.errors(within: $0) } else { [] } }
        )
        return AddressReleasingEtcd(
            etcd: supervisor,
            recess: recess,
            turn: etcd.members.count > 1 ? turn : nil,
            serves: { try await probeMember() }
        )
    }

    func service(
        of etcd: EtcdClusterConfig,
        with settings: EtcdSettings,
        on volume: MemberVolume,
        of place: EtcdAgent.Place
    ) async throws -> EtcdService {
        var volume = volume
        volume.declaredQuota = settings.quotaBytes.map { Int64($0) }
        let name = try await nodeState.inputs().config.clusterName
        let runtime = EtcdService.runtimeDirectory(of: etcdCluster)
        var unit = EtcdUnit(
            etcdCluster: etcdCluster,
            version: etcd.version,
            member: place.member,
            addresses: EtcdUnit.Addresses(
                peerListen: "https://\(place.address):\(etcd.peerPort)",
                peerURL: "https://\(etcd.peerHost(of: place.member, in: name)):\(etcd.peerPort)",
                clientListen: ["https://127.0.0.1:\(etcd.clientPort)", place.clientURL],
                clientURL: place.clientURL
            ),
            binary: EtcdUnit.program(of: etcdCluster),
            volume: volume.directory,
            dataDirectory: volume.dataDirectory,
            certificates: EtcdCertificates(in: runtime.appending("pki")),
            environmentFile: runtime.appending("environment"),
            quota: try await volume.room().quota
        )
        unit.requests = ResourceRequests(milliCPU: settings.milliCPU, memoryBytes: settings.memoryBytes)
        unit.metricsURLs = settings.metricsURLs ?? []
        unit.variables = settings.variables ?? [:]
        return EtcdService(
            node: node,
            unit: unit,
            program: NodePaths.etcd.appending("etcd"),
            source: EtcdCertificates(in: pki),
            programs: programs
        )
    }

    var peers: PeerExchange {
        PeerExchange(etcdCluster: etcdCluster, nodeState: nodeState, http: http) { try await volume().note() }
    }

    func gateway() async throws -> EtcdGateway {
        let identity = try await nodeState.identity(
            authority: pki.appending("ca.crt"),
            pair: pki.appending("client"),
            of: "etcd"
        )
        return EtcdGateway(http: http, identity: identity)
    }

    /// etcdutl comes from etcd 3.5 even next to etcd 3.4: only that release can bump revisions.
    func tools() async throws -> EtcdTools {
        EtcdTools(
            release: try await nodeState.etcd(etcdCluster).version,
            etcd: NodePaths.etcd.appending("etcd"),
            etcdctl: NodePaths.etcd.appending("etcdctl"),
            etcdutl: NodePaths.etcd.appending("etcdutl")
        )
    }

    func client() -> EtcdClientFiles? {
        EtcdClientFiles(
            authority: pki.appending("ca.crt"),
            certificate: pki.appending("client.crt"),
            key: pki.appending("client.key")
        )
    }

    /// Deletes the leases of API servers from before a restore: the Service would route to servers that are gone until
    /// the leases expire.
    func clearStale(at endpoint: String) async throws { try await gateway().clearStaleLeases(at: endpoint) }

    func backupPolicy() async throws -> BackupPolicy {
        let etcd = try await nodeState.etcd(etcdCluster)
        var policy = BackupPolicy.standard
        policy.interval = etcd.backupInterval.map(Double.init) ?? policy.interval
        policy.retention = .days(etcd.backupRetentionDays)
        return policy
    }

    func backupKey() async throws -> ReaderKey? { try await nodeState.readerKey() }

    /// The keys to seal backups to; none if sealing is not declared.
    ///
    /// - Throws: ``Failure`` `backup-recipients` (permanent), rather than store a backup that anyone can read.
    func backupRecipients() async throws -> [RecipientKey] {
        guard let declared = try await nodeState.etcd(etcdCluster).backupRecipients else { return [] }
        let keys = declared.compactMap { recipient in
            SecretReader(rawValue: recipient.reader).map { RecipientKey(reader: $0, publicKey: recipient.publicKey) }
        }
        guard keys.count == declared.count, keys.contains(where: { $0.reader == .controlPlane }) else {
            throw Failure(
                .permanent,
                code: "backup-recipients",
                "backups of etcd \(etcdCluster) must be sealed, but the generation names no key that opens them",
                hint: "publish again with this release: `kopslite update cluster \(clusterName) --yes`"
            )
        }
        return keys
    }

    /// Maps the members' names to their addresses in this machine's hosts file.
    func resolve(_ addresses: [String: String]) async throws {
        let inputs = try await nodeState.inputs()
        let etcd = try await nodeState.etcd(etcdCluster)
        let entries = addresses.reduce(into: [String: [String]]()) { entries, member in
            entries[member.value, default: []].append(etcd.peerHost(of: member.key, in: inputs.config.clusterName))
        }
        try await HostsBlockTask("etcd-\(etcdCluster)", entries: entries.mapValues { $0.sorted() }).converge(on: node)
    }
}
