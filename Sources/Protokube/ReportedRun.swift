// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import Logging
import NodeOS
import SystemPackage

/// Runs a pipeline and reports on it to the service manager, the machine and the state store.
struct ReportedRun: Sendable {
    let node: any NodeWriter
    let clusterState: ClusterState
    let clock: any Clock<Duration>
    let log: Logger
    /// What the steps maintain, as reports call it.
    var subject = "control plane"
    /// Where the machine keeps its own copy of the report.
    var journal = StatusPublisher.journal
    var devices: any DeviceEvents = KernelDeviceEvents(directory: AnnouncementFile.path.removingLastComponent())
    var wakeSignal = WakeSignal()
    let backgroundQueue = BackgroundQueue()

    /// Runs until the surrounding task is cancelled or, with `once`, until everything has converged or something has
    /// failed.
    func run(
        once: Bool,
        _ steps: (Reporter) async throws -> [any Step]
    ) async throws -> Pipeline.Ending {
        let notifier = Notifier()
        let publisher = StatusPublisher(node: node, state: clusterState, journal: journal)
        let reporter = Reporter(
            boot: clusterState.boot,
            subject: subject,
            serviceManager: notifier,
            log: log,
            now: { Date() },
            publish: { publisher.publish($0) }
        )
        async let _ = backgroundQueue.run()
        let events = deviceEvents()
        async let _ = wakeSignal.ring(at: events)
        let pipeline = Pipeline(
            steps: try await steps(reporter),
            clock: clock,
            report: reporter,
            wakeSignal: wakeSignal,
            watchdog: notifier.watchdogInterval
        )
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await publisher.run() }
            let outcome = await Result(awaiting: { try await once ? pipeline.runOnce() : pipeline.run() })
            await reporter.stopping()
            // Writes the last status first, unless a signal ended everything.
            publisher.finish()
            try await group.waitForAll()
            return try outcome.get()
        }
    }

    /// Device events from now on; none where the machine cannot report them, and volumes are then found by polling.
    private func deviceEvents() -> AsyncStream<DeviceEvent> {
        do {
            return try devices.events()
        } catch {
            log.warning("cannot subscribe to device events, polling for volumes every few seconds instead: \(error)")
            return AsyncStream { $0.finish() }
        }
    }
}

extension Notifier: Reporter.ServiceManager {}
