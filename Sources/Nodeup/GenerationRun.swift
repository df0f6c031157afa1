// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore
import Turns

/// Takes a machine to the current generation, or as far as it may go, by the steps of `RunStep`.
struct GenerationRun {
    private let loader: InputLoader
    private let isAttended: Bool
    private let start = ContinuousClock.now
    private let watch = GenerationWatch()
    private var run: InputsRun
    /// What the store offers, or else what the machine has.
    private let loaded: InputLoader.Outcome
    /// What the machine has run with; `nil` if it has had no inputs, or another identity.
    private let former: NodeInputs?
    /// Whether this run leaves the packages that no pod needs to their own unit.
    private let startsPackages: Bool

    private var node: any NodeWriter { run.node }

    /// Reads the store.
    init(with loader: InputLoader, _ run: InputsRun, isAttended: Bool) async throws {
        self.loader = loader
        self.isAttended = isAttended
        self.run = run
        await run.reporter.enter(.acquiring, "reading \(loader.boot.store)")
        let sealed: NodeInputs?
        (sealed, loaded) = try await Self.load(with: loader, run, isAttended: isAttended)
        former = sealed?.boot == loader.boot ? sealed : nil
        self.run.offered = loaded.inputs.config
        try loader.checkMachineKey()
        if sealed == nil,
            let note = try await ImageCheck(node: run.node).admit(to: loaded.inputs.config, isHurried: true)
        {
            Console.error("nodeup: \(note)")
            self.run.baked = try await ImageReceipt.read(on: run.node)?.assets ?? [:]
        }
        // Whoever has seen a plan gets just its tasks.
        let mayDefer = !isAttended && run.request.expected == nil
        // A first run that is retried has sealed its inputs already.
        let isFirst = loader.stage == .new && mayDefer
        self.run.isFirstBoot = sealed == nil && isFirst
        var arePackagesUnderWay = false
        do {
            if !self.run.isFirstBoot { arePackagesUnderWay = try await DeferredPackages.isUnderWay(on: run.node) }
        } catch {
            Console.error("nodeup: warning: this run installs all packages itself: \(error)")
        }
        self.run.defersPackages = isFirst || mayDefer && arePackagesUnderWay
        startsPackages = isFirst && !arePackagesUnderWay
    }

    /// The sealed inputs, and what the store offers.
    ///
    /// Without the former there is neither a turn nor a way back. So damaged ones are only replaced by the generation
    /// that the machine has last reported, on an operator's word, or if it has never been a node.
    private static func load(
        with loader: InputLoader,
        _ run: InputsRun,
        isAttended: Bool
    ) async throws -> (NodeInputs?, InputLoader.Outcome) {
        var sealed: NodeInputs?
        do {
            sealed = try await SealedInputs.read(from: run.node)
        } catch let damage as Failure where damage.code == SealedInputs.damageCode {
            let loaded = try await loader.run(sealed: nil, clock: run.options.clock)
            let isSame = await run.reporter.generation == loaded.inputs.followed.number
            guard isSame || isAttended || loaded.inputs.urgency != nil || loader.stage == .new else { throw damage }
            Console.warn(damage)
            try await SealedInputs(node: run.node).write(loaded.inputs)
            return (nil, loaded)
        }
        // Pods need the machine's present name servers, also while it has to stay with these inputs.
        sealed?.facts.resolverFile = loader.facts.resolverFile
        sealed?.facts.podResolver = loader.facts.podResolver
        return (sealed, try await loader.run(sealed: sealed, clock: run.options.clock))
    }

