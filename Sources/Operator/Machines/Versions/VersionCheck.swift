// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
package import ClusterAPI
package import ClusterState
import Core

/// Refuses to publish versions that break the ``VersionPolicy``.
///
/// Only a change of the minor release is judged, so that a cluster that already breaks a rule can still be updated.
package struct VersionCheck {
    let cluster: ResolvedCluster
    let repository: ClusterRepository
    let world: any World
    let commands: UpdateCommands
    let allowsDowngrade: Bool

    package init(
        cluster: ResolvedCluster,
        repository: ClusterRepository,
        world: any World,
        commands: UpdateCommands,
        allowsDowngrade: Bool = false
    ) {
        self.cluster = cluster
        self.repository = repository
        self.world = world
        self.commands = commands
        self.allowsDowngrade = allowsDowngrade
    }

    private var new: ClusterVersions { ClusterVersions(cluster) }

    /// Compares the specs with the current generation and with what machines run.
    ///
    /// - Returns: The change of the minor release for a plan, with its way back; empty if there is none.
    /// - Throws: ``CommandFailure`` that explains what to do instead.
    package func run() async throws -> [PlanEntry] {
        guard let current = try await CurrentConfiguration(of: cluster.name, in: repository),
            let old = ClusterVersions(current)
        else {
            try refuseOldEtcd(new.etcd)
            return []
        }
        var warnings: [String] = []
        if new.served.minor != old.served.minor {
            let undo = commands.undo(current: current.number)
            try refuseSkip(from: old.served, undo: undo)
            let hasRisen = new.served > old.served
            let running = try await RunningVersions(of: cluster, in: repository, world: world, withNodes: hasRisen)
            if !allowsDowngrade { try refuseDowngrade(from: old.served, running, undo: undo) }
            try refuseLaggards(running, hasRisen: hasRisen)
            warnings = running.warnings
        }
        if new.kubernetes.minor > old.kubernetes.minor {
            try refuseOldEtcd(cluster.isEtcdImplied ? old.etcd : new.etcd)
        }
        try refuseUnaskedEtcd(after: old.etcd)
        if new.served.minor == old.served.minor, new.kubernetes.minor == old.kubernetes.minor { return [] }
        let step = UpgradeStep(old: old, new: new)
        var entry = PlanEntry(.modify, "versions", notes: [step.summary] + step.advice(for: cluster.name))
        entry.warnings = warnings
        return [entry]
    }

    private func isTooOld(_ component: Component, _ version: KubernetesVersion) -> Bool {
        new.served.minor > VersionPolicy.apiServers(for: component, minor: version.minor).upperBound
    }

    /// There is no way back from a new etcd release, so one that merely follows from Kubernetes' is not enough.
    private func refuseUnaskedEtcd(after old: String) throws {
        guard cluster.isEtcdImplied, new.etcd != old, new.etcd != Cluster.standardEtcdVersion else { return }
        throw CommandFailure(
            "\(cluster.name) has etcd \(old), but a spec that names no etcd release stands for \(new.etcd)",
            remedy: "set version: \(old) in each of spec.etcdClusters to keep it, or \(new.etcd) to change it"
        )
    }

    private func refuseOldEtcd(_ etcd: String) throws {
        guard !new.policy.accepts(etcd: etcd) else { return }
        throw CommandFailure(
            "Kubernetes \(new.kubernetes) needs etcd \(new.policy.oldestEtcd) or later, but \(cluster.name) has"
                + " \(etcd)",
            remedy: "set version: \(VersionPolicy.recommendedEtcd) in each of spec.etcdClusters"
        )
    }

    private func refuseSkip(from old: KubernetesVersion, undo: String) throws {
        guard isTooOld(.apiServer, old) else { return }
        throw CommandFailure(
            reasons: [
                "\(cluster.name) cannot go from Kubernetes \(old) to \(new.served) at once, because the control plane"
                    + " cannot skip a minor release"
            ],
            details: [
                "go there step by step: kopslite upgrade cluster \(cluster.name) --to \(new.kubernetes) --yes",
                "or \(undo)",
            ]
        )
    }

    /// A release that was published, but that no control-plane machine has taken, has not written to etcd.
    private func refuseDowngrade(from published: KubernetesVersion, _ running: RunningVersions, undo: String) throws {
        let writers = running.apiServers.values.flatMap(\.self) + (running.isControlPlaneKnown ? [] : [published])
        guard let newest = writers.max(), newest.minor > new.served.minor else { return }
        throw CommandFailure(
            reasons: [
                "\(cluster.name) cannot go back from Kubernetes \(newest) to \(new.served), which may be unable to read"
                    + " what \(newest.minorText) has written to etcd"
            ],
            details: [
                undo,
                "only if \(newest.minorText) has never started, or you restore a backup from before it:"
                    + " \(commands.retry) --allow-downgrade",
            ]
        )
    }

    private func refuseLaggards(_ running: RunningVersions, hasRisen: Bool) throws {
        // Going back only brings the control plane closer to old kubelets.
        var laggards = hasRisen ? running.kubelets.filter { isTooOld(.kubelet, $0.value) } : [:]
        for (machine, versions) in running.apiServers {
            if let oldest = versions.min(), isTooOld(.apiServer, oldest) { laggards[machine] = oldest }
        }
        guard !laggards.isEmpty else { return }
        throw CommandFailure(
            reasons: laggards.sorted { $0.key < $1.key }.map { machine, version in
                "machine \(machine) still runs Kubernetes \(version), which is too old for \(new.served)"
            },
            details: ["first roll out what is published: kopslite rolling-update cluster \(cluster.name) --yes"]
        )
    }
}
