// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import Foundation
import KubeAPI
import Machines

/// Decides whether a cluster works, based on an observation.
///
/// - Source: kops `pkg/validation/validate_cluster.go`.
/// - Differs: includes the reports of machines' agents, which tell why a machine has not joined.
struct ClusterValidation {
    let cluster: ResolvedCluster
    /// Limited to machines that exist.
    let observation: ClusterObservation
    /// Whether machines must have applied the current generation already, because somebody waits for that.
    let isAwaited: Bool
    let nodes: [ObservedNode]
    let progress: FollowProgress?
    private let roll: MachineRoster

    init(cluster: ResolvedCluster, observation: ClusterObservation, isAwaited: Bool = false) {
        // Autoscaling groups replace machines while somebody waits.
        let cluster = observation.cloudFailure == nil ? cluster.naming(observation.machines) : cluster
        self.cluster = cluster
        self.isAwaited = isAwaited
        roll = MachineRoster(cluster: cluster, observation: observation)
        self.observation = observation.limited(to: roll.existing)
        nodes = self.observation.observedNodes
        let board = self.observation.board
        progress = observation.generation.map { FollowProgress(cluster: cluster, head: $0.number, board: board) }
    }

    func report() -> ValidationReport {
        let hasControlPlane = observation.machines.contains { $0.role == .controlPlane && $0.state == "running" }
        if cluster.isParked, !hasControlPlane, observation.cloudFailure == nil {
            let reasons = [("Cluster", cluster.parkingNote)] + observation.storeFaults.map { ("Store", $0) }
            let problems = reasons.map { kind, message in
                ValidationReport.Problem(kind: kind, name: cluster.name, message: message, needsOperator: true)
            }
            return ValidationReport(problems: problems + observation.unchecked)
        }
        let lost = observation.storeFaults.map { reason in
            ValidationReport.Problem(kind: "Store", name: cluster.name, message: reason)
        }
        var problems = observation.addonChanges.failed + observation.blockers.problems
        problems +=
            apiProblems() + groupProblems() + machineProblems() + nodeProblems() + strangeNodes() + agentProblems()
            + generationProblems() + podProblems() + etcdProblems() + backupProblems() + lost
        problems += healthProblems() + workloadProblems() + versionProblems() + runtimeProblems()
        problems += observation.paths.flatMap(\.problems) + observation.staleStatuses + observation.unchecked
        problems += observation.addons?.findings(ofRequired: true) ?? []
        let addresses = LostAddresses(in: self)
        problems = addresses.problems + addresses.excusing(problems)
        let copies = CopiedMachines(in: self)
        problems = copies.problems + copies.excusing(problems)
        // Whatever else is wrong says more.
        let unfinished = problems.isEmpty ? unfinishedMachines() + observation.addonChanges.unfinished : []
        var warnings =
            agentWarnings() + generationWarnings() + versionWarnings(isFailing: !(problems + unfinished).isEmpty)
            + runtimeWarnings() + takeoverWarnings()
        warnings += changeWarnings() + healthWarnings() + rebootWarnings() + repairWarnings() + observation.unserved
        warnings += observation.blockers.warnings + (hasSharedAddress ? [] : silentAddress())
        warnings += observation.addons?.findings(ofRequired: false) ?? []
        warnings += observation.paths.flatMap(\.warnings) + cordonWarnings()
        warnings += taintWarnings() + stuckChange() + parkingWarnings() + backupWarnings()
        warnings +=
            workloadWarnings() + RuntimeAge.warnings(ofNodes: observation.nodes ?? [], for: cluster.servedVersion)
        warnings += podWarnings() + suspectedChange(behind: problems)
        return ValidationReport(
            problems: problems + (isAwaited ? unfinished : []),
            warnings: copies.excusing(warnings) + (isAwaited ? [] : unfinished),
            nodes: nodes.map(\.row).sorted { $0.name < $1.name },
            backups: observation.backups.map { .init(etcdCluster: $0.etcdCluster, text: $0.text) },
            leftovers: leftovers()
        )
    }

    private func parkingWarnings() -> [ValidationReport.Problem] {
        cluster.parkedGroups.filter { machines(of: $0).isEmpty }.map { group in
            let message = "is parked, so etcd tolerates fewer failures; to wake it, set its minSize and maxSize to 1"
            return ValidationReport.Problem(kind: "InstanceGroup", name: group, message: message)
        }
    }

    /// A rolling update and a reboot have warnings of their own.
    private func cordonWarnings() -> [ValidationReport.Problem] {
        (observation.nodes ?? []).filter { $0.isCordoned && !$0.isCordonedByUs }.map(\.objectName).sorted().map {
            node in
            let message = "is cordoned, so it gets no new pods; to end that, run kubectl uncordon \(node)"
            return ValidationReport.Problem(kind: "Node", name: node, message: message)
        }
    }

    /// What deleted machines have left behind, with the command that removes it.
    private func leftovers() -> [ValidationReport.Problem] {
        roll.gone.map { machine in
            .init(
                kind: "Machine",
                name: machine.name,
                message: "no longer exists, but has left \(machine.left) behind; clean up with kopslite delete instance"
                    + " \(machine.name) --name \(cluster.name)"
            )
        }
    }

