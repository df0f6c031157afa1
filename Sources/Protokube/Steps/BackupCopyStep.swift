// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import NodeAPI
import StateStore

/// Copies backups to the `backupStore` of each etcd cluster that this machine leads.
///
/// It has a queue of its own, so that a second store that hangs or refuses costs no backup.
struct BackupCopyStep: Step {
    let copiers: [BackupCopier]
    let job: BackgroundJob<Void>
    let now: @Sendable () -> Duration
    private let began = SharedValue<Duration>()

    let name = "backup-copy"
    let activity = "copying backups to the second store"
    let patience: Duration = .seconds(1800)
    let cadence: Duration = .seconds(60)
    let isEssential = false
    let isIndependent = true

    init(copiers: [BackupCopier], job: BackgroundJob<Void>, now: @escaping @Sendable () -> Duration) {
        self.copiers = copiers
        self.job = job
        self.now = now
    }

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        if !job.isRunning { began.value = now() }
        job.begin { [copiers] in
            var first: (any Error)?
            for copier in copiers {
                do { try await copier.copy() } catch { first = first ?? error }
            }
            if let first { throw first }
        }
        try job.last
        guard now() - (began.value ?? now()) < patience else {
            throw Failure(
                .transient,
                code: "backup-copy-lags",
                "copying backups to the second store has taken more than 30 minutes",
                hint: "check the connection to it; the backups in the state store are not affected"
            )
        }
    }
}

/// The copies of one etcd cluster's backups.
struct BackupCopier: Sendable {
    /// The second store is checked this often even if nothing has changed.
    private static let recheck = Duration.seconds(3600)

    /// What the last complete pass has copied.
    private struct Copied: Equatable {
        let url: String
        let backups: [StoredBackup]
        let state: RecoveryCopyName?
    }

    private let site: EtcdPlace
    private let leads: @Sendable () async -> Bool
    private let open: @Sendable (String) throws -> any StateStore
    private let originals: BackupCache
    private let copies = SharedValue<(url: String, cache: BackupCache)>()
    private let last = SharedValue<(copied: Copied, time: Duration)>()

    init(
        of site: EtcdPlace,
        leads: @escaping @Sendable () async -> Bool,
        open: @escaping @Sendable (String) throws -> any StateStore
    ) {
        self.site = site
        self.leads = leads
        self.open = open
        originals = BackupCache(now: site.now)
    }

    private var layout: ClusterLayout { ClusterLayout(clusterName: site.clusterName) }

    func copy() async throws {
        guard let url = try await site.nodeState.etcd(site.etcdCluster).backupStore, await leads() else { return }
        do {
            try await copy(to: url)
        } catch let error where !(error is CancellationError) {
            let remedy =
                url.hasPrefix("file:")
                ? "make the directory writable on every control plane; in the local cloud, replace them"
                : (error as? StoreError)?.hint ?? "check that it exists, and that control planes may write to it"
            throw Failure(
                .transient,
                code: "backup-copy-lags",
                "the newest backups of etcd \(site.etcdCluster) may be missing from \(url)",
                hint: "\(remedy); the backups in the state store are not affected",
                cause: error
            )
        }
    }

    private func copy(to url: String) async throws {
        let store = try site.openStore()
        var source = BackupStore(store: store, layout: layout, etcdCluster: site.etcdCluster)
        source.cache = originals
        let isMain = site.etcdCluster == EtcdClusterConfig.names[0]
        let wanted = Copied(
            url: url,
            backups: try await source.list(),
            state: isMain ? try await RecoveryCopyName.all(of: layout, in: store).last : nil
        )
        let before = last.value.flatMap { site.now() - $0.time < Self.recheck ? $0.copied : nil }
        guard wanted != before, let identity = try await site.registers.read(.record)?.value.id else { return }

        let second = SecondStore(in: try open(SecondStore.url(url, beside: site.clusterState.boot.store)))
        if let name = wanted.state, name != before?.state || url != before?.url {
            guard let state = try await store.read(layout.recoveryCopy("\(name)")) else { return }
            _ = try await second.write(state.bytes, to: layout.recoveryCopy(identity), when: .always)
        }
        if copies.value?.url != url { copies.value = (url, BackupCache(now: site.now)) }
        // With a witness of its own, since the objects have the same keys as in the state store.
        let authenticated = AuthenticatedStore(second, keys: site.nodeState)
        var target = BackupStore(store: authenticated, layout: layout, etcdCluster: site.etcdCluster)
        target.cache = copies.value?.cache
        let isComplete = try await BackupMirror(from: source, to: target)
            .pass(over: wanted.backups, of: identity, site.backupPolicy().retention, now: Date())
        if isComplete { last.value = (wanted, site.now()) }
    }
}
