// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import NodeAPI

/// The steps of one etcd cluster.
struct EtcdSteps {
    /// The volume grows before the wait for etcd, which does not start on a full one.
    let volume: [any Step]
    /// Starts this machine's member, and waits until it serves.
    let start: any Step
    /// The volume and this machine's member, which every later step needs.
    var member: [any Step] { volume + [start] }
    /// Steps that nothing waits for: free space, the release of the program, and scheduled and requested backups.
    let upkeep: [any Step]
    let runner: EtcdMemberRunner

    /// The name of a step: just the word for the main etcd cluster, with the cluster's name for the others.
    static func name(_ word: String, of etcdCluster: String) -> String {
        etcdCluster == EtcdClusterConfig.names[0] ? word : "\(word)-\(etcdCluster)"
    }

    /// Makes the steps for a site.
    ///
    /// `log` says where to find etcd's log, backups run on `backgroundQueue`, and `summarises` receives the state of the
    /// backups.
    init(
        _ site: any EtcdSite,
        log: String,
        backgroundQueue: BackgroundQueue,
        generation: MemberGeneration = MemberGeneration(),
        idleStore: IdleStore? = nil,
        peers: (any MemberPeers)? = nil,
        exits: EtcdExits? = nil,
        trial: SharedValue<EtcdSettingsTrial.Memory> = SharedValue(),
        turn: DefragmentationTurn = DefragmentationTurn(),
        isPopulated: @escaping @Sendable () async -> Bool = { true },
        summarises: @escaping @Sendable (String, BackupSummary?) async -> Void
    ) {
        runner = EtcdMemberRunner(
            make: { try await site.agent(peers: peers, exits: exits) { trial.value?.isOnTrial == true } },
            spec: { try await site.spec() },
            idling: idleStore.map { ($0, site.now) }
        )
        volume = [VolumeStep(site: site), VolumeGrowthStep(site: site)]
        start = EtcdStep(
            etcdCluster: site.etcdCluster,
            member: runner,
            log: log,
            generation: generation,
            serves: { await site.serves() },
            rollback: { trial.value?.rollback }
        )
        upkeep = [
            EtcdSpaceStep(site: site, member: runner, turn: turn, pass: BackgroundJob(on: backgroundQueue)),
            EtcdProgramStep(site: site),
            EtcdBackupStep(
                site: site,
                member: runner,
                pass: BackgroundJob(on: backgroundQueue),
                summarises: summarises,
                cache: BackupCache(now: site.now),
                isPopulated: isPopulated
            ),
            EtcdBackupRequestStep(site: site, member: runner, answer: BackgroundJob(on: backgroundQueue)),
        ]
    }
}

extension EtcdSite {
    /// Whether this machine's member is known to serve, so that an API server can start.
    func serves() async -> Bool { do { return try await probeMember() } catch { return false } }

    /// Whether this machine's member serves; a machine that cannot ask it throws.
    func probeMember() async throws -> Bool {
        let (place, gateway) = (try await place(), try await gateway())
        guard let status = try? await gateway.status(of: place.clientURL) else { return false }
        return status.leader != 0 && !status.isLearner
    }
}
