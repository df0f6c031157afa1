// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI
package import NodeProtocols

/// Checks a machine's image, before the first run changes anything.
package struct ImageCheck {
    private let node: any FileSystemReader

    package init(node: any FileSystemReader) { self.node = node }

    /// Requires an image that is as it was baked, and signed by one of the group's keys if it names any.
    ///
    /// With `isHurried`, it leaves what need not precede kubelet to ``verifyRest(for:)``.
    ///
    /// - Returns: A line for the log about a baked image.
    /// - Throws: ``Failure`` `image-not-approved`, `image-altered`.
    package func admit(to config: NodeConfig, isHurried: Bool = false) async throws -> String? {
        let receipt = try await ImageReceipt.read(on: node)
        if let keys = config.imageKeys, !keys.contains(where: { $0 == receipt?.fingerprint }) {
            throw Failure(
                .permanent,
                code: "image-not-approved",
                "instance group \(config.instanceGroup) requires an approved image, and this machine's "
                    + (receipt.map { "is signed by the key \($0.fingerprint)" } ?? "was not baked"),
                hint: "use an image signed by a key in the group's annotation \(WellKnownName.imageKeysAnnotation), "
                    + "or change the annotation; if `nodeup reset` has discarded the receipt, install the image again, "
                    + "or run `nodeup bake` with such a key"
            )
        }
        guard let receipt else { return nil }
        let later = isHurried ? Self.postponed(in: receipt, for: config) : []
        try await receipt.verifyFiles(below: receipt.paths.filter { !later.contains($0) }, on: node)
        let lacking = config.assets.filter { receipt.assets[$0] != $1.sha256 }.keys.sorted()
        return "verified the image, baked for Kubernetes \(receipt.kubernetesVersion) with "
            + receipt.containerRuntime.rawValue
            + (lacking.isEmpty ? "" : "; it lacks \(lacking.joined(separator: ", "))")
    }

    /// Verifies the programs that a hurried admission has left out.
    package func verifyRest(for config: NodeConfig) async throws {
        guard let receipt = try await ImageReceipt.read(on: node) else { return }
        try await receipt.verifyFiles(below: Self.postponed(in: receipt, for: config), on: node)
    }

    /// The control plane's programs, which a worker never runs, and containerd, which systemd has started before nodeup.
    ///
    /// Nothing waits if the group demands an approved image, or has tasks or files that might run or replace them.
    private static func postponed(in receipt: ImageReceipt, for config: NodeConfig) -> [String] {
        let isCustomised = config.tasks?.isEmpty == false || config.files?.isEmpty == false
        guard config.role == .node, config.imageKeys == nil, !isCustomised else { return [] }
        var later = ["etcd", "kubectl", "protokube"].filter { config.assets[$0] == nil }
        // Unless another release is about to replace it.
        if receipt.assets["containerd"] == config.assets["containerd"]?.sha256 { later.append("containerd-release") }
        return receipt.paths.filter { path in later.contains { path.hasSuffix("/\($0)") } }
    }
}
