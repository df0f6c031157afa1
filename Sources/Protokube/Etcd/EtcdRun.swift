// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import HTTP
import Logging
import NodeAPI
import NodeOS
import StateStore
import SystemPackage

/// Runs one etcd member on a machine outside any Kubernetes cluster: its volume, etcd and backups, as on a control
/// plane.
struct EtcdRun: Sendable {
    let node: any NodeWriter
    let config: FilePath
    let http: any HTTPClient
    let clock: any Clock<Duration>
    let log: Logger
    var runner: any CommandRunner = SubprocessRunner()
    var filesystems: any FilesystemTools = FilesystemPrograms()
    var open: @Sendable (String) throws -> any StateStore = { try StoreConnection.shared($0) }

    /// Runs until the surrounding task is cancelled or, with `once`, until everything has converged or something has
    /// failed.
    ///
    /// Under systemd, etcd keeps running afterwards; otherwise it is a child process and has ended when this returns.
    func run(once: Bool) async throws -> Pipeline.Ending {
        let file = EtcdMachineFile(config, node: node)
        let machine = try await file.machine()
        let wakeSignal = WakeSignal()
        let now = clock.stopwatch()
        // sd_booted(3).
        let isSystemd = try await node.status(of: "/run/systemd/system") != nil
        let programs = EtcdVersionCache(runner: runner)
        let child =
            isSystemd ? nil : EtcdChild(node: node, programs: programs, now: now, ended: { wakeSignal.alarm() })
        let state = ClusterState(boot: machine.boot, open: { [open] in try open(machine.store) })
        let words = isSystemd ? "journalctl -u etcd-\(machine.name)" : "see etcd's messages in this log"
        let reported = ReportedRun(
            node: node,
            clusterState: state,
            clock: clock,
            log: log,
            subject: "etcd \(machine.name)",
            journal: FilePath("/var/lib/kopslite/etcd-\(machine.name)-\(machine.member)-status.json"),
            wakeSignal: wakeSignal
        )
        let site = StandaloneEtcdSite(
            file: file,
            etcdCluster: machine.name,
            clusterName: machine.cluster,
            node: node,
            filesystems: filesystems,
            http: http,
            now: now,
            open: state.open,
            child: child,
            backgroundQueue: reported.backgroundQueue,
            programs: programs
        )
        let ending: Result<Pipeline.Ending, any Error>
        do {
            ending = .success(
                try await reported.run(once: once) { reporter in
                    let etcd = EtcdSteps(
                        site,
                        log: words,
                        backgroundQueue: reported.backgroundQueue,
                        exits: isSystemd ? EtcdExits(of: machine.name, runner: runner) : nil,
                        summarises: { await reporter.summarises($0, $1) }
                    )
                    return etcd.member + etcd.upkeep
                }
            )
        } catch {
            ending = .failure(error)
        }
        // In a task of its own: a signal cancels this one, which would leave etcd no time to shut down.
        await Task { await child?.stop() }.value
        return try ending.get()
    }
}

extension StandaloneEtcdConfig {
    /// The identity of the machine in reports.
    fileprivate var boot: BootConfig {
        BootConfig(
            store: store,
            clusterName: cluster,
            instanceGroup: "etcd-\(name)",
            instance: machine ?? "",
            address: own.flatMap { EtcdURL($0.clientURL)?.host } ?? ""
        )
    }
}
