// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Machines

extension ClusterValidation {
    /// Components that the ``VersionPolicy`` does not allow beside the newest API server.
    ///
    /// Older API servers are no measure, because every upgrade of several control-plane machines has some for a while.
    func versionProblems() -> [ValidationReport.Problem] {
        let running =
            (observation.nodes ?? []).compactMap { RunningComponent(node: $0) }
            + observation.pods.compactMap { RunningComponent(pod: $0) }
        guard let newest = running.filter({ $0.component == .apiServer }).map(\.minor).max() else { return [] }
        return running.compactMap { found in
            guard !VersionPolicy.apiServers(for: found.component, minor: found.minor).contains(newest) else {
                return nil
            }
            return .init(
                kind: "Version",
                name: found.machine,
                message:
                    "\(found.component.rawValue) 1.\(found.minor) is too \(found.minor < newest ? "old" : "new") for"
                    + " API server 1.\(newest); bring every machine to the published release with kopslite"
                    + " rolling-update cluster \(cluster.name) --yes"
            )
        }
    }

    /// An etcd release that is too old, and an upgrade that is not finished.
    func versionWarnings(isFailing: Bool) -> [ValidationReport.Problem] {
        let declared = ClusterVersions(cluster)
        var messages: [String] = []
        if !declared.policy.accepts(etcd: declared.etcd) {
            messages.append(
                "Kubernetes \(declared.kubernetes) needs etcd \(declared.policy.oldestEtcd) or later, not"
                    + " \(declared.etcd); set version: \(VersionPolicy.recommendedEtcd) in each of spec.etcdClusters"
            )
        }
        if let emulated = declared.emulated {
            let fatal =
                RemovedSettings.warnings(for: cluster, in: declared.kubernetes, serving: emulated)
                + FinishRefusal.all(of: cluster, on: observation.board).map(\.description)
            // Finishing ends the way back.
            let advice =
                isFailing || !fatal.isEmpty
                ? "do not finish the upgrade before what is wrong is mended; to take it back, run kopslite upgrade cluster \(cluster.name) --to \(emulated) --yes"
                : "finish the upgrade with kopslite upgrade cluster \(cluster.name) --to \(declared.kubernetes) --finish --yes"
            messages += ["Kubernetes \(declared.kubernetes) still emulates \(emulated.minorText); \(advice)"] + fatal
        }
        return messages.map { .init(kind: "Version", name: cluster.name, message: $0) }
    }
}

/// A Kubernetes component on a machine, and the minor release that it behaves as.
private struct RunningComponent {
    let component: Component
    let machine: String
    let minor: Int

    init?(node: JSONValue) {
        guard let version = KubernetesVersion(ofKubelet: node) else { return nil }
        component = .kubelet
        machine = node["metadata"]?["name"]?.string ?? ""
        minor = version.minor
    }

    init?(pod: JSONValue) {
        guard pod["metadata"]?["namespace"]?.string == "kube-system",
            let container = pod["spec"]?["containers"]?[0], let name = container["name"]?.string,
            let component = Component(rawValue: name), let image = container["image"]?.string,
            let version = KubernetesVersion(image: image)
        else { return nil }
        let flag = "--emulated-version="
        let argument = container["command"]?.array?.compactMap(\.string).first { $0.hasPrefix(flag) }
        let emulated = argument.flatMap { KubernetesVersion(reported: "\($0.dropFirst(flag.count)).0") }
        self.component = component
        machine = pod["spec"]?["nodeName"]?.string ?? ""
        minor = (emulated ?? version).minor
    }
}
