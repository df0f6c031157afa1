// SPDX-License-Identifier: Apache-2.0
import Core
import KnownPlatforms
import NodeAPI
import NodeBuilders
import NodeOS
import Platform

/// Pulls images with the cluster's mirrors and proxy, and with the same credentials as kubelet.
struct ImagePull: Sendable {
    let inputs: NodeInputs
    let node: any NodeReader
    var runner: any CommandRunner = ProxiedRunner()

    /// The images of the sandboxes and the static pods that no archive brings.
    static func needed(by config: NodeConfig) throws -> Set<String> {
        let release = try KubernetesRelease(config.kubernetesVersion)
        let pods: [Component] = config.role == .controlPlane ? [.apiServer, .controllerManager, .scheduler] : []
        let images = pods.map { config.image(of: $0.rawValue, in: release) } + [config.sandboxImage(in: release)]
        return Set(images).subtracting(config.assets.values.compactMap(\.image))
    }

    /// Whether kubelet would fare no better with `new` than a pull does while the machine has `old`.
    static func isConclusive(from old: NodeConfig, to new: NodeConfig) -> Bool {
        let hasOwnRegistries =
            new.containerd?.configOverride != nil
            || new.containerd?.configAdditions.keys.contains { $0.contains("registry") } == true
            || new.flags["kubelet"]?["image-credential-provider-config"] != nil
        return new.containerRuntime == .containerd && !hasOwnRegistries && old.containerd == new.containerd
            && old.files == new.files && old.tasks == new.tasks
    }

    /// Does nothing if the runtime has the image.
    func pull(_ image: String) async throws {
        let name = ImageName(image)
        guard inputs.config.containerRuntime == .containerd else {
            return try await run("docker", ["pull", image], for: image)
        }
        guard try await !node.images(in: ContainerRuntime.containerd.rawValue).contains(name.text) else { return }
        var login = inputs.registryLogin?.userAndPassword(for: image)
        if inputs.config.isInCloudRegistry(image) {
            let found = try await CredentialProvider(cloud: inputs.boot.services).credentials(for: name.registry)
            login = "\(found.user):\(found.password)"
        }
        let options = ["--hosts-dir=\(NodePaths.registryHosts)"] + (login.map { ["--user=\($0)"] } ?? [])
        try await ctr(["pull"] + options + [name.text], for: image)
    }

    func pin(_ image: String) async throws {
        try await ctr(["label", ImageName(image).text, "io.cri-containerd.pinned=pinned"], for: image)
    }

    private func ctr(_ arguments: [String], for image: String) async throws {
        try await run("ctr", ["--namespace=k8s.io", "images"] + arguments, for: image)
    }

    /// The usual failure of a command would quote its arguments, and with them the password.
    private func run(_ program: String, _ arguments: [String], for image: String) async throws {
        let command = Command(program, arguments, timeout: .seconds(3600), outputLimit: 256 << 20)
        let result = try await runner.result(of: command)
        guard result.code != 0 else { return }
        let reason = String(decoding: result.errors, as: UTF8.self).split(whereSeparator: \.isNewline).last ?? ""
        throw Failure(
            .transient,
            code: "image-not-pulled",
            "cannot pull \(image): \(reason)",
            hint: "check its name, and that this machine reaches its registry and may read it"
        )
    }
}
