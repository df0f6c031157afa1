// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import PKI
import StateStore
import SystemPackage
import Testing

@testable import Assets
@testable import Catalogue
@testable import ClusterState
@testable import NodeBuilders
@testable import NodeTasks
@testable import Update

/// The tasks of a machine, made from its cluster's specs without a store.
struct SampleNode {
    var inputs: NodeInputs

    /// `isNew` tells whether this release has created the cluster.
    init(_ role: InstanceRole, of cluster: ResolvedCluster, isNew: Bool = false) throws {
        var cluster = cluster
        cluster.addonNeeds = Catalogue.standard.addons(of: cluster) { _ in true }.map(\.needs)
        let requests = Dictionary(
            try AssetInventory(cluster: cluster, world: Bench()).requests(for: .amd64).map { ($0.name, $0) }
        ) { $1 }
        let assets = requests.values.map { request in
            var entry = request.entry(sha256: request.path.utf8.sha256, at: "https://example.com/\(request.path)")
            entry.roles =
                request.name.hasPrefix("containerd") || request.name.hasPrefix("runc") ? [] : InstanceRole.allCases
            return entry
        }
        var keys = PublishedKeys()
        keys.authorities = Dictionary(uniqueKeysWithValues: KeysetName.authorities.map { ($0, "certificate\n") })
        var renderer = GenerationRenderer(cluster: cluster, declared: [:], keys: keys, lock: AssetLock(assets: assets))
        renderer.hasNodeDefaults = isNew
        let group = try #require(cluster.groups.first { $0.spec.role.role == role })
        let pair = Keyset.Pair(id: "1", certificate: "certificate\n", publicKey: "public\n", privateKey: "private\n")
        inputs = NodeInputs(
            boot: BootConfig(
                store: "memory://",
                clusterName: cluster.name,
                instanceGroup: group.metadata.name,
                instance: "machine-1",
                address: "10.64.0.2"
            ),
            followed: FollowedGeneration(number: 1, manifest: "", trust: []),
            config: try renderer.config(of: group),
            keysets: KeysetName.controlPlane.reduce(into: [:]) {
                $0[$1] = Keyset(name: $1, primary: "1", pairs: [pair])
            },
            joinCertificate: "certificate\n",
            encryptionKey: "key",
            apiAddresses: ["10.64.0.2"],
            facts: NodeFacts(cgroupVersion: 2, isContainer: false, conntrackWritable: true)
        )
    }

    func tasks() throws -> [any NodeTask] { try NodeGraph.tasks(for: inputs) }

    /// The text of each file and the definition of each unit, by the ID of its task; empty for the other tasks.
    func texts() throws -> [String: String] {
        try NodeTaskGraph(tasks()).tasks.reduce(into: [:]) { texts, task in
            var text = (task as? ServiceTask)?.definition ?? ""
            if case .bytes(let bytes)? = (task as? FileTask)?.content { text = String(decoding: bytes, as: UTF8.self) }
            texts[task.id.name] = text
        }
    }

    /// Everything that a task has to wait for.
    func needs(of name: String) throws -> Set<String> {
        let graph = try NodeTaskGraph(tasks())
        var found: Set<String> = []
        var open = [TaskID(name)]
        while let next = open.popLast() {
            open += graph.dependencies(of: next).filter { found.insert($0.name).inserted }
        }
        return found
    }

    /// The file in JSON whose path ends so.
    func document(_ ending: String) throws -> JSONValue {
        try JSONValue(parsing: Array(#require(texts().first { $0.key.hasSuffix(ending) }, "\(ending)").value.utf8))
    }
}
