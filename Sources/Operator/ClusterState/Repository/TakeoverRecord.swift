// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core
import FoundationEssentials
package import StateStore

/// The progress of a takeover from kops, from which any operator can finish it or give the cluster back.
///
/// It is stored as a ``StoredTakeover``, and stays when the takeover is finished.
package struct TakeoverRecord: Sendable, Equatable {
    package enum Abandonment: String, Codable, Sendable {
        case begun
        /// Only this store is left to be cleared.
        case done
    }

    package var progress = TakeoverProgress.planned
    package var abandonment: Abandonment?
    /// The URL of kops' state store.
    package let source: String
    /// The digest of what kops' store has held, and the release that has last updated the cluster.
    package let fingerprint, kopsVersion: String
    /// The imported Cluster.
    package let cluster: JSONValue
    /// The other imported specs, until they are written.
    package let otherSpecs: [JSONValue]
    let needsInternalName: Bool
    /// The UID of the namespace `kube-system`, which tells the cluster's data from any other.
    package let identity: String
    /// The paths in the API of kops' own controllers.
    package let controllers: [String]
    /// `nil` until the commit has listed them.
    package var additions: CloudAdditions?

    package init(
        source: String,
        fingerprint: String,
        kopsVersion: String,
        cluster: JSONValue,
        otherSpecs: [JSONValue],
        needsInternalName: Bool,
        identity: String,
        controllers: [String]
    ) {
        self.source = source
        self.fingerprint = fingerprint
        self.kopsVersion = kopsVersion
        self.cluster = cluster
        self.otherSpecs = otherSpecs
        self.needsInternalName = needsInternalName
        self.identity = identity
        self.controllers = controllers
    }

    package var step: TakeoverProgress.Step { progress.step }

    /// The names of the workloads among the controllers.
    package var controllerNames: [String] {
        controllers.filter { $0.hasPrefix("/apis/apps/") }.compactMap { $0.split(separator: "/").last.map(String.init) }
    }

    /// `nil` once it is finished.
    package var takeover: Takeover? {
        guard step != .finished else { return nil }
        let stage: Takeover.Stage =
            abandonment != nil || step < .switched ? .switching : step == .switched ? .switched : .committed
        return Takeover(stage: stage, workers: Set(progress.hold?.workers ?? []), needsInternalName: needsInternalName)
    }

    package func encoded() throws -> [UInt8] { try encodeForStore(StoredTakeover(self)) }
}

extension Takeover.Stage {
    /// The command that brings a takeover forward.
    package func nextCommand(for cluster: String) -> String {
        switch self {
        case .switching: "kopslite adopt cluster \(cluster) --yes"
        case .switched: "kopslite adopt cluster \(cluster) --commit"
        case .committed:
            "kopslite rolling-update cluster \(cluster) --yes, and then kopslite update cluster \(cluster) --yes"
        }
    }
}

extension Takeover {
    /// Says that something has to wait for its next step.
    package func refusal(of what: String, in cluster: String) -> CommandFailure {
        let (state, wayBack) =
            switch stage {
            case .switching: ("is in the middle of its switch from kops", true)
            case .switched: ("can still be given back to kops", true)
            case .committed: ("is not at the end of its takeover from kops", false)
            }
        return CommandFailure(
            reasons: ["\(what) while \(cluster) \(state)"],
            details: ["to go on: \(stage.nextCommand(for: cluster))"]
                + (wayBack ? ["to give it back: kopslite adopt cluster \(cluster) --abandon"] : [])
        )
    }
}

extension ClusterRepository {
    /// The record of a cluster's takeover; `nil` if it has not come from kops.
    package func takeover(of name: String) async throws -> (record: TakeoverRecord, version: ObjectVersion)? {
        let key = try ClusterLayout(clusterName: name).takeover()
        guard let object = try await store.read(key) else { return nil }
        if object.isRejected { throw Failure(rejecting: key, in: store) }
        try StoredFormat.check(object.bytes, of: key, reading: StoredTakeover.newestFormat)
        guard let record = try? JSONDecoder().decodeBounded(StoredTakeover.self, from: object.bytes).record else {
            throw CommandFailure(
                "\(store.url)/\(key) is damaged",
                remedy: "restore it from an earlier version in the bucket"
            ).asDamage
        }
        return (record, object.version)
    }

    /// Notes that a committed takeover is over.
    package func finishTakeover(of name: String) async throws {
        guard let found = try await takeover(of: name), found.record.step == .committed else { return }
        var record = found.record
        record.progress = .finished
        try await store.write(
            record.encoded(),
            to: ClusterLayout(clusterName: name).takeover(),
            when: .version(found.version)
        )
    }

    /// Throws if deleting a cluster would take with it what kops needs to have it back.
    package func refuseDeletionDuringTakeover(of name: String) async throws {
        guard let record = try await unlessDamaged({ try await takeover(of: name)?.record }),
            let takeover = record.takeover
        else { return }
        if record.step == .committing {
            throw CommandFailure(
                "the commit of \(name) is not finished",
                remedy: "first run kopslite adopt cluster \(name) --commit --yes"
            )
        }
        if takeover.stage != .committed { throw takeover.refusal(of: "nothing is deleted", in: name) }
    }
}
