// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS

/// The image that every pod starts with.
///
/// Without it there is no API server that could tell why pods do not start.
struct SandboxImage: Sendable {
    let pods: StaticPods
    /// The image that containerd has to pull; `nil` if it pulls none.
    let name: @Sendable () async throws -> String?

    /// A pull of this small image is over long before that.
    private static let patience: Duration = .seconds(30)

    /// The failure to report if kubelet has been running for a while, and the image is still missing.
    func absence() async -> Failure? {
        do { return try await look() } catch {
            pods.log("cannot tell whether containerd has the sandbox image: \(error)")
            return nil
        }
    }

    private func look() async throws -> Failure? {
        let kubelet = try await pods.node.unit(named: StaticPods.kubelet)
        guard pods.uptime() - .microseconds(kubelet.activeSince) >= Self.patience, let name = try await name() else {
            return nil
        }
        let present = try await pods.node.images(in: ContainerRuntime.containerd.rawValue)
        if present.contains(where: { Self.isReference($0, to: name) }) { return nil }
        return Failure(
            .waiting,
            code: "sandbox-image-missing",
            "no pod can start, because containerd has not got \(name) from its registry",
            hint: "name a reachable registry in spec.containerd.registryMirrors, or add a login with"
                + " `kopslite create secret dockerconfig --name NAME -f FILE`; `journalctl -u containerd` has the registry's answer"
        )
    }

    /// containerd completes a short name, and leaves out the tag of one that has a digest.
    private static func isReference(_ reference: String, to name: String) -> Bool {
        if let digest = name.split(separator: "@").dropFirst().first { return reference.hasSuffix(digest) }
        return [name, name + ":latest"].contains { reference == $0 || reference.hasSuffix("/" + $0) }
    }
}
