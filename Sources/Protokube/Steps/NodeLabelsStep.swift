// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import Eviction
import NodeAPI
import NodeBuilders
import StateStore

/// Keeps the labels and taints that each instance group declares on its registered nodes.
///
/// kubelet sets them only when it registers, and may not set some labels on its own node, such as the role.
///
/// - Source: the admission plugin NodeRestriction, in Kubernetes' documentation.
struct NodeLabelsStep: Step {
    let nodeState: NodeState
    let api: any ControlPlaneAPI
    /// Whether this machine is the one that labels the nodes.
    let decides: @Sendable () -> Bool
    /// The groups of the machines that are not named after them.
    var membership: @Sendable () async throws -> [String: String] = { [:] }

    let name = "node-labels"
    let activity = "waiting for this machine's node to register"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(20)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        guard decides() else { return }
        let inputs = try await nodeState.inputs()
        let groups = try Self.marks(in: inputs.config)
        let nodes = try await asked("the nodes could not be listed") { try await api.nodes() }
        let membership = try await membership()
        var names: Set<String> = []
        for node in nodes {
            guard let name = node["metadata"]?["name"]?.string else { continue }
            names.insert(name)
            let group =
                name == inputs.boot.instance
                ? inputs.boot.instanceGroup : membership[name] ?? WellKnownName.group(ofMachine: name)
            guard let marks = group.flatMap({ groups[$0] }),
                let patch = try NodeMarking(marks: marks, generation: inputs.followed.number).patch(of: node)
            else { continue }
            try await asked("node \(name) could not be labelled") { try await api.change(node: name, by: patch) }
        }
        guard names.contains(inputs.boot.instance) else {
            throw Failure(
                .waiting,
                code: "node-not-registered",
                "node \(inputs.boot.instance) is not registered",
                hint: "journalctl -u kubelet"
            )
        }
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
