// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Etcd

struct EtcdCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "etcd",
        abstract: "Show, back up and restore a cluster's etcd.",
        subcommands: [
            EtcdStatusCommand.self, EtcdBackupCommand.self, EtcdBackupsCommand.self, EtcdRestoreCommand.self,
            EtcdExportCommand.self,
        ]
    )
}

struct EtcdOptions: ParsableArguments {
    @OptionGroup var target: ClusterArguments
    @Option(name: .customLong("etcd-cluster"), help: "The etcd cluster: main or events.")
    var etcdCluster = "main"

    /// The etcd cluster in the store, which may run without Kubernetes and then has no cluster spec.
    func place(in context: CommandContext) async throws -> EtcdPlace {
        let name = try target.name(in: context)
        let repository = try target.repository(in: context)
        let place = EtcdPlace(name, etcdCluster, in: repository.store)
        if try await place.isThere() { return place }
        _ = try await repository.existing(name)
        guard EtcdClusterConfig.names.contains(etcdCluster) else {
            throw CommandFailure(
                "\(name) has no etcd cluster \(etcdCluster)",
                remedy: "--etcd-cluster must be one of \(EtcdClusterConfig.names.joined(separator: ", "))"
            )
        }
        return place
    }
}
