// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage
import Turns

/// Takes a generation through a running machine's `ChangeGate`.
struct GenerationAdmission {
    /// What the machine goes on with.
    struct Outcome {
        let verdict: GateVerdict
        var inputs: NodeInputs
        /// Why those are not the generation's.
        var obstacle: Failure?
        /// Whether that is a fault, after which the run has to be repeated.
        var isFault = false
    }

    /// Has the time of the first run in this boot, since a container's uptime is that of its host.
    private static let bootMarker: FilePath = "/run/kopslite/first-run"

    let fresh: NodeInputs
    /// When the generation was published.
    let created: Date
    let former: NodeInputs
    let fallback: Fallback?
    let stage: NodeStage
    /// Whether it goes ahead whatever other machines do.
    let isAttended: Bool
    let trial: SettingsTrial
    let run: InputsRun
    let watch: GenerationWatch

    static func bootTime(on node: any NodeWriter) async throws -> Date {
        if let seconds = try await node.text(at: bootMarker).flatMap({ TimeInterval($0) }) {
            return Date(timeIntervalSince1970: seconds)
        }
        let now = Date()
        try await node.write(Array("\(now.timeIntervalSince1970)".utf8), to: bootMarker, attributes: .init(mode: 0o644))
        return now
    }

    func decide() async throws -> Outcome {
        var seen = GateObservation(of: try await offer(), at: position, bootTime: try await Self.bootTime(on: run.node))
        seen.isStarting = stage != .serving
        // An only control plane would otherwise take any release at a boot.
        seen.isAtBoot = stage == .booted && !fresh.config.skipsMinor(after: former.config)
        seen.isAttended = isAttended
        seen.previousLook = try await FollowRun.lastLook(before: fresh.followed.manifest, on: run.node)
        if let fallback, fallback.isRunning {
            seen.trial = .init(
                wayBack: try TrialSettings(fallback.config).revocableDigest,
                coversDrain: DisruptiveChange(from: fallback.restored(in: former).config, to: fresh.config) == nil
            )
        }
        if isAttended, position == .worker, seen.offer.breaksVersionOrder, await servedMinor() != nil {
            Console.error(
                "nodeup: warning: not all API servers have reached Kubernetes \(fresh.config.kubernetesVersion), so pods may not start"
            )
        }
        var refusal: Outcome?
        let verdict = try await trial.gate.admit(seen) {
            refusal = try await prepare()
            return refusal == nil && !watch.hasNewer
        }
        var outcome = refusal ?? Outcome(verdict: verdict, inputs: former)
        switch verdict {
        case .proceeds: outcome.inputs = fresh
        case .waits(let obstacle):
            outcome.inputs = await preloadingProxy()
            outcome.obstacle = unapplied(because: "\(obstacle)")
        case .takesKeys(let obstacle):
            outcome.inputs = Fallback(to: former, earlierSymptoms: []).restored(in: fresh)
            outcome.obstacle = unapplied(because: "\(obstacle)")
        case .needsOperator:
            outcome.inputs = await preloadingProxy()
            outcome.obstacle = disruption(of: seen.offer)
        case .unprepared: break
        }
        EgressProxy.current = outcome.inputs.config.egressProxy
        return outcome
    }

    /// The former inputs with kube-proxy's next image, whose DaemonSet waits for it on every machine.
    private func preloadingProxy() async -> NodeInputs {
        if stage == .serving, fresh.config.assets["kube-proxy"] == nil, let image = fresh.config.images?["kube-proxy"] {
            do { try await ImagePull(inputs: fresh, node: run.node).pull(image) } catch { Console.warn(error) }
        }
        return former.preloadingProxy(of: fresh)
    }

    private var position: GateObservation.Position {
        guard fresh.config.role == .controlPlane else { return .worker }
        // A cluster that grows has only this control plane until the others have joined.
        let hasPeers = [former, fresh].allSatisfy(\.config.hasSeveralControlPlanes)
        return hasPeers ? .controlPlane(fresh.config.instanceGroup) : .onlyControlPlane
    }

    private func offer() async throws -> Offer {
        var offer = try Offer(fresh, after: former, created: created, servedMinor: await servedMinor(), at: Date())
        let isTrying = fallback != nil && fallback?.rollback == nil
        if !isTrying, try await trial.upgrade.due(for: fresh.config) != nil { offer.needsTrial = true }
        return offer
    }

