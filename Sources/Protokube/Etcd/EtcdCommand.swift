// SPDX-License-Identifier: Apache-2.0
import ArgumentParser

/// `etcd` manages an etcd cluster that need not belong to Kubernetes.
struct EtcdCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "etcd",
        abstract: "Run or migrate a standalone etcd cluster, or start etcd without the state store.",
        subcommands: [EtcdRunCommand.self, EtcdMigrateCommand.self, EtcdStartCommand.self]
    )
}
