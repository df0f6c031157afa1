// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import FoundationEssentials
import KubeAPI
import NodeBuilders
import NodeTesting
import StateStore
import SystemPackage

@testable import Protokube
@testable import TurnTesting

/// A control-plane machine of a cluster whose state is in a memory store.
struct Fixture: Sendable {
    let node = FakeNode()
    let store = MemoryStore()
    let outage = SharedValue<Bool>()

    var nodeState: NodeState { NodeState(node: node) }
    var layout: ClusterLayout { ClusterLayout(clusterName: Bench.boot.clusterName) }
    var clusterState: ClusterState {
        ClusterState(
            boot: Bench.boot,
            open: { [store, outage] in
                if outage.value == true { throw StoreError.unavailable(url: "memory://", reason: "unplugged") }
                return store
            }
        )
    }
    var source: AddonSource { AddonSource(nodeState: nodeState, clusterState: clusterState) }

    /// The key that signs every generation.
    static let signingKey = SigningKey(notAfter: .distantFuture)

    static func config(addons: [String] = ["bootstrap", "kube-dns"]) -> NodeConfig {
        NodeConfig(
            clusterName: Bench.boot.clusterName,
            instanceGroup: Bench.boot.instanceGroup,
            role: .controlPlane,
            cloud: "local",
            kubernetesVersion: "1.20.2",
            containerRuntime: .docker,
            network: NetworkConfig(
                apiHost: "api.internal.demo.example.com",
                apiPort: 443,
                podCIDR: "100.96.0.0/11",
                serviceCIDR: "100.64.0.0/13",
                apiServiceAddress: "100.64.0.1",
                dnsAddress: "100.64.0.10",
                dnsDomain: "cluster.local"
            ),
            certificateAuthorities: [:],
            assets: [:],
            nodeLabels: ["team": "blue", "node-role.kubernetes.io/extra": "yes"],
            controlPlane: ControlPlaneConfig(
                etcdClusters: [EtcdClusterConfig(name: "main", version: "3.4.23", members: ["a"])],
                apiServerNames: [],
                addons: addons
            )
        )
    }

    func seal(_ config: NodeConfig = config(), generation: Int = 0) async throws {
        let inputs = NodeInputs(
            boot: Bench.boot,
            followed: FollowedGeneration(number: generation, manifest: "", trust: [Self.signingKey.trusted]),
            config: config,
            keysets: [:],
            apiAddresses: ["10.3.0.2"],
            facts: NodeFacts(cgroupVersion: 1, isContainer: true, conntrackWritable: false)
        )
        let bytes = try JSONEncoder().encode(inputs)
        await node.change { $0.put(String(decoding: bytes, as: UTF8.self), at: NodeInputs.path, mode: 0o600) }
    }

    @discardableResult
    func publish(
        addons: [String],
        custom: [String] = [],
        others: [String: [UInt8]] = [:],
        previous: PublishedHead? = nil,
        version: String = "1.20.2"
    ) async throws -> PublishedHead {
        var config = Self.config(addons: addons)
        config.kubernetesVersion = version
        let number = (previous?.head.generation ?? 0) + 1
        var objects = [
            "nodes/\(Bench.boot.instanceGroup).json": try [UInt8](JSONEncoder().encode(config))
        ]
        objects.merge(others) { $1 }
        for name in addons + custom {
            let object: JSONValue = [
                "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(name)],
                "data": ["generation": .string("\(number)")],
            ]
            let prefix = custom.contains(name) ? "addons/custom." : "addons/"
            objects["\(prefix)\(name).json"] = try JSONValue.array([object]).encoded()
        }
        return try await GenerationWriter(
            store: store,
            layout: layout,
            signers: [Self.signingKey],
            author: "test@host"
        ).publish(objects: objects, previous: previous, message: "test", now: Date(timeIntervalSince1970: 0))
    }
}

/// An API server in memory.
actor FakeAPI: ControlPlaneAPI, TrialCluster {
    private(set) var applied: [JSONValue] = []
    private(set) var stored: [String: JSONValue] = [:]
    private var registered: [String: JSONValue] = [:]
    private var refused: Set<String> = []
    private(set) var changes = 0

    func refuse(_ names: Set<String>) { refused = names }
    func register(_ name: String, _ labels: [String: JSONValue] = [:], taints: [JSONValue] = []) {
        registered[name] = [
            "metadata": ["name": .string(name), "labels": .object(labels)], "spec": ["taints": .array(taints)],
        ]
    }
    func labels(_ name: String) -> [String: String] {
        (registered[name]?["metadata"]?["labels"]?.object ?? [:]).compactMapValues(\.string)
    }
    /// Each in the form `key=value:Effect`, sorted.
    func taints(_ name: String) -> [String] {
        (registered[name]?["spec"]?["taints"]?.array ?? []).map { taint in
            let value = taint["value"]?.string.map { "=\($0)" } ?? ""
            return "\(taint["key"]?.string ?? "")\(value):\(taint["effect"]?.string ?? "")"
        }.sorted()
    }
    func forget() { applied = [] }
    var names: [String] { applied.compactMap { $0["metadata"]?["name"]?.string } }

    func ready() {}
    func find(_ object: ObjectReference) -> JSONValue? { stored[object.name] }
    func remove(_ object: ObjectReference) { stored[object.name] = nil }
    func objects(matching rule: PruneRule) -> [JSONValue] { [] }
    func amend(_ object: ObjectReference, by patch: JSONValue) throws -> JSONValue {
        throw AddonError.permanent("no object here has an installer")
    }
    func hasNodes() -> Bool { false }
    func items(at path: String, fields: FieldMask) -> [JSONValue] { [] }
    func text(at path: String) -> String { "" }

    func write(_ object: JSONValue, isDryRun: Bool) throws -> JSONValue {
        if refused.contains(object["metadata"]?["name"]?.string ?? "") { throw AddonError.permanent("refused") }
        // An object that exists is tried first.
        if object.objectName != AddonInventory.reference.name, isDryRun || stored[object.objectName] == nil {
            applied.append(object)
        }
        if !isDryRun { stored[object.objectName] = object }
        return object
    }
    func servers() -> Int { 1 }
    func systemPod(_ name: String) -> JSONValue? { .none }
    func nodes() -> [JSONValue] { registered.sorted { $0.key < $1.key }.map(\.value) }
    func change(node name: String, by patch: JSONValue) throws {
        if refused.contains(name) { throw AddonError.permanent("refused") }
        changes += 1
        registered[name] = registered[name].map { $0.merged(with: patch) }
    }
}

/// Ignores all progress.
struct SilentObserver: StepObserver {
    func progress(_ activity: String) {}
    func partBegan(_ name: String) {}
    func partEnded(_ name: String) {}
}
