// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks

/// The package with the program nft, which enforces NetworkPolicies.
///
/// A mirror may lack it. So it is not among the machine's tasks, where it would fail runs and trials; a transient unit
/// installs it after a run, and tries until it succeeds. Thus no run removes it either. Its nftables.service flushes all
/// tables when it starts or stops, and is left alone: Debian, Ubuntu and Fedora install it disabled.
enum PolicyPackage {
    static let task = PackageTask("nftables")
    static let unit = "nodeup-nftables.service"

    /// Starts the unit if the package is due, and does not wait for it.
    static func request(for config: NodeConfig, on node: any NodeWriter, with runner: any CommandRunner) async {
        guard config.enforcesPolicies == true, !config.hasPackage(task.name), !config.hasTask(task.id) else { return }
        do {
            guard try await node.package(named: task.name)?.configured != true else { return }
            switch try await node.unit(named: unit).active {
            case "active": break
            // It pauses after a failure, whose cause may have been mended for this run.
            case "activating": try await node.changeUnit(unit, .restart)
            default: try await runner.run(DeferredPackages.start(unit, installing: task.name, "--nftables"))
            }
        } catch {
            Console.error("nodeup: warning: \(unit) does not start; to enforce policies, install nftables: \(error)")
        }
    }
}
