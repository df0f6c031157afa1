// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import Glibc
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore

/// Seals a machine's inputs, downloads their files, and runs their tasks.
struct InputsRun {
    let node: any NodeWriter
    let store: any StateStore
    let reporter: StatusReporter
    var request: ListRun.Request
    let options: ConvergeOptions
    var runner: any CommandRunner = SubprocessRunner()
    /// The digests of the files that the machine's image was baked with, by name.
    var baked: [String: String] = [:]
    /// Whether the downloads are tasks beside the others, and what no pod needs comes last.
    var isFirstBoot = false
    /// Whether the packages that no pod needs are left to ``DeferredPackages``.
    var defersPackages = false
    /// The store's newest configuration, for which the machine may have to wait.
    var offered: NodeConfig?

    static func list(
        _ tasks: [any NodeTask],
        of boot: BootConfig,
        undoing undo: UndoRecord,
        on node: any NodeWriter
    ) async throws -> ListRun {
        try await undo.run(of: tasks, as: NodeRun.list(of: boot.clusterName), on: node).tidying(NodeRun.tidied)
    }

    /// A hook may not be repeatable, and a machine with new settings should soon be back on the former ones.
    static func retryDeadline(for config: NodeConfig, isOnTrial: Bool) -> @Sendable (TaskID, Failure) -> Duration? {
        let hooks = Set(
            (config.tasks ?? []).map(\.name).filter { $0.hasPrefix("service:") && $0.hasSuffix(".service") }
        )
        return { task, failure in
            guard SettingsTrial.serviceFailures.contains(failure.code) else { return nil }
            return hooks.contains(task.name) ? .zero : isOnTrial ? .seconds(15) : nil
        }
    }

    /// Fills the cache for some inputs and a new nodeup, without sealing them or reporting their generation.
    func download(_ inputs: NodeInputs, and nodeup: Asset?) async throws {
        await reporter.enter(.downloading, "\(inputs.config.assets.count) assets")
        var assets = try await Downloads.needed(by: inputs.config, besides: baked, on: node)
        assets["nodeup"] = nodeup
        try await Downloads(http: CurlClient()).fetch(assets, for: inputs, from: store, to: node)
    }

    func apply(_ inputs: NodeInputs, isOnTrial: Bool = false) async throws -> ConvergeReport {
        var current = inputs
        // A change that is being rolled back may have installed it since the facts were read.
        if try await NodeFactsProbe.hasRuntimePackage(node) { current.facts.lacksRuntimePackages = nil }
        let inputs = current
        let config = inputs.config
        let former = try await SealedInputs.read(from: node)
        if former == nil {
            // Otherwise a baked release would go on running in a cluster that does not name it.
            try await ListRun.handOver(
                RuntimeRelease.objects,
                from: BakeRun.list,
                to: NodeRun.list(of: config.clusterName),
                on: node
            )
        }
        try await SealedInputs(node: node).write(inputs)
        var tasks = try NodeGraph.tasks(for: inputs)
        if defersPackages { tasks = try DeferredPackages.removed(from: tasks, of: config) }
        let revocable = config.revocableTasks(among: tasks)
        var undo = try await UndoRecord.read(on: node)
        // An approved plan has to find the machine as it was.
        if request.expected == nil {
            try await undo.restoreSysctls(besides: tasks, revocable: revocable, at: options.now(), on: node)
        }
        await reporter.enter(.downloading, "\(config.assets.count) assets", inputs: inputs)
        let assets = try await Downloads.needed(by: config, besides: baked, on: node)
        let source = Downloads(http: CurlClient())
        let fetch: @Sendable ([String: Asset]) async throws -> Void = { [store, node] in
            try await source.fetch($0, for: inputs, from: store, to: node)
        }
        if !isFirstBoot { try await fetch(assets) }
        if request.expected == nil, try await NodeStage(on: node) == .new {
            tasks = FirstImages.ordering(tasks, of: config, baked: baked)
        }
        if isFirstBoot { tasks = try FirstImages.addingHeadStart(to: tasks, of: config, clock: options.clock) }
        let downloads = isFirstBoot ? DownloadTask.all(of: assets, usedBy: tasks, fetch: fetch) : []
        let list = NodeRun.list(of: inputs.boot.clusterName)
        try await undo.note(revocable, after: former?.config.settingTasks ?? [], of: list, on: node)
        let leaving = config.declaredTasks.subtracting((offered ?? config).declaredTasks)
        tasks = try await undo.sparing(leaving, among: tasks, on: node)
        let run = try await Self.list(downloads + tasks, of: inputs.boot, undoing: undo, on: node)
        await reporter.enter(.converging, "planning", inputs: inputs)
        var options = options
        if isFirstBoot {
            let deferred = DeferredTasks.of(config)
            options.width += DownloadTask.width
            options.isDeferred = { deferred.contains($0) }
            options.deferral = DeferredTasks.pause(for: config.role)
        }
        options.retryDeadline = Self.retryDeadline(for: config, isOnTrial: isOnTrial)
        let report = try await Baseline.keep(during: run.tasks.filter { !($0 is DownloadTask) }, on: node) {
            try await run.converge(request, pid: getpid(), options: options, observer: reporter)
        }
        try await UrgentWait.release(podsOf: inputs, on: node)
        do {
            try await undo.finish(after: report, of: tasks, revocable: revocable, at: options.now(), on: node)
        } catch  where report.failed {
            // A full disk may be why tasks have failed, and must not hide that.
            Console.warn(error)
        }
        guard !report.failed else { return report }
        if let former, former.config.assets != config.assets {
            // An image that stays pinned only takes space.
            try? await unpinImages(of: former, besides: inputs)
        }
        return report
    }

    /// Leaves the images that are no longer declared to kubelet's garbage collection.
    private func unpinImages(of former: NodeInputs, besides inputs: NodeInputs) async throws {
        guard former.config.containerRuntime == .containerd else { return }
        var names: Set<String> = []
        for task in try NodeRequirements(former).images { names.formUnion(try await task.identifiers(on: node)) }
        for task in try NodeRequirements(inputs).images { names.subtract(try await task.identifiers(on: node)) }
        for name in names {
            try await runner.succeeds(
                "ctr",
                "--namespace=k8s.io",
                "images",
                "label",
                name,
                "io.cri-containerd.pinned="
            )
        }
    }
}

extension RunResult {
    /// The same result, which also says what nodeup has lately left on the machine instead of undoing it.
    func naming(leftOn node: any NodeReader) async throws -> RunResult {
        guard let left = try await UndoRecord.read(on: node).warning else { return self }
        var result = self
        // A report has room for one of them.
        result.failure?.message += "; \(left.message)"
        result.warning?.message += "; \(left.message)"
        result.warning = result.warning ?? left
        return result
    }
}
