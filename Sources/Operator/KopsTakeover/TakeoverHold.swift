// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore

/// Keeps kops and its controllers from changing a cluster during its takeover.
struct TakeoverHold {
    /// How a release begins that is newer than any kops.
    static let raisedVersion = "999.0.0+kopslite."
    /// The add-ons that change groups or records, besides kops' own controllers.
    private static let addons = ["cluster-autoscaler", "external-dns"]

    let journal: TakeoverJournal

    private var file: KopsFolder {
        get throws {
            KopsFolder(
                store: try journal.world.store(at: journal.record.source),
                parts: [journal.name, "kops-version.txt"]
            )
        }
    }

    /// It names our store, so that a takeover into another one can be told from this.
    private var mark: [UInt8] {
        Array((Self.raisedVersion + journal.repository.store.url.prefix { $0 != "?" }.utf8.sha256.prefix(12)).utf8)
    }

    /// Holds kops itself, and notes what ``suspend(_:)`` will change.
    func begin() async throws -> TakeoverProgress.Hold {
        let (file, site) = (try file, try journal.site)
        let found = try await file.store.read(file.key)
        if found?.bytes != mark {
            guard found?.bytes ?? [] == Array(journal.record.kopsVersion.utf8) else { throw changed }
            try await file.store.write(mark, to: file.key, when: found.map { .version($0.version) } ?? .absent)
        }
        let api = try await journal.api()
        var held: [String: Int] = [:]
        for name in Self.addons + journal.record.controllerNames where name != KopsAddons.dnsAutoscaler {
            let live = try await api.get(TakeoverSite.deployment(name))
            guard live["metadata"]?["labels"]?["addon.kops.k8s.io/name"]?.string != nil else { continue }
            held[name] = live["spec"]?["replicas"]?.wholeNumber
        }
        return TakeoverProgress.Hold(before: try await site.cloud.state(of: site.cluster), replicas: held)
    }

    /// Stops the launches and the controllers, after which the workers are known.
    func suspend(_ noted: TakeoverProgress.Hold) async throws -> TakeoverProgress.Hold {
        let site = try journal.site
        let api = try await journal.api()
        try await site.cloud.suspendLaunches(of: site.name)
        for name in noted.replicas.keys.sorted() {
            try await api.merge(["spec": ["replicas": 0]], into: TakeoverSite.deployment(name))
        }
        let nodes = try await api.nodesByName()
        var hold = noted
        hold.workers = try await site.cloud.machines(of: site.name).filter { $0.role == .node }.map(\.name)
        hold.readyWorkers = hold.workers.filter { nodes[$0]?.isReady == true }
        return hold
    }

    /// Throws if kops has touched its store since the plan.
    func requireUnchanged() async throws {
        let kops = try await KopsCluster(journal.name, in: journal.record.source, journal.world)
        guard kops.fingerprint == journal.record.fingerprint else { throw changed }
        if journal.record.step >= .held { try await requireNoUpdate() }
    }

    /// Throws if `kops update` has been forced to run; this takes a single request.
    func requireNoUpdate() async throws {
        if try await file.bytes() != mark { throw changed }
    }

    private var changed: TakeoverObstacle {
        TakeoverObstacle(
            "kops or another takeover has changed \(journal.name) in \(journal.record.source) since this one was planned"
        )
    }

    /// Lets the held Deployments run again, as far as they still exist and nobody else has scaled them.
    func releaseControllers(_ hold: TakeoverProgress.Hold, in api: any KubernetesAPI) async throws {
        for (name, replicas) in hold.replicas.sorted(by: <) {
            let path = TakeoverSite.deployment(name)
            guard try await api.get(path)["spec"]?["replicas"]?.wholeNumber == 0 else { continue }
            try await api.merge(["spec": ["replicas": .int(replicas)]], into: path)
        }
    }

    /// Lets kops update the cluster again.
    func releaseKops() async throws {
        let (file, version) = (try file, journal.record.kopsVersion)
        guard let found = try await file.store.read(file.key), found.bytes == mark else { return }
        if version.isEmpty { return try await file.store.remove(file.key, when: .version(found.version)) }
        try await file.store.write(Array(version.utf8), to: file.key, when: .version(found.version))
    }
}

/// A reason for which a takeover cannot go on, and has to be abandoned.
struct TakeoverObstacle: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}
