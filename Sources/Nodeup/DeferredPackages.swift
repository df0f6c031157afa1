// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks

/// Installs the packages that no pod needs after a machine's first boot, in a transient unit.
///
/// The unit has its own share of the processors, and is bound neither by nodeup.service's deadline nor by the run lock. If
/// a reboot ends it, that boot's run installs the packages.
struct DeferredPackages {
    static let unit = "nodeup-packages.service"
    /// Up to this age, a first run waits for the unit, so that most machines are complete when they have converged.
    static let runLimit = Duration.seconds(90)
    /// How long the packages wait for a Node that does not become ready.
    static let readinessTimeout = Duration.seconds(300)

    /// Starts a unit in the root slice, beside the pods, since a weight counts only among siblings.
    ///
    /// The weight always leaves the unit a share, and the services that packages start do not inherit it.
    static func start(_ unit: String, installing what: String, _ options: String...) -> Command {
        Command(
            "systemd-run",
            [
                "--quiet", "--unit=\(unit)", "--description=Install \(what)", "--slice=-.slice",
                "--property=CPUWeight=10", "--property=LimitCORE=0", "--property=Restart=on-failure",
                "--property=RestartSec=5min", "nodeup", "packages",
            ] + options
        )
    }

    let tasks: [any NodeTask]
    let node: any NodeWriter
    let clock: any Clock<Duration>

    init(of inputs: NodeInputs, on node: any NodeWriter, clock: any Clock<Duration>) throws {
        let packages = try DeferredTasks.lastPackages(among: NodeGraph.tasks(for: inputs), of: inputs.config)
        tasks = packages.map { $0 as any NodeTask }
        self.node = node
        self.clock = clock
    }

    /// The tasks of a machine, without those packages.
    static func removed(from tasks: [any NodeTask], of config: NodeConfig) throws -> [any NodeTask] {
        let last = Set(try DeferredTasks.lastPackages(among: tasks, of: config).map(\.id))
        return tasks.filter { !last.contains($0.id) }
    }

    static func isUnderWay(on node: any NodeReader) async throws -> Bool {
        try await node.unit(named: unit).active == "active"
    }

    /// Starts the unit if a package is missing, and waits for it for at most `limit`.
    ///
    /// - Returns: Whether the packages are there or under way; if not, the caller has to install them.
    func delegate(with runner: any CommandRunner, waitingUpTo limit: Duration) async throws -> Bool {
        if try await areInstalled() { return true }
        do {
            try await runner.run(Self.start(Self.unit, installing: "the packages that no pod needs"))
        } catch let failure as Failure {
            Console.error("nodeup: warning: \(Self.unit) does not start: \(failure.chain)")
            return false
        }
        let interval = Duration.milliseconds(250)
        var waited = Duration.zero
        while try await Self.isUnderWay(on: node) {
            guard waited < limit else {
                Console.error("nodeup: \(Self.unit) goes on with the packages that no pod needs")
                return true
            }
            try await clock.sleep(for: interval)
            waited += interval
        }
        return try await areInstalled()
    }

    /// The unit's work: waits until the Node is ready or the time is up, and installs the packages.
    func install(once isReady: () async throws -> Bool) async throws -> ConvergeReport {
        var obstacle: String?
        for _ in 0..<Self.readinessTimeout.components.seconds {
            do {
                obstacle = try await isReady() ? nil : "the Node is not ready"
            } catch {
                obstacle = "the Node cannot be read: \(error)"
            }
            if obstacle == nil { break }
            try await clock.sleep(for: .seconds(1))
        }
        if let obstacle { Console.error("nodeup: warning: the packages wait no longer, although \(obstacle)") }
        return try await Self.install(tasks, on: node, clock: clock)
    }

    static func install(
        _ tasks: [any NodeTask],
        on node: any NodeWriter,
        clock: any Clock<Duration>
    ) async throws -> ConvergeReport {
        let graph = try NodeTaskGraph(tasks)
        return try await Baseline.keep(during: tasks, on: node) {
            await graph.converge(on: node, reader: node, options: ConvergeOptions(clock: clock))
        }
    }

    private func areInstalled() async throws -> Bool { try await NodeTaskGraph(tasks).plan(on: node).isEmpty }
}
