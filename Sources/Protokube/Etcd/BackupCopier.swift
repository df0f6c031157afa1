// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import NodeAPI
import StateStore

/// The copies of one etcd cluster's backups in its second store, and for `main` also those of the specs and keys.
struct BackupCopier: Sendable {
    /// The second store is checked this often even if nothing has changed.
    private static let recheck = Duration.seconds(3600)

    /// What the last complete pass has copied.
    private struct Copied: Equatable {
        let url: String
        let backups: [StoredBackup]
        let receipt: RecoveryReceipt?
    }

    private let site: EtcdPlace
    private let leads: @Sendable () async -> Bool
    private let open: @Sendable (String) throws -> any StateStore
    private let date: @Sendable () -> Date
    private let originals: BackupCache
    private let copies = SharedValue<(url: String, cache: BackupCache)>()
    private let last = SharedValue<(copied: Copied, time: Duration)>()

    init(
        of site: EtcdPlace,
        leads: @escaping @Sendable () async -> Bool,
        open: @escaping @Sendable (String) throws -> any StateStore,
        date: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.site = site
        self.leads = leads
        self.open = open
        self.date = date
        originals = BackupCache(now: site.now)
    }

    private var layout: ClusterLayout { ClusterLayout(clusterName: site.clusterName) }
    /// The state store could change between a check and the copy, so the specs and keys come from this disk.
    private var kept: KeptRecoveryCopy { KeptRecoveryCopy(node: site.nodeState.node) }

    func copy() async throws {
        guard let url = try await site.nodeState.etcd(site.etcdCluster).backupStore, await leads() else { return }
        do {
            try await copy(to: url)
        } catch let failure as Failure where failure.code == "backup-copy-lags" {
            throw failure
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
        var source = BackupStore(store: try site.openStore(), layout: layout, etcdCluster: site.etcdCluster)
        source.cache = originals
        let isMain = site.etcdCluster == EtcdClusterConfig.names[0]
        let wanted = Copied(
            url: url,
            backups: try await source.list(),
            receipt: isMain ? try await kept.receipt() : nil
        )
        let before = last.value.flatMap { site.now() - $0.time < Self.recheck ? $0.copied : nil }
        guard wanted != before, let record = try await site.registers.read(.record)?.value else { return }

        let second = SecondStore(in: try open(SecondStore.url(url, beside: site.clusterState.boot.store)))
        // Trouble with the specs and keys must not cost a backup.
        var trouble: (any Error)?
        if let receipt = wanted.receipt, receipt != before?.receipt || url != before?.url {
            do { try await copy(receipt, of: record.id, to: second) } catch { trouble = error }
        }
        if copies.value?.url != url { copies.value = (url, BackupCache(now: site.now)) }
        // With a witness of its own, since the objects have the same keys as in the state store.
        let authenticated = AuthenticatedStore(second, keys: site.nodeState)
        var target = BackupStore(store: authenticated, layout: layout, etcdCluster: site.etcdCluster)
        target.cache = copies.value?.cache
        let isComplete = try await BackupMirror(from: source, to: target)
            .pass(over: wanted.backups, of: record.id, epoch: record.epoch, site.backupPolicy().retention, now: date())
        if let trouble { throw trouble }
        if isComplete { last.value = (wanted, site.now()) }
    }

    private func copy(_ receipt: RecoveryReceipt, of identity: String, to second: SecondStore) async throws {
        let copy = try await kept.read(receipt.name)
        guard receipt.matches(copy) else {
            throw Failure(
                .transient,
                code: "backup-copy-lags",
                "the copy of the specs and keys on this machine is damaged, so \(second.url) does not get it",
                hint: "check the disk; the next update that publishes a generation brings a new copy"
            )
        }
        let mirror = RecoveryMirror(in: second, layout: layout)
        guard let later = try await mirror.add(copy, named: receipt.name, of: identity) else { return }
        throw Failure(
            .transient,
            code: "backup-copy-lags",
            "\(second.url)/\(later.key) is later than this machine's copy \(receipt.name) of the specs and keys",
            hint: "if this lasts, check whether another cluster writes there, and run kopslite validate cluster"
                + " \(site.clusterName) --whole-store"
        )
    }
}
