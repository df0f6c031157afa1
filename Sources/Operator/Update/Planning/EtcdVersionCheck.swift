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
            let releases = try await releases(of: etcd.name, before: new, published: published.etcd(etcd.name)?.version)
            let refusals = releases.compactMap { EtcdVersion($0).flatMap { new.refusal(after: $0) } }
            guard let refusal = refusals.first else {
                guard let old = releases.compactMap({ EtcdVersion($0) }).min(), let stop = new.advisedStop(after: old)
                else { continue }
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

    /// The oldest release in use, and the newest that has opened each member's data; the published one if there is no data yet.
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
            releases.append(report?.value.releases?.newest)
        }
        let known = releases.compactMap(\.self)
        return known.isEmpty ? [published].compactMap(\.self) : known
    }
}