    private func apiProblems() -> [ValidationReport.Problem] {
        var problems: [ValidationReport.Problem] = []
        if let reason = observation.cloudFailure {
            problems.append(.init(kind: "Cloud", name: cluster.cluster.spec.cloudProvider, message: reason))
        }

        if let reason = observation.apiFailure {
            let fault = observation.lacksKeyring ? "cannot be asked" : "does not answer"
            var message = "the API server \(fault): \(reason)"
            // The machine itself reports a lost address only after a minute.
            if !observation.lacksKeyring, let only = cluster.hosts.first(where: cluster.isOnlyControlPlane) {
                message += "; if \(only.name) has a new address, \(cluster.advice(forNewAddressOf: only))"
                message += "; otherwise see journalctl -u protokube on it"
            }
            problems.append(.init(kind: "API", name: cluster.network.apiHost, message: message))
        }
        return problems + (hasSharedAddress ? silentAddress() : [])
    }

    /// Whether kubeconfigs name an address that moves between machines, rather than one machine.
    private var hasSharedAddress: Bool { observation.silentAddress?.address == cluster.network.apiAddress }

    private func silentAddress() -> [ValidationReport.Problem] {
        guard let (address, reason) = observation.silentAddress else { return [] }
        let remedy =
            hasSharedAddress
            ? "a control plane takes it within 30 s; if none does, see journalctl -u protokube on them, and check that"
                + " this host reaches their network"
            : "check that machine and its firewall"
        let message = "the kubeconfig's address does not answer, although another API server does: \(reason); \(remedy)"
        return [.init(kind: "API", name: address, message: message)]
    }

    /// Groups with fewer machines than their minimum size.
    private func groupProblems() -> [ValidationReport.Problem] {
        guard observation.cloudFailure == nil else { return [] }
        return cluster.groups.compactMap { group in
            let name = group.metadata.name
            let count = machines(of: name).count
            guard let least = group.spec.minSize, count < least else { return nil }
            let remedy =
                cluster.launcher.remedy(
                    forShortGroup: name,
                    of: cluster.name,
                    hasMachines: !observation.machines.isEmpty
                )
                .map { "; \($0)" } ?? ""
            // An update refuses a damaged store, and the group itself may be an old copy.
            let shortage = observation.shortages.first { $0.group == name }
            let advice = shortage.map { "; \($0.text)" } ?? (observation.storeFaults.isEmpty ? remedy : "")
            return .init(
                kind: "InstanceGroup",
                name: name,
                message: "InstanceGroup \"\(name)\" did not have enough nodes \(count) vs \(least)" + advice
            )
        }
    }

    /// The names of a group's machines: those in the cloud, or if it has none, those that report.
    ///
    /// No cloud knows of machines that were set up by hand. Their reports may outlive them, so they need a node as
    /// well.
    func machines(of group: String) -> Set<String> {
        let launched = observation.machines.filter { $0.instanceGroup == group }.map(\.name)
        guard launched.isEmpty else { return Set(launched) }
        let reported = Set(observation.board.reports.filter { $0.instanceGroup == group }.map(\.instance))
        return observation.nodes == nil ? reported : reported.intersection(nodes.map(\.row.name))
    }

    /// Machines that are not running, or have no node.
    private func machineProblems() -> [ValidationReport.Problem] {
        let joined = observation.nodes.map { _ in Set(nodes.map(\.row.name)) }
        return observation.machines.compactMap { machine in
            let name = machine.name
            let message: String
            let boot =
                "if this lasts for minutes, nodeup may not have started, so \(cluster.advice.readingBoot(of: name))"
            if machine.state != "running" {
                message = "is \(machine.state); \(cluster.advice.starting(name))"
            } else if joined?.contains(name) == false {
                let silence =
                    cluster.isLaunchedByKops(name)
                    ? "kops has launched it, so it has no nodeup"
                    : observation.hasAllReports ? "it has not reported yet; \(boot)" : boot
                let says = observation.board.summary(of: name) ?? silence
                // After a restore from an older backup, only a new start of kubelet registers the node again.
                let hasConverged = observation.board.report(of: "nodeup", on: name)?.phase == .converged
                let restart =
                    hasConverged
                    ? "; if this lasts for minutes, run \(running("systemctl restart kubelet.service", on: name))" : ""
                message = "has not yet joined cluster; \(says)\(restart)"
            } else if joined == nil, machine.role == .controlPlane, !cluster.isLaunchedByKops(name),
                observation.hasAllReports, observation.board.summary(of: name) == nil
            {
                message = "has not reported yet; \(boot)"
            } else {
                return nil
            }
            return .init(kind: "Machine", name: name, message: "machine \"\(name)\" \(message)", unreadyNode: name)
        }
    }

