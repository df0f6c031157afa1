// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import HTTP
import KubeAPI
import NodeAPI

/// Closes a claim's volume to pods, and opens it again on either machine, without touching the claim.
///
/// A volume is closed by taking the claim's UID out of its `claimRef`. kubelet reads the volume before it mounts it for a
/// pod, and refuses one without that UID. The volume is then `Available` for a claim of that name alone. With a wrong UID
/// it would be `Released`, and its provisioner would delete the data.
///
/// Its node affinity cannot change, so it is deleted and made anew under its name. The claim is `Lost` until then.
///
/// - Source: `getPVSpec` in Kubernetes' `desired_state_of_world_populator.go`, and `syncBoundClaim` and `syncVolume` in
///   its `pv_controller.go`.
struct VolumeSwitch {
    private static let patience = Duration.seconds(120)

    let claim: ClaimName
    let record: MoveRecord
    /// The volume as it was when the move began.
    let original: PinnedVolume
    let api: any KubernetesAPI
    let clock: any Clock<Duration>

    private var path: String { "\(PinnedVolume.collection)/\(original.name)" }

    private var overtaken: CommandFailure {
        CommandFailure("somebody else has changed the volume \(original.name) during the move")
    }

    /// `nil` if it does not exist; throws if it is no longer of its kind.
    func current() async throws -> PinnedVolume? {
        let found = try await api.get(path)
        guard found != .null else { return nil }
        guard let volume = PinnedVolume(found) else { throw overtaken }
        return volume
    }

    func isAtSource(_ volume: PinnedVolume) -> Bool {
        volume.pin == original.pin && volume.directory == original.directory
    }

    func hasArrived(_ volume: PinnedVolume) -> Bool {
        volume.pin == record.pin && volume.directory == original.directory
            && volume.object.annotation(PinnedVolume.originAnnotation) == record.from
    }

    /// The claim; `nil` if it has been deleted, or is a new one with another volume.
    func claimant() async throws -> JSONValue? {
        let found = try await api.get(claim.path)
        return found.member(at: "spec.volumeName")?.string == original.name ? .some(found) : .none
    }

    /// Throws if the server would refuse the new volume, and stores nothing.
    func rehearse() async throws {
        let trial = original.successor(after: record, claimRef: reference())
            .setting("metadata.name", to: .string(claim.moveName))
        try await api.create(trial, in: PinnedVolume.collection + "?dryRun=All")
    }

    /// Closes the volume on the source, after which no other attempt can replace it.
    func close(by attempt: String) async throws {
        try await storeRecord()
        try await until("the volume \(original.name) is closed") {
            try await setAtSource(claimRef: reference(), attempt: attempt) { _ in true }
        }
    }

    /// Opens the volume on the source; with an attempt, only if no other one has taken over.
    func reopen(after attempt: String? = nil) async throws {
        try await until("the volume \(original.name) is open") {
            try await setAtSource(claimRef: reference(to: claimant()), attempt: nil) { volume in
                attempt == nil || volume.map { $0.attempt == nil || $0.attempt == attempt } == true
            }
        }
    }

    /// Replaces the volume by one on the target, if the attempt has kept it closed all the while.
    func replace(closedBy attempt: String, progress: (String) -> Void) async throws {
        try await storeRecord()
        var deleted: PinnedVolume?
        try await until("Kubernetes has removed the volume \(original.name), so that it can be made anew") {
            guard let volume = try await current() else {
                guard let deleted else { throw overtaken }
                let successor = try await deleted.successor(after: record, claimRef: reference(to: claimant()))
                try await api.create(successor, in: PinnedVolume.collection)
                return true
            }
            if hasArrived(volume) { return true }
            guard isAtSource(volume), volume.isClosed, volume.attempt == attempt else { throw overtaken }
            deleted = volume
            guard !volume.isBeingDeleted else { return false }
            try await api.delete(path, ifStill: volume.object)
            progress("replacing the volume \(original.name)")
            return false
        }
    }

    /// Waits until pods can start on the claim; `false` if there is no claim any more.
    func awaitBinding() async throws -> Bool {
        var exists = true
        try await until("Kubernetes has bound \(claim) again, which it tries every 15 s") {
            guard let found = try await claimant() else {
                exists = false
                return true
            }
            return try await [found, api.get(path)].allSatisfy { $0.member(at: "status.phase")?.string == "Bound" }
        }
        return exists
    }

    func removeRecord() async throws { try await api.delete(MoveRecord.path(of: claim)) }

    private func storeRecord() async throws {
        try await until("the move is recorded") {
            try await record.store(for: claim, in: api)
            return true
        }
    }

    /// Without a claim, it has no UID.
    private func reference(to claimant: JSONValue? = .none) -> JSONValue {
        var reference: JSONValue = [
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "namespace": .string(claim.namespace),
            "name": .string(claim.name),
        ]
        reference["uid"] = claimant?.member(at: "metadata.uid")
        return reference
    }

    /// Returns `false` while the volume is being deleted, and makes it anew afterwards.
    private func setAtSource(
        claimRef: JSONValue,
        attempt: String?,
        if isAllowed: (PinnedVolume?) -> Bool
    ) async throws -> Bool {
        let volume = try await current()
        guard isAllowed(volume) else { throw overtaken }
        guard let volume else {
            try await api.create(original.manifest(claimRef: claimRef, attempt: attempt), in: PinnedVolume.collection)
            return true
        }
        guard isAtSource(volume) else { throw overtaken }
        guard !volume.isBeingDeleted else { return false }
        var claimRef = claimRef
        claimRef["uid"] = .some(claimRef["uid"] ?? .null)
        let metadata: JSONValue = [
            "resourceVersion": volume.object.member(at: "metadata.resourceVersion") ?? "",
            "annotations": .object([PinnedVolume.attemptAnnotation: attempt.map(JSONValue.string) ?? .null]),
        ]
        try await api.merge(["metadata": metadata, "spec": ["claimRef": claimRef]], into: path)
        return true
    }

    /// Each try looks anew, so it also gets over lost races and lost answers.
    private func until(_ goal: String, _ isReached: () async throws -> Bool) async throws {
        let wait = Wait(on: clock)
        while true {
            var cause = ""
            do {
                if try await isReached() { return }
            } catch let error where Self.mayPass(error) {
                cause = ": \(CommandFailure.reason(of: error))"
            }
            guard wait.elapsed() < Self.patience else {
                throw CommandFailure(
                    "waited two minutes in vain until \(goal)\(cause)",
                    remedy: "see kopslite validate cluster \(claim.cluster)"
                )
            }
            try await wait.pause(for: .milliseconds(500), because: "until \(goal)\(cause)")
        }
    }

    private static func mayPass(_ error: any Error) -> Bool {
        (error as? KubeError).map { $0.isTransient || [404, 409].contains($0.code) } ?? (error is FetchError)
    }
}
