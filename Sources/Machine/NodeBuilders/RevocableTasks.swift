// SPDX-License-Identifier: Apache-2.0
import Convergence
package import NodeAPI
import NodeProtocols
package import NodeTasks
import SystemPackage

extension NodeConfig {
    /// The tasks for the spec's files and kernel settings, without their order.
    package var settingTasks: [any NodeTask] {
        fileTasks + sysctls.sorted(by: <).map { Declare.sysctl($0, $1, after: []) }
    }

    /// Those and the spec's own tasks.
    package var declaredTasks: Set<TaskID> { Set((tasks ?? []).map { TaskID($0.name) } + settingTasks.map(\.id)) }

    /// Those among a machine's tasks that come with a setting, and are undone when it goes.
    ///
    /// nodeup's own kernel settings are not: it drops one only to leave it to kube-proxy.
    package func revocableTasks(among all: [any NodeTask]) -> [any NodeTask] {
        let names = declaredTasks.union([
            .service(RegistryBuilder.sandbox), .service(TrustBuilder.service), .file(TrustBuilder.path),
        ])
        let places =
            [NodePaths.rootLogin, NodePaths.registryHosts, NodePaths.credentialProviders] + NodePaths.runtimePrograms
            + revocableSecrets.map { NodePaths.secrets.appending($0) }
        return all.filter { task in
            guard !names.contains(task.id) else { return true }
            return (task as? FileTask).map { file in places.contains { file.path.isWithin($0) } } ?? false
        }
    }
}