    /// `tried` is the newest generation for which an earlier run has made way.
    func converge(after tried: Int, makeTrial: SettingsTrial.Maker) async throws -> RunResult {
        let isEstablished = former != nil && loader.stage != .new
        async let _: Void = { [watch, inputs = loaded.inputs, store = run.store, isAttended] in
            if isEstablished, !isAttended { await watch.run(after: inputs, and: tried, in: store) }
        }()
        let trial = try await makeTrial(loaded.inputs, former?.config, run, watch)
        var fallback = try await wayBack()
        var seen = RunObservation(generation: loaded.inputs.followed.number)
        seen.hasReadStore = loaded.obstacle == nil
        seen.isEstablished = isEstablished
        seen.isAttended = isAttended
        seen.isUnconfirmed = try await trial.upgrade.isUnconfirmed()
        seen.wayBack = fallback == nil ? .absent : .open
        if let rollback = fallback?.rollback {
            seen.wayBack = .taken(from: rollback.generation, isOver: rollback.isFinished || rollback.failure != nil)
        }
        // What an unfinished or failed change has broken must not excuse the next one, which may still contain it.
        let mayLookAgain = await trial.gate.site.note().failure == nil && fallback?.isConcluded == true
        var admitted = GenerationAdmission.Outcome(
            verdict: .proceeds(.free),
            inputs: loaded.inputs,
            obstacle: loaded.obstacle
        )
        if RunStep.next(seen) == .consultGate, let former {
            admitted = try await admit(after: former, keeping: fallback, by: trial, isUnconfirmed: seen.isUnconfirmed)
            seen.verdict = admitted.verdict
        } else if !isEstablished {
            try await useProxy(of: &admitted)
            if admitted.obstacle == nil { try await keepBehindControlPlanes(&admitted) }
        }
        guard !watch.hasNewer else { return RunResult(successor: watch.successor) }
        if RunStep.next(seen) == .forgetWayBack {
            try await node.remove(Fallback.path)
            (fallback, seen.wayBack) = (nil, .absent)
        }
        let step = RunStep.next(seen)
        let isChange = admitted.verdict != .proceeds(.free) && admitted.obstacle == nil
        if step != .stayBack { try await begin(admitted) }
        let urgent = UrgentWait(gate: trial.gate, node: node, clock: trial.clock, watch: watch)
        var result = try await urgent.accompany {
            if step == .beginTrial || step == .continueTrial && isChange && mayLookAgain, let former {
                fallback = try await trial.fallback(
                    to: former,
                    before: admitted.inputs,
                    stage: loader.stage,
                    or: fallback
                )
            }
            if isChange { fallback?.isConcluded = nil }
            guard let fallback, step != .apply else { return try await apply(admitted, beside: fallback, by: trial) }
            if step == .stayBack { return try await trial.rollBack(admitted.inputs, to: fallback) }
            let isCurrent = admitted.obstacle == nil && run.request.expected == nil
            return try await trial.run(
                admitted.inputs,
                keeping: fallback,
                areCurrent: seen.isUnconfirmed ? seen.hasReadStore : isCurrent
            )
        }
        if try await !urgent.end(settings: result.standing) {
            result.warning =
                result.warning ?? trial.waiting(admitted.inputs, "has not ended its trial of the urgent change")
        }
        result.successor = watch.successor
        // Without the store, the release that waits is unknown; a baked image's files are checked until it has worked.
        if seen.hasReadStore, await run.reporter.hasWorked { await pruneDownloads(keeping: fallback) }
        guard step != .stayBack else { return result }
        return try await completed(result, of: admitted, by: trial)
    }

    /// What stays only takes space, so a failure does not end the run.
    private func pruneDownloads(keeping fallback: Fallback?) async {
        do {
            guard let present = try await SealedInputs.read(from: node)?.config else { return }
            let wayBack = fallback?.config ?? former?.config ?? present
            try await KeptDownloads.prune(for: present, offered: loaded.inputs.config, wayBack: wayBack, on: node)
        } catch {
            Console.error("nodeup: warning: old downloads are not deleted: \(error)")
        }
    }

    /// The operator's last word gets past a damaged record, since nobody may be able to log in and delete it.
    private func wayBack() async throws -> Fallback? {
        do {
            return try await Fallback.read(on: node)
        } catch let damage as Failure where damage.code == "fallback-damaged" {
            guard loaded.inputs.urgency != nil, loaded.inputs.followed.manifest != former?.followed.manifest else {
                throw damage
            }
            Console.error(
                "nodeup: warning: \(damage.message); the urgent generation can only go back to the present settings"
            )
            try await node.remove(Fallback.path)
            return nil
        }
    }

    private func admit(
        after former: NodeInputs,
        keeping fallback: Fallback?,
        by trial: SettingsTrial,
        isUnconfirmed: Bool
    ) async throws -> GenerationAdmission.Outcome {
        // A new nodeup goes on in the turn of its predecessor.
        let isHandedOver = isUnconfirmed && former.followed.number == loaded.inputs.followed.number
        return try await GenerationAdmission(
            fresh: loaded.inputs,
            created: loaded.created,
            former: former,
            fallback: fallback,
            stage: loader.stage,
            isAttended: isAttended || isHandedOver,
            trial: trial,
            run: run,
            watch: watch
        ).decide()
    }

    /// Keeps the former inputs if the new ones' proxy or authorities do not work.
    private func useProxy(of admitted: inout GenerationAdmission.Outcome) async throws {
        guard let refusal = try await run.route(as: admitted.inputs) else { return }
        guard let former else { throw refusal }
        admitted.inputs = former
        admitted.obstacle = refusal
    }

    /// Adding capacity waits for nothing, so a worker takes the current release if the former one is not to be had.
    private func keepBehindControlPlanes(_ admitted: inout GenerationAdmission.Outcome) async throws {
        let fresh = admitted.inputs
        do {
            guard let behind = try await ServedRelease(store: run.store, fresh: fresh).inputs() else { return }
            // A first run may have failed for want of these very files.
            if former?.config.minor == behind.config.minor { try await run.download(behind, and: nil) }
            admitted.inputs = behind
            admitted.obstacle = DisruptiveChange(from: behind.config, to: fresh.config)?.failure(of: fresh)
        } catch {
            if case StoreError.unavailable = error { throw Failure(acquiringFrom: run.store.url, error) }
            Console.error("nodeup: warning: this worker may get ahead of the control planes: \(error)")
        }
    }

