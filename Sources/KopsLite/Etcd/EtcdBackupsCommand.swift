// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import KubeAPI
import NodeAPI
import StateStore

struct EtcdBackupsCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "backups",
        abstract: "List backups, newest first, and whether a test restore has succeeded.",
        discussion: "With a backupStore, the column COPIED says which backups have reached it."
            + " No backup has the data of claims, which the last line counts."
    )

    @OptionGroup var options: EtcdOptions

    func run(in context: CommandContext) async throws {
        let place = try await options.place(in: context)
        let record = try await place.intact(.record)?.value
        let order = BackupOrder(try await place.backups.listCheckingChunks(), in: record)
        let backups = order.backups
        var columns = BackupTable.columns
        var rows = BackupTable.rows(backups, in: record, now: context.world.now)
        if !rows.isEmpty, let copied = try await copied(backups, of: place, context) {
            columns.append("COPIED")
            rows = zip(rows, copied).map { $0 + [$1] }
        }
        if !rows.isEmpty { context.console.output(Table(columns, rows: rows, isSorted: false).text + "\n") }
        context.console.line(BackupSummary(of: order).text(now: context.world.now))
        if options.etcdCluster == "main" { try await countClaims(of: place.clusterName, context) }
    }

    /// It comes last, since backups are needed most while the API is down.
    private func countClaims(of name: String, _ context: CommandContext) async throws {
        do {
            let repository = try options.target.state.repository(in: context)
            // etcd may run without Kubernetes.
            guard try await repository.store.read(ClusterLayout(clusterName: name).cluster()) != nil else { return }
            let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
            let claims = try await context.world.kubeAPI(of: cluster, in: repository)
                .items(at: "/api/v1/persistentvolumeclaims", keeping: ["spec": ["volumeName": .all]])
            let count = claims.count { $0.member(at: "spec.volumeName")?.string != nil }
            guard count > 0 else { return }
            context.console.line(
                "The data of \(Count.of(count, "claim")) is in no backup, since those hold only Kubernetes' objects."
            )
        } catch let error where !(error is CancellationError) {
            let reason = CommandFailure.reason(of: error)
            context.console.note("warning: no backup has the data of claims, and they cannot be counted: \(reason)")
        }
    }

    /// One word for each backup; `nil` if the cluster has no second store.
    private func copied(
        _ backups: [StoredBackup],
        of place: EtcdPlace,
        _ context: CommandContext
    ) async throws -> [String]? {
        let repository = try options.target.state.repository(in: context)
        let configs = try await CurrentConfiguration(of: place.clusterName, in: repository)?.nodes.values
        guard let url = configs?.lazy.compactMap({ $0.controlPlane?.etcd(place.etcdCluster)?.backupStore }).first else {
            return nil
        }
        do {
            let keyring = try await repository.keyringPlace(of: place.clusterName).available()
            let copies = try await SecondStoreView(
                at: url,
                of: place.clusterName,
                beside: repository.store.url,
                context.world
            )
            .backups(of: place.etcdCluster, with: keyring).listCheckingChunks()
            let whole = Set(copies.filter { $0.damage == nil }.map(\.name))
            return backups.map { whole.contains($0.name) ? "yes" : "no" }
        } catch let error where !(error is CancellationError) {
            let reason = CommandFailure.reason(of: error)
            context.console.note("warning: the backupStore cannot be read from here: \(reason)")
            return backups.map { _ in "unknown" }
        }
    }
}
