// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import StateStore

/// Refuses etcd releases that cannot read the existing data.
struct EtcdVersionCheck {
    let cluster: ResolvedCluster
    let store: any StateStore
    /// Those that are not damaged, by etcd cluster.
    let records: [String: ClusterRecord]
    var allowsDowngrade = false

    /// Checks the releases that have written the data, which may be older than the published one.
    ///
    /// - Returns: Warnings.
    /// - Throws: ``Failure`` `etcd-version-refused`.
    @discardableResult
    func run(against current: Generation) async throws -> [String] {
        guard let published = try await current.controlPlane() else { return [] }
        var warnings: [String] = []
        for etcd in cluster.etcdClusters {
            guard let new = EtcdVersion(etcd.version) else { continue }
            let former = published.etcd(etcd.name)?.version
            var releases = try await releases(of: etcd.name, before: new, published: former).compactMap {
                EtcdVersion($0)
            }
            let restore = OperatorCommands(cluster.name, etcd.name).restore()
            if let ahead = releases.max(), ahead.minor > new.minor {
                guard allowsDowngrade || former == etcd.version || isUnfinished(after: new) else {
                    throw Failure(
                        .permanent,
                        code: "etcd-version-refused",
                        "the version of etcd \(etcd.name) of \(cluster.name) cannot be changed: \(new) is older than"
                            + " \(ahead), which wrote the data",
                        hint: "use \(ahead) or a later release; to go back and lose the writes since the upgrade, add"
                            + " --allow-downgrade, and then restore a backup: \(restore)"
                    )
                }
                warnings.append(
                    "members of etcd \(etcd.name) that have served with \(ahead) keep it, and fail validation, until"
                        + " that minor is declared again or a backup of \(new) is restored: \(restore)"
                )
                releases.removeAll { $0.minor > new.minor }
            }
            // A release that already serves is no step; a member that has yet to take it refuses by itself.
            if releases.contains(new) { releases.removeAll { new.substitute(after: $0) != nil } }
            guard let refusal = releases.compactMap({ new.refusal(after: $0) }).first else {
                guard let old = releases.min(), let stop = new.advisedStop(after: old) else { continue }
                warnings.append(
                    "etcd's guide asks for \(stop) before \(new), and etcd \(etcd.name) runs \(old);"
                        + " the difference concerns data of etcd's former API v2, which Kubernetes does not write"
                )
                continue
            }
            throw Failure(
                .permanent,
                code: "etcd-version-refused",
                "the version of etcd \(etcd.name) of \(cluster.name) cannot be changed: \(refusal.message)",
                hint: refusal.remedy
            )
        }
        return warnings
    }

    /// Whether some member has not left a minor yet; it may need the way back, and all etcd clusters share a release.
    private func isUnfinished(after release: EtcdVersion) -> Bool {
        records.values.contains { $0.release.flatMap(EtcdVersion.init(reported:))?.minor == release.minor }
    }

    /// The oldest release in use, and the last that has served each member's data; the published one if there is no data yet.
    private func releases(of etcdCluster: String, before new: EtcdVersion, published: String?) async throws -> [String]
    {
        let place = EtcdPlace(cluster.name, etcdCluster, in: store)
        let old = published.flatMap { EtcdVersion($0) }
        // An update that stays at the published minor release may be the very mend, so it goes by what is not damaged.
        let changesMinor = old.map { ($0.major, $0.minor) != (new.major, new.minor) } ?? false
        var releases = [records[etcdCluster]?.release]
        func reading<Value>(_ what: String, _ read: () async throws -> Value?) async throws -> Value? {
            do {
                return try await read()
            } catch {
                guard let old else { throw error }
                throw Failure(
                    .transient,
                    code: "etcd-version-refused",
                    "the version of etcd \(etcdCluster) of \(cluster.name) cannot be changed, since it is not known"
                        + " which release has written its data: \(what) cannot be read",
                    hint: "keep \(old) until this names no fault of etcd: kopslite validate cluster \(cluster.name)",
                    cause: error
                )
            }
        }
        if changesMinor, records[etcdCluster] == nil {
            releases.append(try await reading("its record") { try await place.registers.read(.record)?.value.release })
        }
        for name in try await place.reporting() {
            let slot = Slot.report(of: name)
            let report =
                try await changesMinor
                ? reading("the report of member \(name)") { try await place.registers.read(slot) } : place.intact(slot)
            releases.append(report?.value.releases?.oldest)
        }
        let known = releases.compactMap(\.self)
        return known.isEmpty ? [published].compactMap(\.self) : known
    }
}
