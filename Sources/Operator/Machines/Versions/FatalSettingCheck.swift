// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core

/// A program that has refused its settings on a control plane, when it was asked without the emulation.
package struct FinishRefusal: CustomStringConvertible {
    let machine: ResolvedMachine
    let component: String
    let words: String

    /// One for each program.
    package static func all(of cluster: ResolvedCluster, on board: StatusBoard) -> [FinishRefusal] {
        var found: [String: FinishRefusal] = [:]
        for machine in cluster.machines where machine.role == .controlPlane {
            for (component, words) in board.report(of: "nodeup", on: machine.name)?.finishRefusals ?? [:]
            where found[component] == nil {
                found[component] = FinishRefusal(machine: machine, component: component, words: words.onOneLine)
            }
        }
        return found.values.sorted { $0.component < $1.component }
    }

    package var description: String {
        "\(component) on \(machine.name) will not start once the upgrade is finished: \(words)"
    }
}

/// Refuses a change of the minor release with which a component is known not to start.
package struct FatalSettingCheck {
    let cluster: ResolvedCluster
    let old: ClusterVersions
    /// The words before an option that overrides the refusal.
    let retry: String

    package init(cluster: ResolvedCluster, old: ClusterVersions, retry: String) {
        self.cluster = cluster
        self.old = old
        self.retry = retry
    }

    /// What the cluster runs with today cannot be fatal, whatever a row says.
    package func refuseRemoved() throws {
        let present = RemovedSettings.findings(for: cluster, in: old.kubernetes, serving: old.served)
        let found = RemovedSettings.findings(
            for: cluster,
            in: cluster.kubernetesVersion,
            serving: cluster.servedVersion
        )
        .filter { present[$0.key] == nil }
        guard !found.isEmpty else { return }
        throw CommandFailure(
            reasons: found.map(RemovedSettings.line).sorted(),
            details: ["only if your build of Kubernetes accepts that, \(retry) --allow-removed-settings"]
        )
    }

    private var isFinish: Bool { old.emulated != nil && cluster.servedVersion.minor >= old.kubernetes.minor }

    /// A line for each control plane with programs that have not answered whether they start without the emulation.
    ///
    /// Silence is no answer: a new machine asks nobody, and older agents do not say whether a program has run.
    package func unaskedAboutFinish(in repository: ClusterRepository) async throws -> [String] {
        guard isFinish, let current = try await CurrentConfiguration(of: cluster.name, in: repository) else {
            return []
        }
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        return cluster.machines.filter { $0.role == .controlPlane }.compactMap { machine in
            let report = board.report(of: "nodeup", on: machine.name)
            let flags = current.nodes.values.first { $0.instanceGroup == machine.group }?.flags ?? [:]
            let names = flags.filter { $0.value["emulated-version"] != nil }.keys.sorted().filter { name in
                report?.finishRefusals?[name] == nil && report?.finishAcceptances?.contains(name) != true
            }
            guard !names.isEmpty else { return nil }
            let reason = names.compactMap { report?.unaskedPrograms?[$0]?.onOneLine }.first
            return "\(names.joined(separator: ", ")) on \(machine.name) \(names.count == 1 ? "was" : "were") not asked"
                + " about the settings without the emulation, and a finished upgrade has no way back"
                + (reason.map { ": \($0)" } ?? "")
        }
    }

    /// A refusal counts unless the same update changes a setting that it names.
    package func refuseFinish(in repository: ClusterRepository) async throws {
        guard isFinish, let current = try await CurrentConfiguration(of: cluster.name, in: repository) else { return }
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        let refusals = FinishRefusal.all(of: cluster, on: board).filter { refusal in
            guard let group = cluster.groups.first(where: { $0.metadata.name == refusal.machine.group }) else {
                return false
            }
            let asked = current.nodes.values.first { $0.instanceGroup == refusal.machine.group }?.flags[
                refusal.component
            ]
            let changed = Self.entries(of: asked).subtracting(
                Self.entries(of: cluster.flags(for: group)[refusal.component])
            )
            let words = Set(
                refusal.words.split { !$0.isLetter && !$0.isNumber && !"-./".contains($0) }.map {
                    $0.trimmingPrefix("--")
                }
            )
            return !changed.contains { words.contains($0.prefix { $0 != "=" }) }
        }
        guard !refusals.isEmpty else { return }
        throw CommandFailure(
            reasons: refusals.map(\.description),
            details: [
                "correct the spec, and publish that while the control plane still emulates \(old.served.minorText)",
                "only if the settings are right, \(retry) --skip-preflight",
            ]
        )
    }

    /// Each flag with its value, and each entry of a list.
    private static func entries(of flags: [String: String]?) -> Set<String> {
        Set(
            (flags ?? [:]).flatMap { name, value in ["\(name)=\(value)"] + value.split(separator: ",").map(String.init)
            }
        )
    }
}