    /// What cannot be read has not been reached.
    private func servedMinor() async -> Int? {
        guard fresh.config.role == .node, fresh.config.minor != former.config.minor else { return nil }
        let layout = ClusterLayout(clusterName: fresh.boot.clusterName)
        do {
            return try await APIEndpoints(store: run.store, layout: layout).oldestMinor(for: fresh.config)
        } catch {
            Console.error("nodeup: warning: cannot tell which release the API servers have: \(error)")
            return nil
        }
    }

    /// Gets all that the generation needs from elsewhere; `nil` if that has succeeded, or a newer one has come.
    private func prepare() async throws -> Outcome? {
        if let refusal = try await run.route(as: fresh) {
            return Outcome(verdict: .unprepared, inputs: former, obstacle: refusal)
        }
        let nodeup = try await trial.upgrade.due(for: fresh.config)
        // At a boot the runtime may not be up, and there is no later chance.
        let isPullOptional =
            isAttended || stage != .serving || !ImagePull.isConclusive(from: former.config, to: fresh.config)
        let images = try ImagePull.needed(by: fresh.config).subtracting(ImagePull.needed(by: former.config))
        do {
            try await watch.racing { [fresh, run] in
                try await run.download(fresh, and: nodeup)
                for image in images.sorted() {
                    await run.reporter.enter(.downloading, "pulling \(image)")
                    do { try await ImagePull(inputs: fresh, node: run.node).pull(image) } catch  where isPullOptional {
                        Console.error("nodeup: warning: \(error)")
                    }
                }
            }
            guard !watch.hasNewer, let refusal = try await checkSettings() else { return nil }
            throw refusal
        } catch let failure as Failure {
            return Outcome(verdict: .unprepared, inputs: former, obstacle: failure, isFault: true)
        }
    }

    /// Why a program refuses the generation's settings; `nil` if none does.
    private func checkSettings() async throws -> Failure? {
        do { try await SettingsCheck.importImages(of: fresh, after: former, on: run.node) } catch let failure as Failure
        {
            Console.error("nodeup: warning: \(failure.chain)")
        }
        let outcome = try await SettingsCheck(of: fresh, after: former, with: run, forgets: isAttended).run(
            fresh,
            after: former
        )
        await run.reporter.note(outcome, of: fresh.followed.number)
        return outcome.refusal
    }

    private func disruption(of offer: Offer) -> Failure? {
        if offer.urgency != nil, offer.disruption == .drain, position == .worker {
            return unapplied(because: "not all API servers have reached Kubernetes \(fresh.config.kubernetesVersion)")
        }
        return DisruptiveChange(from: former.config, to: fresh.config)?.failure(of: fresh)
    }

    private func unapplied(because reason: String) -> Failure {
        trial.queued("\(fresh.boot.instance) has not applied its new settings yet, because \(reason)", in: fresh)
    }
}

extension DisruptiveChange {
    func failure(of inputs: NodeInputs) -> Failure {
        failure(
            of: inputs.boot.instance,
            in: inputs.boot.clusterName,
            generation: inputs.followed.number,
            cloud: inputs.config.facts
        )
    }
}

extension NodeConfig {
    var hasSeveralControlPlanes: Bool { controlPlane?.etcdClusters.first?.members.count ?? 0 > 1 }
}

extension NodeInputs {
    /// The same inputs with a newer kube-proxy image, whose DaemonSet reaches a machine long before its turn does.
    func preloadingProxy(of fresh: NodeInputs) -> NodeInputs {
        let own = config.assets["kube-proxy"]
        guard let image = fresh.config.assets["kube-proxy"], (image.sha256, image.image) != (own?.sha256, own?.image)
        else { return self }
        // One archive has one task.
        let next = image.sha256 == own?.sha256 ? "kube-proxy" : "next-kube-proxy"
        var inputs = self
        inputs.config.assets[next] = image
        inputs.lock?.assets.removeAll { $0.name == next }
        inputs.lock?.assets.append(
            .init(name: next, sha256: image.sha256, size: image.size, path: "", sources: image.sources, roles: [])
        )
        return inputs
    }
}
