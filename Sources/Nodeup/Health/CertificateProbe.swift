// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import PKI
import SystemPackage

/// Asks whether the machine's certificates can be parsed, fit their keys, and are valid now.
struct CertificateProbe {
    let context: ProbeContext
    private var node: any NodeReader { context.node }

    func symptoms() async throws -> [Symptom] {
        var symptoms: [Symptom] = []
        if let task = context.required.authority {
            let pem = try await node.text(at: NodePaths.authority) ?? ""
            if (try? CertificateInspector.inspect(pem: pem)) == nil {
                symptoms.append(damage(of: NodePaths.authority, task))
            }
        }
        for task in context.required.certificates {
            let parts = try await [node.text(at: task.certificate), node.text(at: task.key)]
            guard !CertificateInspector.isPair(pem: parts.compactMap(\.self).joined(separator: "\n")) else { continue }
            symptoms.append(damage(of: task.certificate, task))
        }
        symptoms += try await ValidityProbe(context: context).symptoms()
        let own = DamagedCertificateTask()
        guard let path = try await own.find(on: node)?.first else { return symptoms + (try await outdatedSpare()) }
        return symptoms + [damage(of: path, own, restartsKubelet: true)]
    }

    /// One that somebody has stopped stays so.
    static func restartKubelet(on node: any NodeWriter) async throws {
        guard try await node.unit(named: NodeRequirements.kubelet).active == "active" else { return }
        try await node.changeUnit(NodeRequirements.kubelet, .restart)
    }

    private func damage(of path: FilePath, _ task: any NodeTask, restartsKubelet: Bool = false) -> Symptom {
        let failure = Failure(
            .transient,
            code: "certificate-damaged",
            "\(path) is missing, cannot be parsed, or does not fit its key",
            hint: "run \(context.nodeupApply)"
        )
        return Symptom(lossOf: path.string, failure) { node in
            try await task.converge(on: node)
            if restartsKubelet { try await Self.restartKubelet(on: node) }
        }
    }

    private func outdatedSpare() async throws -> [Symptom] {
        let spare = NodePaths.spareCertificate
        guard context.inputs.config.role == .node, let path = NodePaths.nodeIdentity(of: .node).first,
            let pem = try await node.text(at: path), try await node.text(at: spare) != pem,
            CertificateInspector.isPair(pem: pem),
            // A copy of one that has ended would displace the certificate that the machine has just been given.
            try CertificateInspector.inspect(pem: pem).isValid(at: context.now())
        else { return [] }
        let failure = Failure(
            .transient,
            code: "certificate-not-copied",
            "\(spare) is not a copy of kubelet's certificate"
        )
        var symptom = Symptom(.maintenance, of: spare.string, failure)
        symptom.repair = { try await $0.write(Array(pem.utf8), to: spare, attributes: FileAttributes(mode: 0o600)) }
        return [symptom]
    }
}
