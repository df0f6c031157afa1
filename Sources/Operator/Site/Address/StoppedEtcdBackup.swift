// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import NodeBuilders
import Processes
import StateStore
import SystemPackage
import Update

/// Backs up the only member of etcd from its files on this machine, since etcd does not start without its address.
struct StoppedEtcdBackup {
    /// Writes the database followed by its SHA-256, which is a snapshot; protokube then starts etcd again if that can run.
    private static let copy = #"""
        set -eu
        data=$(sed -n 's/^ *--data-dir=\(.*\) \\$/\1/p' "/etc/systemd/system/$1")
        trap 'systemctl start --no-block protokube.service' EXIT
        systemctl stop protokube.service
        systemctl stop "$1"
        cp "$data/member/snap/db" "$0"
        digest=$(sha256sum < "$0")
        printf "$(echo "${digest%% *}" | sed 's/../\\x&/g')" >> "$0"
        """#

    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private let world: any World

    init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) {
        (self.cluster, self.repository, self.world) = (cluster, repository, world)
    }

    /// Stores the backup once it has been restored as a test; returns `nil` if etcd has never been set up here.
    func take(before step: String) async throws -> BackupName? {
        let place = EtcdPlace(cluster.name, cluster.etcd.name, in: repository.store)
        let (shell, unit) = (RootShell(in: world), "etcd-\(place.etcdCluster).service")
        guard try await shell.has("/etc/systemd/system/\(unit)") else { return nil }
        let record = try await place.record()
        let recipients = try await repository.currentKeyring(of: cluster.name).backupRecipients()
        let source = BackupSource(
            clusterName: cluster.name,
            etcdCluster: place.etcdCluster,
            identity: record.id,
            epoch: record.epoch
        )
        let programs = NodePaths.etcd
        let tools = EtcdTools(
            release: cluster.etcd.version ?? "",
            etcd: programs.appending("etcd"),
            etcdctl: programs.appending("etcdctl"),
            etcdutl: programs.appending("etcdutl")
        )
        do {
            return try await PrivateDirectory.with { directory in
                let file = directory.appending("snapshot")
                try await shell.run(["bash", "-c", Self.copy, file.string, unit], from: "bash")
                let snapshot = ForeignSnapshot(file, tools: tools, runner: SubprocessRunner())
                return try await snapshot.upload(
                    with: snapshot.examine(),
                    as: source,
                    to: place.backups,
                    sealedTo: recipients,
                    before: step,
                    now: world.now
                ).name
            }
        } catch let error where !(error is CancellationError) {
            throw CommandFailure(
                "no backup of etcd could be taken, so nothing was changed: \(CommandFailure.reason(of: error))",
                remedy: "if room is lacking, free some or name another directory in TMPDIR; if the data is damaged,"
                    + " give the machine its former address, and see kopslite etcd status \(cluster.name)"
            )
        }
    }
}
