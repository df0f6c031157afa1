// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeProtocols
import NodeTasks

/// Runs `kubeadm join` on a worker whose kubelet has never had a certificate.
struct KubeadmJoinTask: NodeTask {
    struct Step: PlannedStep {
        var change: Change { Change("node", to: .text("joined by kubeadm")) }
    }

    let id = TaskID("kubeadm:join")
    let after: [TaskID]

    /// `nil` until the machine has joined.
    func find(on node: any NodeReader) async throws -> Bool? { try await node.hasKubeletCertificate() ? true : nil }

    func plan(from found: Bool?) -> [Step] { found == nil ? [Step()] : [] }

    /// kubeadm gives up if the control plane is not ready, or a former node of this name still is; both pass.
    func apply(_ step: Step, on node: any NodeWriter) async throws {
        let unit = Kubeadm.unit(of: "join")
        do {
            try await node.changeUnit(unit, .start)
        } catch {
            throw Failure(
                .waiting,
                code: "kubeadm-join-failed",
                "kubeadm has not joined the cluster yet",
                hint:
                    "see `journalctl -u \(unit)` here, and `journalctl -u kubeadm-upload-config` on the control plane",
                cause: error
            )
        }
    }
}
