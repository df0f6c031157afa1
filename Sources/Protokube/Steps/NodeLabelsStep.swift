// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import Eviction
import KubeAPI
import NodeAPI
import NodeBuilders
import StateStore

/// Keeps the labels and taints that each instance group declares on its registered nodes.
///
/// kubelet sets them only when it registers, and may not set some labels on its own node, such as the role.
/// A running enrolled machine gets a taint that evicts pods only from a rolling update, which drains it first.
///
/// - Source: the admission plugin NodeRestriction, in Kubernetes' documentation.
struct NodeLabelsStep: Step {
    let nodeState: NodeState
    let api: any ControlPlaneAPI
    /// Whether this machine is the one that labels the nodes.
    let decides: @Sendable () -> Bool
    /// The recorded group of each machine, where the spec does not name the machines; any other node is left alone.
    let membership: @Sendable () async throws -> [String: String]

    let name = "node-labels"
    let activity = "waiting for this machine's node to register"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(20)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        guard decides() else { return }
        let inputs = try await nodeState.inputs()
        let nodes = try await asked("the nodes could not be listed") { try await api.nodes() }
        // This machine knows its own group, also while the store cannot be read.
        let own = nodes.first { $0.objectName == inputs.boot.instance }
        if let own { try await mark(own, asOf: inputs.boot.instanceGroup, inputs) }
        let others = nodes.filter { $0.objectName != inputs.boot.instance }
        let isNamed = inputs.config.facts.launching.namesMachines
        let recorded = isNamed || others.isEmpty ? [:] : try await membership()
        for node in others {
            let group = isNamed ? WellKnownName.group(ofMachine: node.objectName) : recorded[node.objectName]
            if let group { try await mark(node, asOf: group, inputs) }
        }
        guard own != nil else {
            throw Failure(
                .waiting,
                code: "node-not-registered",
                "node \(inputs.boot.instance) is not registered",
                hint: "journalctl -u kubelet"
            )
        }
    }

    private func mark(_ node: JSONValue, asOf group: String, _ inputs: NodeInputs) async throws {
        guard let marks = try Self.marks(in: inputs.config)[group] else { return }
        var marking = NodeMarking(marks: marks, generation: inputs.followed.number)
        if inputs.config.facts.launching.roster == .enrollment { marking = marking.sparingPods(on: node) }
        guard !marking.isSuperseded(on: node), let patch = try marking.patch(of: node) else { return }
        let name = node.objectName
        try await asked("node \(name) could not be labelled") { try await api.change(node: name, by: patch) }
    }

    private func asked<Value>(_ failed: String, _ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let error as AddonError {
            throw Failure(
                error.isTransient ? .transient : .permanent,
                code: "node-labels-refused",
                failed,
                cause: error
            )
        }
    }

    /// The labels and taints of each group; only those of this machine's group if the generation does not list the
    /// others.
    static func marks(in config: NodeConfig) throws -> [String: NodeAttributes] {
        if let marks = config.controlPlane?.nodeMarks { return marks }
        let release = try KubernetesRelease(config.kubernetesVersion)
        return [
            config.instanceGroup: release.marks(of: config.role, labels: config.nodeLabels, taints: config.taints)
        ]
    }
}
