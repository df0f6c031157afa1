// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials
import KubeAPI

/// Takes nodes out of service and back, for rolling updates, deletions, reboots and the notices of clouds.
///
/// A node is cordoned and leaves the load balancers, its pods are evicted, and its volumes are detached. Each call takes
/// the next step and remembers nothing but the Node's ``DrainRecord``.
package struct Drain {
    package enum Owner {
        case update
        case event(cause: String)

        /// The annotation that tells its cordon from an operator's.
        var mark: (name: String, value: String) {
            switch self {
            case .update: (NodeAnnotation.updateCordon, "true")
            case .event(let cause): (NodeAnnotation.eventCordon, cause)
            }
        }

        var name: String { if case .event(let cause) = self { cause } else { "update" } }
    }

    package enum State: Equatable {
        /// For load balancers or volumes; such a wait ends by itself.
        case waiting(String)
        /// By a pod, for as long as the caller allows.
        case blocked(String)
        case done(warnings: [String])

        /// Why the drain is not done.
        package var reason: String? {
            switch self {
            case .waiting(let reason), .blocked(let reason): reason
            case .done: nil
            }
        }
    }

    /// The label that keeps load balancers from using a node.
    package static let exclusionLabel = Balancers.label
    /// The seconds that load balancers get to stop choosing a node, before its pods are evicted.
    package static let deregistrationTime = 15
    /// The seconds from leaving the load balancers until the machine may go; it forwards their connections until then.
    package static let connectionTime = 60
    /// The seconds that their health checks get to admit a node that is back, before the next one leaves.
    package static let registrationTime = 30
    /// The seconds from the last pod's end until volumes are given up.
    package static let detachTimeout = 120

    package var eviction: PodEviction
    /// Whether load balancers and volumes are worth waiting for, which they are not once the machine has stopped.
    package var isMachineRunning = true
    private let merge: (JSONValue, String) async throws -> Void
    private let owner: Owner
    private let now: Int

    package init(
        for owner: Owner,
        at now: Date,
        eviction: PodEviction,
        merge: @escaping (JSONValue, String) async throws -> Void
    ) {
        self.owner = owner
        self.now = Int(now.timeIntervalSince1970)
        self.eviction = eviction
        self.merge = merge
    }

    /// Only keeps new pods off a node, if it exists, and on request the load balancers too.
    package func cordon(_ name: String, leavingBalancers: Bool = false) async throws {
        guard let node = try await node(name) else { return }
        var change = cordoning(node)
        if leavingBalancers, !Balancers.excludes(node) { change.labels[Balancers.label] = Balancers.ourValue }
        try await apply(change, to: name)
    }

    /// Takes the next step for some nodes.
    package func advance(_ names: [String]) async throws -> State {
        // All of them first, so that no pod moves from one to another.
        var begun: [(name: String, node: JSONValue, record: DrainRecord?)] = []
        for name in names {
            guard let node = try await node(name) else { continue }
            begun.append((name, node, try await begin(name, node, among: names)))
        }
        var states: [State] = []
        for (name, node, record) in begun {
            if let record {
                states.append(try await advance(name, node, record))
            } else {
                states.append(.waiting("the load balancers are admitting the nodes that take over from \(name)"))
            }
        }
        let warnings = states.flatMap { if case .done(let warnings) = $0 { warnings } else { [String]() } }
        let blocked = states.first { if case .blocked = $0 { true } else { false } }
        return blocked ?? states.first { $0.reason != nil } ?? .done(warnings: warnings)
    }

    /// Removes what this owner has set on a node, and some further annotations.
    ///
    /// - Returns: Whether the node goes back into load balancers.
    @discardableResult
    package func takeBack(_ name: String, removing others: [String] = []) async throws -> Bool {
        guard let node = try await node(name) else { return false }
        let record = DrainRecord(of: node)
        let hasCordoned = node.annotation(owner.mark.name) == owner.mark.value
        let isOwn = hasCordoned || record?.owner == owner.name
        var change = isOwn ? Self.clearing(node) : NodeChange()
        for other in others where node.annotation(other) != nil { change.annotations[other] = JSONValue.null }
        if hasCordoned {
            change.annotations[owner.mark.name] = JSONValue.null
            change.isCordoned = false
        }
        try await apply(change, to: name)
        return isOwn && record?.concernsBalancers == true
    }

    /// The patch for a node that somebody has uncordoned during a drain, which would stay out of load balancers for good.
    package static func leftovers(on node: JSONValue) -> JSONValue? {
        guard !node.isCordoned, var patch = clearing(node).patch else { return nil }
        patch["metadata"]?["resourceVersion"] = node["metadata"]?["resourceVersion"]
        return patch
    }

    /// Returns `nil` if the node has to stay in the load balancers a little longer.
    private func begin(_ name: String, _ node: JSONValue, among names: [String]) async throws -> DrainRecord? {
        if node.isCordoned, let record = DrainRecord(of: node) { return record }
        var change = cordoning(node)
        var record = DrainRecord(owner: owner.name, hadVolumes: !AttachedVolumes.reported(by: node).isEmpty)
        if !Balancers.excludes(node) || Balancers.isExcludedByDrain(node) {
            let isAlive = isMachineRunning && node.isReady
            switch isAlive ? try await Balancers(eviction: eviction).situation(of: names, at: now) : .unused {
            case .onlyNewNodes:
                try await apply(change, to: name)
                return nil
            case .noOtherNode: break
            case .onlyEndpoints: record.evictsFirst = true
            // An operator's own load balancer may follow the label.
            case .unused: change.labels[Balancers.label] = Balancers.ourValue
            case .used:
                change.labels[Balancers.label] = Balancers.ourValue
                record.leftBalancers = now
            }
        }
        change.annotations[DrainRecord.annotation] = try record.text
        try await apply(change, to: name)
        return record
    }

    private func advance(_ name: String, _ node: JSONValue, _ record: DrainRecord) async throws -> State {
        let isAlive = isMachineRunning && node.isReady
        if isAlive, isWithin(Self.deregistrationTime, of: record.leftBalancers) {
            return .waiting("\(name) is leaving the load balancers")
        }
        if let reason = try await eviction.evict(from: name) { return .blocked(reason) }
        if isAlive, record.evictsFirst == true, record.leftBalancers == nil {
            var next = record
            next.leftBalancers = now
            var change = NodeChange(annotations: [DrainRecord.annotation: try next.text])
            change.labels[Balancers.label] = Balancers.ourValue
            try await apply(change, to: name)
            return .waiting("\(name) is leaving the load balancers")
        }
        let volumes = try await AttachedVolumes(eviction: eviction).names(on: name, node, record)
        let list = "\(volumes.count == 1 ? "volume" : "volumes") \(volumes.joined(separator: ", "))"
        if isAlive, !volumes.isEmpty, isWithin(Self.detachTimeout, of: record.emptied ?? now) {
            if record.emptied == nil {
                var next = record
                next.emptied = now
                try await apply(NodeChange(annotations: [DrainRecord.annotation: try next.text]), to: name)
            }
            return .waiting("\(name) still has the \(list)")
        }
        if isAlive, isWithin(Self.connectionTime, of: record.leftBalancers) {
            return .waiting("the load balancers' connections through \(name) are ending")
        }
        let warning =
            "\(name) is drained, but still has the \(list), for which a pod elsewhere may wait six minutes;"
            + " see kubectl get volumeattachments, and the log of the CSI driver"
        return .done(warnings: volumes.isEmpty ? [] : [warning])
    }

    /// The time may be from a clock that is ahead, which must not make the wait endless.
    private func isWithin(_ seconds: Int, of time: Int?) -> Bool {
        time.map { (now - seconds + 1..<now + seconds).contains($0) } ?? false
    }

    /// A node that is not cordoned has no drain under way, whatever its record says.
    private func cordoning(_ node: JSONValue) -> NodeChange {
        guard !node.isCordoned else { return NodeChange() }
        var change = NodeChange(annotations: [owner.mark.name: .string(owner.mark.value)], isCordoned: true)
        if node.annotation(DrainRecord.annotation) != nil {
            change.annotations[DrainRecord.annotation] = JSONValue.null
        }
        return change
    }

    private static func clearing(_ node: JSONValue) -> NodeChange {
        var change = NodeChange()
        if node.annotation(DrainRecord.annotation) != nil {
            change.annotations[DrainRecord.annotation] = JSONValue.null
        }
        if Balancers.isExcludedByDrain(node) { change.labels[Balancers.label] = JSONValue.null }
        return change
    }

    private func node(_ name: String) async throws -> JSONValue? {
        let node = try await eviction.get("/api/v1/nodes/\(name)")
        return node.object == nil ? .none : .some(node)
    }

    private func apply(_ change: NodeChange, to name: String) async throws {
        if let patch = change.patch { try await merge(patch, "/api/v1/nodes/\(name)") }
    }
}

/// What one request changes on a Node; `null` removes an annotation or a label.
private struct NodeChange {
    var annotations: [String: JSONValue] = [:]
    var labels: [String: JSONValue] = [:]
    var isCordoned: Bool?

    var patch: JSONValue? {
        let metadata = ["annotations": annotations, "labels": labels].filter { !$0.value.isEmpty }
        guard !metadata.isEmpty else { return .none }
        var patch: JSONValue = ["metadata": .object(metadata.mapValues(JSONValue.object))]
        if let isCordoned { patch["spec"] = ["unschedulable": .bool(isCordoned)] }
        return patch
    }
}
