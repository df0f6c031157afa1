// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KnownPlatforms
import NodeAPI
import NodeBuilders
import NodeOS
import Platform

/// Pulls images as kubelet would, with the same credentials.
struct ImagePull: Sendable {
    let inputs: NodeInputs
    let node: any NodeReader
    var runner: any CommandRunner = ProxiedRunner()
    var http: any HTTPClient = CurlClient()

    private static let hint = "check its name, and that this machine reaches its registry and may read it"

    /// The images of the sandboxes, the static pods and kube-proxy that no archive brings.
    static func needed(by config: NodeConfig) throws -> Set<String> {
        let release = try KubernetesRelease(config.kubernetesVersion)
        let pods: [Component] = config.role == .controlPlane ? [.apiServer, .controllerManager, .scheduler] : []
        var images = pods.map { config.image(of: $0.rawValue, in: release) } + [config.sandboxImage(in: release)]
        if let proxy = config.images?[Component.proxy.rawValue] { images.append(proxy) }
        return Set(images).subtracting(config.assets.values.compactMap(\.image))
    }

    /// Whether kubelet would fare no better with `new` than a pull does while the machine has `old`.
    static func isConclusive(from old: NodeConfig, to new: NodeConfig) -> Bool {
        let hasOwnRegistries =
            new.containerd?.configOverride != nil
            || new.containerd?.configAdditions.keys.contains { $0.contains("registry") } == true
            || new.flags["kubelet"]?["image-credential-provider-config"] != nil
        return new.containerRuntime == .containerd && !hasOwnRegistries && old.containerd == new.containerd
            && old.files == new.files && old.tasks == new.tasks && old.egressProxy == new.egressProxy
            && old.trustBundle == new.trustBundle && old.endsAtMirrors == new.endsAtMirrors
            && (new.containerd?.registryMirrors.isEmpty != false || old.secretDigests == new.secretDigests)
    }

    /// Does nothing if the runtime has the image.
    func pull(_ image: String) async throws {
        let name = ImageName(image)
        guard inputs.config.containerRuntime == .containerd else {
            let command = Command("docker", ["pull", image], timeout: .seconds(3600), outputLimit: 256 << 20)
            try await runner.run(command, failing: "image-not-pulled", hint: Self.hint)
            return
        }
        guard try await !node.images(in: ContainerRuntime.containerd.rawValue).contains(name.text) else { return }
        guard let reason = try await refusal(of: name.text, within: .seconds(3600)) else { return }
        throw Failure(.transient, code: "image-not-pulled", "cannot pull \(image): \(reason)", hint: Self.hint)
    }

    func pin(_ image: String) async throws {
        let label = ["--namespace=k8s.io", "images", "label", ImageName(image).text, "io.cri-containerd.pinned=pinned"]
        try await runner.run(Command("ctr", label))
    }

    /// Has containerd pull an image, and returns why it has not.
    ///
    /// ctr would need the password among its arguments, and knows none of the mirrors' logins.
    ///
    /// - Source: `PullImageRequest` of the CRI, in the framing of gRPC.
    func refusal(of image: String, within limit: Duration) async throws -> String? {
        var login = inputs.registryLogin?.userAndPassword(for: image)
        if inputs.config.isInCloudRegistry(image) {
            let found = try await CredentialProvider(cloud: inputs.boot.services).credentials(
                for: ImageName(image).registry
            )
            login = "\(found.user):\(found.password)"
        }
        var message = Self.field(1, Self.field(1, Array(image.utf8)))
        if let halves = login?.utf8.split(separator: UInt8(ascii: ":"), maxSplits: 1), halves.count == 2 {
            message += Self.field(2, Self.field(1, Array(halves[0])) + Self.field(2, Array(halves[1])))
        }
        var request = HTTPRequest(
            method: "POST",
            url: "http://localhost/runtime.v1.ImageService/PullImage",
            headers: [("Content-Type", "application/grpc"), ("TE", "trailers")],
            body: [0] + withUnsafeBytes(of: UInt32(message.count).bigEndian, Array.init) + message,
            timeouts: Timeouts(total: limit, stall: limit)
        )
        (request.socket, request.isDirect) = (NodePaths.runtimeSocket, true)
        let headers: [(name: String, value: String)]
        do { headers = try await http.send(request).headers } catch let error as FetchError {
            return "containerd does not answer: \(error.message)"
        }
        if headers.contains(where: { $0 == ("grpc-status", "0") }) { return nil }
        return headers.first { $0.name == "grpc-message" }.flatMap { PercentEncoding.decode($0.value) }
            ?? "containerd gives no reason"
    }

    /// A text or a message as a field of a protocol buffer.
    private static func field(_ number: UInt8, _ bytes: [UInt8]) -> [UInt8] {
        var (header, length) = ([number << 3 | 2], bytes.count)
        while length > 0x7F {
            header.append(UInt8(length & 0x7F) | 0x80)
            length >>= 7
        }
        return header + [UInt8(length)] + bytes
    }
}
