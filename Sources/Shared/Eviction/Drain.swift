// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials
import KubeAPI
package import NodeAPI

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
        /// For load balancers, volumes or the start of a replica; such a wait ends by itself.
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
    /// The seconds from the last pod's end until volumes are given up.
    package static let detachTimeout = 120
    /// The seconds for which the last ready replica of a workload stays while no other is ready.
    package static let replicaTimeout = 60
    /// The seconds before a ``deadline`` at which pods are evicted at the latest, unless their grace period is longer.
    package static let evictionTime = 90
    /// The seconds before a ``deadline`` at which the other waits end.
    package static let margin = 10

    package var eviction: PodEviction
    /// Whether load balancers and volumes are worth waiting for, which they are not once the machine has stopped.
    package var isMachineRunning = true
    package var policy = DrainPolicy()
    /// When the cloud takes the machine away, drained or not.
    package var deadline: Date?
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
        if leavingBalancers { change.exclude(node) }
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
    /// - Returns: The seconds that load balancers need to use the node again; `nil` if it has not left any.
    @discardableResult
    package func takeBack(_ name: String, removing others: [String] = []) async throws -> Int? {
        guard let node = try await node(name) else { return nil }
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
        return isOwn ? record?.registrationTime : nil
    }

    /// Whether a drain has put its own value of the ``exclusionLabel`` on a node.
    package static func hasExcluded(_ node: JSONValue) -> Bool { Balancers.isExcludedByDrain(node) }

    /// Whether somebody else has taken a node out of the load balancers.
    package static func isExcludedByOperator(_ node: JSONValue) -> Bool {
        Balancers.excludes(node) && !hasExcluded(node)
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
        record.began = now
        if !Self.isExcludedByOperator(node) {
            let isAlive = isMachineRunning && node.isReady
            let balancers = Balancers(eviction: eviction, policy: policy)
            let (situation, waits) = isAlive ? try await balancers.survey(for: names, at: now) : (.unused, .standard)
            record.ownWaits = waits == .standard ? nil : waits
            switch situation {
            case .onlyNewNodes where hasTime(evictionTime + BalancerWaits.standard.deregistration):
                try await apply(change, to: name)
                return nil
            case .noOtherNode, .ownAddresses: break
            case .onlyEndpoints: record.evictsFirst = true
            // An operator's own load balancer may follow the label.
            case .unused: change.exclude(node)
            case .used, .onlyNewNodes:
                change.exclude(node)
                record.leftBalancers = now
            }
        }
        change.annotations[DrainRecord.annotation] = try record.text
        try await apply(change, to: name)
        return record
    }

    private func advance(_ name: String, _ node: JSONValue, _ record: DrainRecord) async throws -> State {
        let isAlive = isMachineRunning && node.isReady
        if isAlive, hasTime(evictionTime), isWithin(record.waits.deregistration, of: record.leftBalancers) {
            return .waiting("\(name) is leaving the load balancers")
        }
        let patience = Self.replicaTimeout + (record.leftBalancers == nil ? 0 : record.waits.deregistration)
        let spares = isAlive && hasTime(evictionTime) && isWithin(patience, of: record.began)
        if let state = try await eviction.evict(from: name, sparingLastReplicas: spares) { return state }
        if isAlive, record.evictsFirst == true, record.leftBalancers == nil {
            var next = record
            next.leftBalancers = now
            var change = NodeChange(annotations: [DrainRecord.annotation: try next.text])
            change.exclude(node)
            try await apply(change, to: name)
            return .waiting("\(name) is leaving the load balancers")
        }
        let volumes = try await AttachedVolumes(eviction: eviction).names(on: name, node, record)
        let list = "\(volumes.count == 1 ? "volume" : "volumes") \(volumes.joined(separator: ", "))"
        if isAlive, !volumes.isEmpty, hasTime(Self.margin), isWithin(Self.detachTimeout, of: record.emptied ?? now) {
            if record.emptied == nil {
                var next = record
                next.emptied = now
                try await apply(NodeChange(annotations: [DrainRecord.annotation: try next.text]), to: name)
            }
            return .waiting("\(name) still has the \(list)")
        }
        if isAlive, hasTime(Self.margin), isWithin(record.waits.connections, of: record.leftBalancers) {
            return .waiting("the load balancers' connections through \(name) are ending")
        }
        let warning =
            "\(name) is drained, but still has the \(list), for which a pod elsewhere may wait six minutes;"
            + " see kubectl get volumeattachments, and the log of the CSI driver"
        return .done(warnings: volumes.isEmpty ? [] : [warning])
    }

    /// The time may be from a clock that is ahead, which must not make the wait endless.
    private func isWithin(_ seconds: Int, of time: Int?) -> Bool {
        time.map { $0 > now - seconds && $0 < now + seconds } ?? false
    }

    private var evictionTime: Int { max(Self.evictionTime, (eviction.gracePeriod ?? 0) + Self.margin) }

    /// Whether more than some seconds are left until the deadline.
    private func hasTime(_ seconds: Int) -> Bool {
        deadline.map { $0.timeIntervalSince1970 > Double(now + seconds) } ?? true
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
        let former = node.annotation(Balancers.formerValue)
        if former != nil { change.annotations[Balancers.formerValue] = JSONValue.null }
        if Balancers.isExcludedByDrain(node) {
            change.labels[Balancers.label] = former.map(JSONValue.string) ?? JSONValue.null
        }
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

    /// Takes a node out of the load balancers, and keeps an operator's value of the label that leaves it in them.
    mutating func exclude(_ node: JSONValue) {
        guard !Balancers.excludes(node) else { return }
        labels[Balancers.label] = Balancers.ourValue
        let former = Balancers.value(on: node)
        guard former != node.annotation(Balancers.formerValue) else { return }
        annotations[Balancers.formerValue] = former.map(JSONValue.string) ?? JSONValue.null
    }

    var patch: JSONValue? {
        let metadata = ["annotations": annotations, "labels": labels].filter { !$0.value.isEmpty }
        guard !metadata.isEmpty else { return .none }
        var patch: JSONValue = ["metadata": .object(metadata.mapValues(JSONValue.object))]
        if let isCordoned { patch["spec"] = ["unschedulable": .bool(isCordoned)] }
        return patch
    }
}