    /// Nodes that are not ready, unless their machine is known to be stopped or reports the cause.
    private func nodeProblems() -> [ValidationReport.Problem] {
        let stopped = Set(observation.machines.filter { $0.state != "running" }.map(\.name))
        let explained = stopped.union(runningReports.filter { !$0.faults.isEmpty }.map(\.instance))
        return nodes.filter { !$0.row.isReady && !explained.contains($0.row.name) }.map { node in
            let advice = PodNetworkAdvice(of: cluster).podNetworkAdvice(for: node.reason)
            let reason = (advice ?? node.reason).map { ": \($0)" } ?? ""
            let remedy = advice == nil ? readdressing(of: node.row.name) + inspection(of: node.row.name) : ""
            return .init(
                kind: "Node",
                name: node.row.name,
                message: "\(node.row.role) \"\(node.row.name)\" is not ready" + reason + remedy,
                unreadyNode: node.row.name
            )
        }
    }

    /// How an operator runs a command on a machine.
    func running(_ command: String, on machine: String) -> String { cluster.advice.running(command, on: machine) }

    /// An enrolled worker that a new address has cut off from the store cannot report that.
    private func readdressing(of machine: String) -> String {
        guard let host = cluster.hosts.first(where: { $0.name == machine && $0.role != .controlPlane }),
            observation.nodes?.first(where: { $0.objectName == machine })?.readyCondition?["status"] == "Unknown"
        else { return "" }
        return "; if it or the control plane has a new address, \(cluster.advice(forNewAddressOf: host))"
    }

    /// What to do about a Node that is not ready; a machine that finds the cause reports it within two minutes.
    private func inspection(of machine: String) -> String {
        let log = "; for kubelet's log, run journalctl -u kubelet on it"
        // Several silent Nodes point to the network, and a control plane holds data.
        guard nodes.count(where: { !$0.row.isReady }) == 1, let found = observation.machinesByName[machine],
            !cluster.machines.contains(where: { $0.name == machine && $0.role == .controlPlane }),
            let since = observation.nodes?.first(where: { $0.objectName == machine })?.readinessChanged,
            observation.taken.timeIntervalSince(since) > 120
        else { return log }
        return
            "\(log); unless that shows something to mend, \(cluster.advice.replacing(machine, of: found.instanceGroup))"
    }

    /// The Nodes whose machines the cluster does not have, where that is a fault.
    private func strangeNodes() -> [ValidationReport.Problem] {
        guard observation.cloudFailure == nil else { return [] }
        return nodes.map(\.row.name).filter { observation.machinesByName[$0] == nil }.compactMap { name in
            cluster.launcher.problem(ofNodeWithoutMachine: name, of: cluster.name)
                .map { .init(kind: "Node", name: name, message: $0) }
        }
    }

    private func podProblems() -> [ValidationReport.Problem] {
        let unready = Set(nodes.filter { !$0.row.isReady }.map(\.row.name))
        return observation.pods.compactMap { pod in
            var problem = PodHealth.problem(of: pod)
            if let node = pod.podNode, unready.contains(node) { problem?.unreadyNode = node }
            return problem
        }
    }

    /// One line for the applications' pods that do not start; those that only take their time are left out.
    private func podWarnings() -> [ValidationReport.Problem] {
        let pods = observation.pods.filter { PodHealth.problem(of: $0) == nil }.compactMap(WaitingPod.init)
        let stuck = pods.filter(\.isStuck).sorted { $0.name < $1.name }
        guard let first = stuck.first else { return [] }
        let message = "does not start: \(first.reason); see \(first.inspection)"
        return [.init(kind: "Pod", name: TrafficCheck.listing(stuck.map(\.name)), message: message)]
    }

    /// Declared etcd members that have not joined, or are not running although their machines are.
    private func etcdProblems() -> [ValidationReport.Problem] {
        observation.etcdClusters.flatMap { etcd -> [ValidationReport.Problem] in
            let declared = cluster.etcdClusters.first { $0.name == etcd.etcdCluster }?.members ?? []
            return declared.compactMap { name in
                let message: String?
                switch etcd.members.first(where: { $0.name == name }) {
                case let member? where member.hasVote:
                    let isKnown = member.trouble == .isStopped || member.trouble == .isGone
                    message = isKnown ? nil : etcd.complaint(of: member, back: "")
                default: message = "member \(name) has not joined yet"
                }
                return message.map {
                    .init(kind: "Etcd", name: etcd.etcdCluster, message: "etcd \(etcd.etcdCluster): \($0)")
                }
            }
        }
    }

    private func backupWarnings() -> [ValidationReport.Problem] {
        observation.backups.compactMap { backups in
            backups.health.warning.map { warning in
                let message =
                    "etcd \(backups.etcdCluster): \(warning); check the clocks of the control planes and of this computer."
                    + " Backups are chosen by their data, so it hides no later one"
                return ValidationReport.Problem(kind: "Backup", name: backups.etcdCluster, message: message)
            }
        }
    }

    /// etcd clusters without a usable recent backup.
    private func backupProblems() -> [ValidationReport.Problem] {
        observation.backups.compactMap { backups in
            backups.health.fault.map { fault in
                .init(
                    kind: "Backup",
                    name: backups.etcdCluster,
                    message: "etcd \(backups.etcdCluster): \(fault); list the backups with"
                        + " \(OperatorCommands(cluster.name, backups.etcdCluster).backups)"
                )
            }
        }
    }
}
