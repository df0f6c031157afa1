// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import Core
package import Eviction
package import FoundationEssentials
import KubeAPI
package import NodeAPI
import Turns

/// What the CLI does to Nodes, with its side of the ``Drain``.
package struct NodeDrain {
    static let annotation = NodeAnnotation.updateCordon
    /// The annotation with which anybody can have a node replaced, as in kops.
    package static let needsUpdate = "kops.k8s.io/needs-update"
    /// How long pods may take to leave, unless the operator says.
    package static let timeout = Duration.seconds(900)
    /// What to do about a pod that has not left in time.
    package static let remedy =
        "no machine was deleted; let the pod leave, for example by relaxing its PodDisruptionBudget"

    package let api: any KubernetesAPI
    var now: () -> Date
    var policy: DrainPolicy

    package init(api: any KubernetesAPI, now: @escaping () -> Date = { Date() }, policy: DrainPolicy = DrainPolicy()) {
        self.api = api
        self.now = now
        self.policy = policy
    }

    package static func isCordonedForUpdate(_ node: JSONValue) -> Bool {
        node["metadata"]?["annotations"]?.object?.keys.contains(annotation) == true
    }

    /// A Node; `nil` if there is none.
    package func node(_ name: String) async throws -> JSONValue? {
        let node = try await api.get(Self.path(name))
        return node.object == nil ? .none : .some(node)
    }

    /// All Nodes, by name.
    package func nodes() async throws -> [String: JSONValue] {
        let nodes = try await api.items(at: "/api/v1/nodes")
        return nodes.reduce(into: [:]) { $0[$1["metadata"]?["name"]?.string ?? ""] = $1 }
    }

    package func pods(on name: String) async throws -> [JSONValue] { try await eviction.pods(on: name) }

    /// Keeps new pods away from a node, if it exists.
    func cordon(_ name: String) async throws { try await drain.cordon(name) }

    /// Takes a drain back, and removes what was said about the former machine if there is a new one.
    ///
    /// - Returns: The seconds that load balancers need to use the node again; `nil` if it has not left any.
    @discardableResult
    package func uncordon(_ name: String, isReplaced: Bool = false) async throws -> Int? {
        let others =
            [NodeAnnotation.reboot, TrialNode.holdAnnotation, TrialNode.holdEndAnnotation]
            + (isReplaced ? [Self.needsUpdate, Trial.annotation, Trial.formerAnnotation] : [])
        return try await drain.takeBack(name, removing: others)
    }

    /// Takes only the drain back, so that the node still leaves a change to the rolling update.
    package func takeBack(_ name: String) async throws { try await drain.takeBack(name) }

    /// Names the kubelet settings that a node has to leave to the rolling update of a generation; `nil` for none.
    package func hold(_ name: String, node: JSONValue?, settings: String?, of generation: Int) async throws {
        let hold = [
            TrialNode.holdAnnotation: settings, TrialNode.holdEndAnnotation: settings.map { _ in "\(generation)" },
        ]
        guard let node, hold.contains(where: { node.annotation($0.key) != $0.value }) else { return }
        var marks = hold.mapValues { $0.map(JSONValue.string) ?? .null }
        marks[TurnCall.annotation] = settings == nil ? .some("released") : .some(.null)
        try await api.merge(["metadata": ["annotations": .object(marks)]], into: Self.path(name))
    }

    /// Gives a drained node all the labels and taints of its group, if it exists.
    package func mark(_ name: String, by marking: NodeMarking) async throws {
        guard let node = try await node(name), let patch = try marking.patch(of: node) else { return }
        try await api.merge(patch, into: Self.path(name))
    }

    /// Tells a drained machine to end a boot.
    package func reboot(_ name: String, ending boot: String) async throws {
        try await api.merge(NodeAnnotation.ordering(rebootOf: boot), into: Self.path(name))
    }

    package func delete(_ name: String) async throws { try await api.delete(Self.path(name)) }

    /// Takes the next step of the drain of some nodes.
    ///
    /// A node that is to be deleted and is not ready serves nobody, so no budget keeps its pods.
    package func empty(_ names: [String], deleting doomed: Set<String>) async throws -> Drain.State {
        let state = try await drain.advance(names)
        guard case .blocked = state else { return state }
        var working = names
        for name in names where doomed.contains(name) {
            if try await node(name)?.isReady == false { working.removeAll { $0 == name } }
        }
        guard working == names else { return try await empty(working, deleting: []) }
        for pod in try await eviction.strandedDNS(on: names, among: { try await Array(nodes().values) }) {
            try await api.delete(pod)
        }
        return state
    }

    private var drain: Drain {
        var drain = Drain(for: .update, at: now(), eviction: eviction) { [api] in try await api.merge($0, into: $1) }
        drain.policy = policy
        return drain
    }

    private var eviction: PodEviction {
        PodEviction(get: { [api] in try await api.get($0) }, create: { [api] in try await api.create($0, in: $1) })
    }

    private static func path(_ node: String) -> String { "/api/v1/nodes/\(node)" }
}

extension World {
    /// The time for drains, which does not jump when this computer's clock is set.
    package func drainClock() -> () -> Date {
        let start = now
        let elapsed = stopwatch()
        return { start.addingTimeInterval(elapsed() / .seconds(1)) }
    }
}

extension NodeDrain {
    /// What to tell an operator if a drain could not be taken back.
    package static func stillCordoned(_ machine: String, after error: any Error) -> String {
        let reason = CommandFailure.reason(of: error)
        return
            "warning: \(machine) is still cordoned, and out of load balancers: \(reason); run kubectl uncordon \(machine)"
    }
}
