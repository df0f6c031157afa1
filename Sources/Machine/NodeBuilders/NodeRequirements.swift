// SPDX-License-Identifier: Apache-2.0
import NodeAPI
package import NodeTasks
package import SystemPackage

/// The parts of a machine's declaration without which it does not work as a node.
package struct NodeRequirements: Sendable {
    package static let kubelet = KubeletBuilder.service

    package let inputs: NodeInputs
    package let runtime: String
    /// The services and mounts that have to be active, beginning with the runtime and kubelet.
    package let units: [String]
    /// Empty if a drop-in of the operator's, or kubeadm, has a say in them.
    package let kubeletArguments: [String]
    /// Every declared file.
    package let files: Set<FilePath>
    package let images: [ImageTask]
    package let certificates: [CertificateTask]

    package let authority: (any NodeTask)?
    package let hosts: (any NodeTask)?
    package let plugins: (any NodeTask)?
    /// The kernel settings that have to be 1 for pods to be reached.
    package let switches: [String]
    /// The rule of the table `raw` that keeps pods from the metadata service; `nil` if there is none.
    package let metadataRule: String?

    package init(_ inputs: NodeInputs) throws {
        let context = try NodeContext(inputs)
        let config = inputs.config
        let tasks = try NodeGraph.tasks(for: inputs)
        self.inputs = inputs
        runtime = context.runtimeService

        let first = [runtime, Self.kubelet]
        let running = tasks.compactMap { $0 as? ServiceTask }.filter { $0.ensure == .present && $0.running }.map(\.name)
        // A machine works without the copies of its logs.
        let passedOver = first + ServedLog.allCases.map(\.unit)
        units =
            first + running.filter { !passedOver.contains($0) && ($0.hasSuffix(".service") || $0.hasSuffix(".mount")) }
        files = Set(tasks.compactMap { ($0 as? FileTask)?.path })
        let hasDropIn = files.contains { $0.string.contains("/\(Self.kubelet).d/") }
        kubeletArguments = hasDropIn || context.usesKubeadm ? [] : KubeletFlags(context).list.arguments

        images = tasks.compactMap { $0 as? ImageTask }.filter { $0.ensure == .present }
        certificates = tasks.compactMap { $0 as? CertificateTask }.filter { !config.hasTask($0.id) }
        authority = tasks.first { $0.id == .file(NodePaths.authority) }
        hosts = tasks.first { $0.id == .hosts }
        plugins = tasks.first { $0.id == .archive(NodePaths.cniBinaries) }

        let bridge = config.network.hasExternalCNI == true ? [] : ["net.bridge.bridge-nf-call-iptables"]
        switches = (["net.ipv4.ip_forward"] + bridge).filter { config.sysctls[$0] != "0" }
        metadataRule = config.facts.metadataAnswersPods ? MetadataGuardBuilder.rule : nil
    }
}