    private func begin(_ admitted: GenerationAdmission.Outcome) async throws {
        if let obstacle = admitted.obstacle {
            Console.error(ErrorReport(obstacle).text(usage: nil))
            await run.reporter.warn(obstacle)
        }
        let isNew = admitted.inputs.followed.manifest != former?.followed.manifest
        if isNew { try await UrgentWait.holdPods(on: node) }
        // As for kubelet's settings, an operator's run or mark asks for another trial.
        if isAttended || isNew && admitted.inputs.urgency != nil,
            try await node.status(of: NodePaths.failedManifests) != nil
        {
            try await node.remove(NodePaths.failedManifests)
        }
    }

    private func apply(
        _ admitted: GenerationAdmission.Outcome,
        beside fallback: Fallback?,
        by trial: SettingsTrial
    ) async throws -> RunResult {
        let inputs = admitted.inputs
        await run.reporter.note(fallback)
        // Before the tasks, which may fail again and again while other machines wait for this one.
        let unsettled = admitted.obstacle?.code == TrialCode.waiting ? nil : try await trial.gate.settle()
        // On a new machine, and beside a way back, the settings are a likelier cause than damage.
        let context = loader.stage == .new || fallback != nil ? nil : try trial.context(inputs)
        if let context { await run.reporter.explainWaits { await ServiceProbe.explain($1, of: $0, in: context) } }
        var result = RunResult(try await run.apply(inputs), of: inputs)
        await run.reporter.explainWaits { $1 }
        result.standing = fallback == nil ? .passed : .failed
        if let context, let failure = result.failure, let task = result.report?.rootFailures.first?.id {
            result.failure = await ServiceProbe.explain(failure, of: task, in: context)
        }
        guard result.failure == nil else { return result }
        try await check(&result, of: inputs, by: trial)
        result.warning = unsettled.map { trial.unannounced($0, in: inputs) }
        guard startsPackages else { return result }
        let limit = DeferredPackages.runLimit - start.duration(to: ContinuousClock.now)
        return try await installLastPackages(of: inputs, waitingUpTo: limit) ?? result
    }

    private func completed(
        _ result: RunResult,
        of admitted: GenerationAdmission.Outcome,
        by trial: SettingsTrial
    ) async throws -> RunResult {
        var result = result
        let inputs = admitted.inputs
        if admitted.isFault, var obstacle = admitted.obstacle {
            // A task that keeps failing must not hide why the machine stays behind.
            if let other = result.failure { obstacle.message += "; besides, a task fails: \(other.chain)" }
            result.failure = obstacle
            result.activity = "stopped"
        }
        result.warning = admitted.obstacle ?? result.warning
        if result.warning == nil, try await trial.upgrade.due(for: inputs.config) != nil {
            result.warning = Failure(
                .waiting,
                code: TrialCode.waiting,
                "\(inputs.boot.instance) has yet to upgrade its nodeup",
                hint: "it does so by itself when it is its turn"
            )
        }
        result.warning = result.warning ?? inputs.facts.podResolver?.warning(in: inputs.config)
        return result
    }

    /// Leaves the packages to their unit; if that fails, an ordinary run installs them, or returns why it cannot.
    private func installLastPackages(of inputs: NodeInputs, waitingUpTo limit: Duration) async throws -> RunResult? {
        let packages = try DeferredPackages(of: inputs, on: node, clock: run.options.clock)
        if try await packages.delegate(with: run.runner, waitingUpTo: limit) { return nil }
        var run = run
        run.isFirstBoot = false
        run.defersPackages = false
        let result = RunResult(try await run.apply(inputs), of: inputs)
        return result.failure == nil ? nil : result
    }

    /// Without new settings, only an operator waits for the verdict; otherwise `nodeup monitor` gives it.
    private func check(_ result: inout RunResult, of inputs: NodeInputs, by trial: SettingsTrial) async throws {
        let last = await trial.reporter.health
        let hasRestarted = result.report?.tasks.contains { $0.changed && $0.id.name.hasPrefix("service:") } == true
        let isStillValid = loader.stage == .serving && (!hasRestarted || last?.verdict == .failed)
        result.health = (isStillValid ? last : nil) ?? HealthReport(.unknown)
        if loader.stage == .new {
            let advice = MachineAdvice(for: inputs.boot.clusterName, inputs.config.facts)
            try await KubeletHealth(node: trial.node, http: trial.context(inputs).http, clock: trial.clock).wait(
                on: inputs.boot,
                advice: advice
            )
        } else if isAttended, try await !trial.node.isInMachineNetwork() {
            Console.error("nodeup: warning: from another network namespace, it cannot check whether the machine works")
        } else if isAttended {
            var check = HealthCheck(try trial.context(inputs))
            let diagnosis = try await check.settle(on: trial.node, clock: trial.clock, until: \.pending.isEmpty)
            result.health = diagnosis.report
            result.isUndecided = !diagnosis.pending.isEmpty
        }
        // Also if its kubelet has registered during a first run that failed.
        if await !trial.reporter.hasWorked { try await ImageCheck(node: trial.node).verifyRest(for: inputs.config) }
    }
}
