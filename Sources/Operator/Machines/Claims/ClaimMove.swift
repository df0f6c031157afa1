// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import EtcdRecords
import KubeAPI

/// The steps that are left of moving a local claim to another machine.
///
/// The claim's data is wherever its volume points. While that is the source, each attempt closes the volume, copies into a
/// draft of its own, and compares. Once it is the target, only the source is cleaned up. The directory on the target is
/// made by a rename, and nothing overwrites or deletes it.
package struct ClaimMove {
    enum Work {
        case copy(bytes: Int64)
        /// The target has the directory, which an earlier attempt may have put there.
        case compare
        /// The volume is on the target.
        case finish
        case giveUp
        /// The claim has been deleted, or somebody has given it another volume.
        case forget
    }

    let claim: ClaimName
    var record: MoveRecord
    let original: PinnedVolume
    let source: ClaimMachine
    let target: ClaimMachine
    let clock: any Clock<Duration>
    /// A new client, since a copy may outlast the certificate of an earlier one.
    let api: () async throws -> any KubernetesAPI
    var work = Work.finish
    package internal(set) var warnings: [String] = []

    private var directory: String { original.directory }

    /// What a preview shows.
    package var steps: [String] {
        let close = "keep pods from starting on \(claim)"
        let compare = [
            "compare the copy on \(target.name) with the source",
            "make the volume \(original.name) anew on \(target.name), and let pods start there",
        ]
        let clean = "\(original.isProvisioned ? "remove" : "keep") \(directory) on \(source.name)"
        switch work {
        case .copy(let bytes):
            let copy = "copy \(directory), \(BackupTable.size(bytes)), from \(source.name) to \(target.name)"
            return [close, copy] + compare + [clean]
        case .compare: return [close] + compare + [clean]
        case .finish: return [clean + ", since \(claim) has arrived on \(target.name)"]
        case .giveUp: return ["give up the unfinished move, and let pods start on \(claim) on \(source.name) again"]
        case .forget: return ["forget an unfinished move, since \(claim) no longer has its volume; remove no data"]
        }
    }

    func volumes() async throws -> VolumeSwitch {
        try await VolumeSwitch(claim: claim, record: record, original: original, api: api(), clock: clock)
    }

    /// Takes the steps; `warn` is told what is left for the operator.
    package func apply(progress: (String) -> Void, warn: (String) -> Void) async throws {
        switch work {
        case .copy, .compare:
            try await transfer(progress: progress, warn: warn)
            try await finish(progress: progress, warn: warn)
        case .finish: try await finish(progress: progress, warn: warn)
        case .giveUp: try await giveUp(progress: progress, warn: warn)
        case .forget:
            try await volumes().removeRecord()
            throw CommandFailure(
                reasons: ["\(claim) no longer has the volume that was moving, so that move has ended unfinished"],
                details: [
                    "its data may be left in \(directory) on \(source.name) and on \(target.name), and a draft in"
                        + " .\(claim.moveName)-* beside that"
                ]
            )
        }
    }

    private func transfer(progress: (String) -> Void, warn: (String) -> Void) async throws {
        let attempt = (0..<8).map { _ in UInt8.random(in: 0 ... .max) }.hex
        // Once the target has the directory, only the operator can say that the source is the one to use.
        var mayGiveUp = false
        do {
            try await volumes().close(by: attempt)
            progress("closed \(claim) to pods")
            if case .copy = work { mayGiveUp = true }
            // A pod that this list lacks reaches its kubelet only after the volume was closed.
            try await ClaimUsers(claim: claim, api: api(), clock: clock).requireNone()
            let isOccupied = try await target.run("clear", to: "remove earlier drafts").isOccupied
            if case .copy(let bytes) = work, !isOccupied {
                progress("copying \(BackupTable.size(bytes)) from \(source.name) to \(target.name)")
                try await target.receive(attempt, of: bytes, from: source)
                try await compare(draft: attempt, progress: progress)
                mayGiveUp = false
                try await target.run("place", attempt, to: "put the copy in its place")
            } else {
                mayGiveUp = false
                try await compare(draft: nil, progress: progress)
            }
            progress("the copy is equal to the source")
            try await volumes().replace(closedBy: attempt, progress: progress)
        } catch let error where !(error is CancellationError) {
            var next = record.remedies(for: claim)
            if mayGiveUp {
                do {
                    try await giveUp(attempt, progress: progress, warn: warn)
                    next = []
                } catch {
                    warn("the move could not be taken back: \(CommandFailure.reason(of: error))")
                }
            }
            throw Self.failure(error, then: next)
        }
    }

    private func compare(draft: String?, progress: (String) -> Void) async throws {
        progress("comparing the copy with the source")
        let (source, target) = (source, target)
        async let copy = target.run("digest", draft ?? "", to: "read the copy")
        let expected = try await source.run("digest", to: "read the claim").text("digest")
        guard try await copy.text("digest") != expected else { return }
        guard draft != nil else {
            throw CommandFailure(
                "\(directory) on \(target.name) differs from the one on \(source.name), and a move overwrites nothing",
                remedy: "if the source has the data that counts, rename or remove the directory on \(target.name)"
            )
        }
        throw CommandFailure(
            "the copy on \(target.name) differs from the source",
            remedy: "check that no program on \(source.name) writes to \(directory), and that the target's file system"
                + " keeps owners, modes and extended attributes as they are"
        )
    }

    private func finish(progress: (String) -> Void, warn: (String) -> Void) async throws {
        do {
            progress("the volume \(original.name) is on \(target.name)")
            try await awaitBinding(warn: warn)
            guard try await target.run("clear", to: "look at the copy").isOccupied else {
                throw CommandFailure(
                    "\(target.name) has lost \(directory), so the one on \(source.name) stays",
                    remedy: "bring it back there"
                )
            }
            try await cleanSource(progress: progress, warn: warn)
            for pod in try await ClaimUsers(claim: claim, api: api(), clock: clock).all()
            where pod.podNode != target.name && pod.isLivePod {
                warn(
                    "the pod \(pod.objectName) waits on \(pod.podNode ?? ""), where it cannot start; run kubectl delete"
                        + " pod \(pod.objectName) --namespace \(claim.namespace)"
                )
            }
            try await volumes().removeRecord()
        } catch let error where !(error is CancellationError) {
            let next = "\(claim) has arrived; to clean up \(source.name): \(claim.moveCommand(to: target.name))"
            throw Self.failure(error, then: [next])
        }
        progress("\(claim) is now on \(target.name); its pods can be started again.")
        progress("Older backups of etcd have it on \(source.name), so run kopslite etcd backup \(claim.cluster).")
    }

    private func cleanSource(progress: (String) -> Void, warn: (String) -> Void) async throws {
        let stays = "the former data stays in \(directory) on \(source.name)"
        guard original.isProvisioned else {
            return warn(
                "\(stays), since no provisioner has made it; if you keep a manifest of the volume \(original.name),"
                    + " change its node affinity"
            )
        }
        do {
            try await source.run("remove", record.identity, to: "remove the former data")
            progress("removed \(directory) from \(source.name)")
        } catch let error where !(error is CancellationError) {
            warn("\(stays), or in .\(claim.moveName)-* beside it: \(CommandFailure.reason(of: error))")
        }
    }

    /// It needs neither machine, so that a claim gets back into service whatever has become of the target.
    private func giveUp(_ attempt: String? = nil, progress: (String) -> Void, warn: (String) -> Void) async throws {
        try await volumes().reopen(after: attempt)
        try await awaitBinding(warn: warn)
        do {
            if target.name != source.name, try await target.run("clear", to: "remove the draft").isOccupied {
                warn("a copy stays in \(directory) on \(target.name); a later move needs it out of the way")
            }
        } catch let error where !(error is CancellationError) {
            let reason = CommandFailure.reason(of: error)
            warn("a copy may stay in \(directory) on \(target.name), or in .\(claim.moveName)-* beside it: \(reason)")
        }
        try await volumes().removeRecord()
        progress("\(claim) stays on \(source.name), and pods can start on it again.")
    }

    private func awaitBinding(warn: (String) -> Void) async throws {
        guard try await !volumes().awaitBinding() else { return }
        warn(
            "\(claim) has been deleted meanwhile; see what has become of its data with kubectl get pv \(original.name)"
        )
    }

    private static func failure(_ error: any Error, then next: [String]) -> CommandFailure {
        let failure = error as? CommandFailure ?? CommandFailure(reasons: CommandFailure.lines(of: error))
        return CommandFailure(
            reasons: failure.reasons,
            details: failure.details + next.filter { !failure.details.contains($0) }
        )
    }
}
