// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
package import KubeAPI
import NodeAPI

/// A Node, as far as turns and waves depend on it.
package struct TrialNode: Sendable {
    /// Where a machine takes connections.
    package struct Endpoint: Sendable, Hashable {
        package let address: String
        package let port: Int

        package init(address: String, port: Int) {
            self.address = address
            self.port = port
        }
    }

    /// Names the change that a machine must not apply before its turn in a rolling update.
    package static let holdAnnotation = "kopslite.io/kubelet-settings-held"
    /// The generation with which that hold ends.
    package static let holdEndAnnotation = "kopslite.io/held-in-generation"
    package static let annotations = [
        Trial.annotation, holdAnnotation, holdEndAnnotation, NodeAnnotation.eventCordon, NodeAnnotation.updateCordon,
    ]
    package static let conditions: FieldMask = ["type": .all, "status": .all, "lastTransitionTime": .all]
    static let fields: FieldMask = [
        "metadata": [
            "labels": .all,
            "annotations": FieldMask(members: Dictionary(uniqueKeysWithValues: annotations.map { ($0, .all) })),
        ],
        "status": ["conditions": conditions, "nodeInfo": ["bootID": .all]],
    ]

    /// How long a machine may be down before nobody waits for it, in seconds.
    private static let downTimeout: TimeInterval = 300
    /// How long a trial may take, as long as a run of nodeup may.
    private static let trialTimeout: TimeInterval = 900

    /// The grants of a wave have to fit into the Lease, whatever the machines ask for; in bytes.
    private static let sizeLimits = (annotation: 1024, word: 64)

    package let name: String
    let version: String?
    let group: String
    package let isControlPlane: Bool
    package let isReady: Bool
    /// Whether it is not ready, has a fault, or is cordoned for a drain of ours.
    let isOutOfService: Bool
    /// Since when it is not ready; `nil` if it is, or does not say.
    let downSince: Date?
    /// Since when it is cordoned for a drain of ours, as its taint says.
    let cordonedSince: Date?
    /// Whether it is cordoned for an unattended reboot that has yet to happen.
    let awaitsReboot: Bool
    let hold: (change: String?, generation: Int?)
    package let kubelet: Endpoint?
    package let trial: Trial?

    package init(_ node: JSONValue) {
        name = node.objectName
        version = node["metadata"]?["resourceVersion"]?.string
        group = node["metadata"]?["labels"]?["kops.k8s.io/instancegroup"]?.string ?? ""
        isControlPlane = node.isControlPlane
        isReady = node.isReady
        let isCordoned = [NodeAnnotation.eventCordon, NodeAnnotation.updateCordon].contains {
            node.annotation($0) != nil
        }
        isOutOfService = !node.isWorking || isCordoned
        let taint = node["spec"]?["taints"]?.array?.first {
            isCordoned && $0["key"] == "node.kubernetes.io/unschedulable"
        }
        cordonedSince = taint?["timeAdded"]?.string.flatMap { try? Date($0, strategy: .iso8601) }
        let transition = isReady ? nil : node.readyCondition?["lastTransitionTime"]?.string
        downSince = transition.flatMap { try? Date($0, strategy: .iso8601) }
        awaitsReboot = RebootCordon(of: node).map { $0.boot == node.bootID } ?? false
        hold = (node.annotation(Self.holdAnnotation), node.annotation(Self.holdEndAnnotation).flatMap { Int($0) })
        let address = node["status"]?["addresses"]?.array?.first { $0["type"] == "InternalIP" }?["address"]?.string
        if let address, case .int(let port)? = node.member(at: "status.daemonEndpoints.kubeletEndpoint.Port") {
            kubelet = Endpoint(address: address, port: port)
        } else {
            kubelet = nil
        }
        // A machine writes this itself, so whatever it holds must not stop the others.
        let said: Trial? = node.annotation(Trial.annotation).flatMap {
            $0.utf8.count <= Self.sizeLimits.annotation ? try? AnnotationCoding.value(in: $0) : nil
        }
        trial = said.flatMap {
            max($0.change.utf8.count, $0.group?.utf8.count ?? 0) <= Self.sizeLimits.word ? $0 : nil
        }
    }

    /// A copied group keeps the other one's label, and a machine must not be able to claim any group that it likes.
    func sharesGroup(with other: TrialNode) -> Bool {
        guard let own = trial?.group, let others = other.trial?.group else { return group == other.group }
        return group == other.group && own == others
    }

    /// Whether the machine has gone down so recently that it may just be restarting.
    func isBrieflyDown(at now: Date) -> Bool {
        downSince.map { abs(now.timeIntervalSince($0)) < Self.downTimeout } ?? false
    }

    /// Whether it has begun a trial whose deadline has not passed.
    func isOnTrial(at now: Date) -> Bool {
        guard let trial, trial.hasBegun, isReady || isBrieflyDown(at: now) else { return false }
        return abs(now.timeIntervalSince(trial.since)) < Self.trialTimeout
    }

    /// Whether it waits, and has said so since it went down; an older request may be that of a dead machine.
    var isWaiting: Bool { trial.map { $0.phase == .waiting && $0.since >= downSince ?? .distantPast } ?? false }

    /// Whether it has gone down after it had begun with a change, or has never ended its trial.
    func isLost(with request: Trial, at now: Date) -> Bool {
        guard let trial, trial.counts(against: request) else { return false }
        guard let downSince else { return trial.hasBegun && !isOnTrial(at: now) }
        let isSoonAfter = (0..<Self.trialTimeout).contains(downSince.timeIntervalSince(trial.since))
        return trial.hasBegun || trial.phase == .passed && isSoonAfter
    }

    /// Whether a drain of ours has begun so recently that it may still be under way.
    func isDraining(at now: Date) -> Bool {
        cordonedSince.map { abs(now.timeIntervalSince($0)) < Self.trialTimeout } ?? false
    }

    func hasPassed(_ request: Trial) -> Bool { trial?.phase == .passed && trial?.concerns(request) == true }

    /// A running machine that keeps failed settings also stops those that have yet to take that generation.
    func hasFailed(_ request: Trial) -> Bool {
        guard let trial, trial.phase == .failed else { return false }
        let isAhead = trial.settingsGeneration ?? 0 > request.settingsGeneration ?? .max
        return trial.counts(against: request) || isAhead && isReady && request.isReturn != true
    }
}
