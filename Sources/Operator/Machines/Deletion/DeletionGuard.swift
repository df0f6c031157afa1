// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import ClusterState
import Core
import HTTP
import KubeAPI

/// The one rule for deleting machines: after a look at their local volumes and a drain, or with `--cloudonly`.
///
/// Every command asks it before its first write and again after the drain, since a volume may be made meanwhile.
package struct DeletionGuard: Sendable {
    /// An only API server is away for some seconds when it restarts.
    private static let patience = Duration.seconds(30)
    /// When a wait begins to say what it is for.
    private static let silence = Duration.seconds(10)

    private let machines: [CloudInventory.Machine]
    private let cluster: ResolvedCluster
    private let isCloudOnly: Bool
    /// The command that wants to delete them, as a refusal names it: without `--yes`.
    private let command: String
    private let repository: ClusterRepository
    private let world: any World
    /// The machines that may go while the API does not answer, because the cloud has them drained.
    package var drainedByCloud: Set<String> = []

    package init(
        of machines: [CloudInventory.Machine],
        in cluster: ResolvedCluster,
        isCloudOnly: Bool,
        command: String,
        _ repository: ClusterRepository,
        _ world: any World
    ) {
        self.machines = machines
        self.cluster = cluster
        self.isCloudOnly = isCloudOnly
        self.command = command
        self.repository = repository
        self.world = world
    }

    /// What a plan says: the volumes that are concerned, and why it would be refused.
    package func warnings() async throws -> [String] {
        let refused = "with --yes, this is refused: "
        let last = (lastControlPlane?.reasons ?? []).map { refused + $0 }
        do {
            return try await last
                + volumes().map { volume in
                    let fate = isKept(volume) ? "\(refused)the local volume \(volume) would be lost" : fate(of: volume)
                    return fate + (move(of: volume).map { "; \($0)" } ?? "")
                }
        } catch let error where !(error is CancellationError) {
            return last + (refusal(after: error)?.reasons ?? []).map { refused + $0 }
        }
    }

    /// Throws unless the machines may go once they are drained, and returns what becomes of their volumes.
    ///
    /// Without `awaitingAPI`, the caller has to wait for the API itself, and ask again before it deletes.
    @discardableResult
    package func require(awaitingAPI: Bool = true, progress: (String) -> Void) async throws -> [String] {
        if let lastControlPlane { throw lastControlPlane }
        let found: [LocalVolume]
        do {
            let isNeeded = awaitingAPI && !unseen.isEmpty
            found = try await volumes(within: isNeeded ? Self.patience : .seconds(1), progress: progress)
        } catch let error where !(error is CancellationError) {
            if awaitingAPI || !Self.mayPass(error), let refusal = refusal(after: error) { throw refusal }
            return []
        }
        let kept = found.filter(isKept)
        guard !kept.isEmpty else {
            return found.map { fate(of: $0) + (move(of: $0).map { "; while it is enrolled, \($0)" } ?? "") }
        }
        let names = kept.map(\.name).joined(separator: " ")
        throw CommandFailure(
            reasons: kept.map { "the local volume \($0) would be lost" },
            details: kept.compactMap(move) + [
                "once the claims have moved, or you have saved their data and deleted them with their volumes: \(command)",
                "or give the data up: kubectl annotate persistentvolume \(names) \(LocalVolume.discardAnnotation)=true",
                "for scratch space, the same annotation on a StorageClass gives up all of its volumes",
            ]
        )
    }

    /// Drains those of some machines that work, and looks at the volumes again.
    ///
    /// If either fails, the nodes are put back into service.
    ///
    /// - Parameters:
    ///   - names: The machines to drain.
    ///   - limit: How long pods may take to leave.
    ///   - isOptional: Whether the operator has said to go on if pods do not leave.
    ///   - progress: Is told what happens.
    /// - Throws: ``CommandFailure`` if a machine has to stay.
    package func drain(
        _ names: [String],
        within limit: Duration = NodeDrain.timeout,
        isOptional: Bool = false,
        progress: (String) -> Void
    ) async throws {
        let running = machines.filter { names.contains($0.name) && !$0.isStopped }.map(\.name).sorted()
        guard !isCloudOnly, !running.isEmpty else { return }
        let wait = DrainWait(kubeAPI: api, world: world, policy: cluster.drainPolicy, limit: limit)
        do {
            switch try await wait.run(running, progress: progress) {
            case .drained: break
            case .unanswered(let problem) where drainedByCloud.isSuperset(of: running):
                return progress("\(problem); the termination handler drains them instead")
            case .unanswered(let problem) where isOptional, .blocked(let problem) where isOptional:
                progress("warning: \(problem); it is deleted all the same, as --no-fail-on-drain-error says")
            case .unanswered(let problem): throw failure(problem, safely: "once the API answers")
            case .blocked(let problem): throw failure(problem, safely: "\(NodeDrain.remedy); then")
            }
            try await require(progress: progress)
        } catch let error where !(error is CancellationError) {
            await wait.takeBack(running, progress: progress)
            throw error
        }
    }

    // MARK: Looking

    private func api() async throws -> any KubernetesAPI { try await world.kubeAPI(of: cluster, in: repository) }

    /// One answer of the API.
    ///
    /// Whoever has the catalogue's provisioner is stopped by its volumes even with `--cloudonly`.
    private func volumes() async throws -> [LocalVolume] {
        guard !machines.isEmpty, !isCloudOnly || cluster.hasLocalPathProvisioner else { return [] }
        let api = try await api()
        return try await LocalVolume.all(on: machines.map(\.name)) { try await api.items(at: $0) }
    }

    private func volumes(within limit: Duration, progress: (String) -> Void) async throws -> [LocalVolume] {
        let elapsed = world.stopwatch()
        var said = ""
        while true {
            do { return try await volumes() } catch let error where Self.mayPass(error) && elapsed() < limit {
                let cause = Self.cause(error)
                if elapsed() >= Self.silence, exchange(&said, with: cause) != cause {
                    progress("waiting: the API does not answer: \(cause)")
                }
            }
            try await world.clock.sleep(for: .seconds(1))
        }
    }

    private static func mayPass(_ error: any Error) -> Bool {
        (error as? KubeError)?.isTransient
            ?? (error is FetchError || (error as? Failure).map { $0.kind != .permanent } == true)
    }

    private static func cause(_ error: any Error) -> String { CommandFailure.reason(of: error) }

    // MARK: Judging

    /// The machines that may not go without an answer of the API: those that may run pods, or hold claims.
    private var unseen: [String] {
        guard !isCloudOnly else { return [] }
        return machines.filter { machine in
            let mayHoldClaims = machine.role == .node || cluster.cluster.spec.schedulesOnControlPlanes
            return !drainedByCloud.contains(machine.name) && (!machine.isStopped || mayHoldClaims)
        }.map(\.name).sorted()
    }

    private func isKept(_ volume: LocalVolume) -> Bool { cluster.launching.providesDisks && !volume.isDiscarded }

    /// `nil` if its data is given up, or only a driver can reach it.
    private func move(of volume: LocalVolume) -> String? {
        guard volume.directory != nil, !volume.isDiscarded || !cluster.launching.providesDisks,
            let claim = ClaimName(qualified: volume.claim, of: cluster.name)
        else { return nil }
        return "move the claim to another machine: \(claim.moveCommand())"
    }

    private func fate(of volume: LocalVolume) -> String {
        guard !cluster.launching.providesDisks else { return "the local volume \(volume) is lost with its machine" }
        return
            "the local volume \(volume) stays \(volume.directory.map { "in \($0)" } ?? "there"), but no pod can use it"
            + " until that machine is enrolled again"
    }

    /// What a failed look means; `nil` if the machines may go without one.
    private func refusal(after error: any Error) -> CommandFailure? {
        guard !unseen.isEmpty else { return nil }
        return failure(
            "\(TrafficCheck.listing(unseen)) can be neither drained nor checked for local volumes, because the API does"
                + " not answer: \(Self.cause(error))",
            safely: "no machine was deleted; once the API answers from here"
        )
    }

    private func failure(_ problem: String, safely condition: String) -> CommandFailure {
        CommandFailure(
            reasons: [problem],
            details: [
                "\(condition): \(command)", "to delete without a drain or a look at local volumes, add --cloudonly",
            ]
        )
    }

    /// Nothing launches a successor on bare metal.
    private var lastControlPlane: CommandFailure? {
        let names = machines.map(\.name)
        guard !isCloudOnly, !cluster.launching.providesMachines,
            let last = machines.first(where: { $0.role == .controlPlane }),
            cluster.hosts.allSatisfy({ $0.role != .controlPlane || names.contains($0.name) })
        else { return nil }
        return CommandFailure(
            reasons: ["\(last.name) is the last control plane of \(cluster.name), which has no API without it"],
            details: [
                "if the machine is lost or has a new address, first save a backup: kopslite etcd export \(cluster.name) --out FILE",
                "to delete it all the same, add --cloudonly; the API is then down until \(cluster.launcher.comeback)",
            ]
        )
    }
}

extension CloudInventory.Machine {
    /// A machine in any other state, such as one whose address the cloud does not know, may be running pods.
    package var isStopped: Bool { state == "stopped" }
}
