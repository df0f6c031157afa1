// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Machines
import StateStore

/// A cluster's specs as they were read, in which versions are changed and everything else stays as it was written.
struct VersionDeclaration {
    let cluster: ResolvedCluster
    /// The versions of the current generation; `nil` if there is none.
    let published: ClusterVersions?
    private let specs: [String: StoredObject]
    private let repository: ClusterRepository
    private static let clusterSpec = "spec/cluster.json"

    /// The declared versions; a spec that names no etcd release asks for no other than the published one.
    var versions: ClusterVersions {
        var declared = ClusterVersions(cluster)
        if cluster.isEtcdImplied, let published { declared.etcd = published.etcd }
        return declared
    }

    init(of name: String, in repository: ClusterRepository) async throws {
        let repository = try await repository.pinned(name)
        _ = try await repository.existing(name)
        let specs = try await repository.authenticSpecs(name)
        // Writing an old copy again would make it pass for a new one.
        let replay = ReplayCheck(UpdateCommands(clusterName: name), specs: specs, in: repository)
        if let failure = try await replay.failure() { throw failure }
        cluster = try await Self.resolved(specs.mapValues(\.bytes), name, in: repository)
        let current = try await CurrentConfiguration(of: name, in: repository)
        published = current.flatMap { $0.number == nil ? nil : ClusterVersions($0) }
        self.specs = specs
        self.repository = repository
    }

    /// The cluster as it would be with other versions and another channel.
    func cluster(
        with versions: ClusterVersions,
        patches: [PatchRelease] = [],
        channel: String
    ) async throws -> ResolvedCluster {
        try await Self.resolved(edited(versions, patches, channel), cluster.name, in: repository)
    }

    /// Writes versions and a channel, unless somebody has changed the spec since it was read.
    func declare(
        _ versions: ClusterVersions,
        patches: [PatchRelease] = [],
        channel: String,
        by author: String
    ) async throws {
        let declared = try edited(versions, patches, channel)
        let changes = try DeclarationEdit(of: cluster.name, from: specs, to: declared).changes.changes
        let records = try await AppliedRecords(in: repository).records(ofEdits: changes, by: author)
        let command = "the same kopslite upgrade cluster \(cluster.name) --yes"
        try await ObjectChanges(changes + records, subject: "upgrade", finishedBy: command).apply(in: repository.store)
    }

    private static func resolved(
        _ specs: [String: [UInt8]],
        _ name: String,
        in repository: ClusterRepository
    ) async throws -> ResolvedCluster {
        try await repository.withHosts(Rehearsal(beside: repository).resolved(specs, of: name))
    }

    private func edited(
        _ new: ClusterVersions,
        _ patches: [PatchRelease],
        _ channel: String
    ) throws -> [String: [UInt8]] {
        var objects = specs.mapValues(\.bytes)
        for patch in patches { try patch.declare(in: &objects) }
        let old = versions
        guard new != old || channel != cluster.cluster.spec.channel else { return objects }
        var written = try Cluster(document: JSONValue(parsing: objects[Self.clusterSpec] ?? []))
        written.metadata.annotations[Cluster.emulatedVersionAnnotation] = new.emulated?.description
        var document = written.document
        var spec = document["spec"] ?? [:]
        if channel != written.spec.channel { spec["channel"] = .string(channel) }
        if new.kubernetes != old.kubernetes { spec["kubernetesVersion"] = .string(new.kubernetes.description) }
        if new.runtime != (written.spec.containerRuntime?.runtime ?? new.kubernetes.standardRuntime) {
            spec["containerRuntime"] = .string(new.runtime.rawValue)
        }
        if new.etcd != old.etcd || (cluster.isEtcdImplied && new.etcd != new.kubernetes.impliedEtcd) {
            // A spec may leave out its etcd clusters altogether.
            let source = written.spec.etcdClusters.isEmpty ? cluster.cluster.document : document
            var etcdClusters = source["spec"]?["etcdClusters"]?.array ?? []
            for index in etcdClusters.indices { etcdClusters[index]["version"] = .string(new.etcd) }
            spec["etcdClusters"] = .array(etcdClusters)
        }
        document["spec"] = spec
        objects[Self.clusterSpec] = try document.encoded()
        return objects
    }
}
