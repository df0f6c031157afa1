// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks
import SystemPackage

/// The files that give the cluster's proxy to apt, the container runtime and protokube.
///
/// nodeup takes it from its inputs, and the API server from its manifest. The other components call only the cluster.
struct ProxyBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard let proxy = context.config.egressProxy else { return [] }
        let apt: String = proxy.aptSettings.map { "\($0)\n" }.joined()
        let settings: [String] = proxy.variables.map { "Environment=" + UnitText.quoted("\($0.name)=\($0.value)") }
        let dropIn = UnitText.render([("Service", settings)])
        var files: [any NodeTask] = [Declare.file(NodePaths.aptProxy, text: apt)]
        // A service is restarted when one of its drop-ins is written or removed.
        for service in [context.runtimeService] + (context.isControlPlane ? [ProtokubeBuilder.service] : []) {
            files.append(Declare.file(Self.dropIn(of: service), text: dropIn))
        }
        return files
    }

    /// The tasks with every package after these files and the authorities: apt needs them, and a package starts the runtime.
    static func ordering(_ tasks: [any NodeTask], in context: NodeContext) -> [any NodeTask] {
        var files: [TaskID] = context.config.trustBundle == nil ? [] : [.service(TrustBuilder.service)]
        if context.config.egressProxy != nil {
            files += [.file(NodePaths.aptProxy), .file(dropIn(of: context.runtimeService))]
        }
        return tasks.map { task -> any NodeTask in
            guard var install = task as? PackageTask else { return task }
            install.after += files
            return install
        }
    }

    private static func dropIn(of service: String) -> FilePath {
        FilePath("/etc/systemd/system/\(service).d/kopslite-proxy.conf")
    }
}
