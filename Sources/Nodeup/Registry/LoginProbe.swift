// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS

/// Tries new logins on the repositories from which the machine has images, by asking for a tag that none has.
struct LoginProbe {
    let pull: ImagePull
    /// The machine before the change.
    let former: NodeInputs

    /// Why a registry or a mirror refuses its new login; one that gives any other answer, or none, refuses nothing.
    func refusal() async throws -> Failure? {
        let (config, secret) = (pull.inputs.config, RegistryLogin.secret)
        guard config.containerRuntime == .containerd, let login = pull.inputs.registryLogin,
            pull.inputs.secrets[secret] != former.secrets[secret]
        else { return nil }
        let mirrors = config.containerd?.registryMirrors ?? [:]
        // By the new login with which they are pulled.
        var probes: [String: Set<String>] = [:]
        for image in try await pull.node.images(in: ContainerRuntime.containerd.rawValue) where image.contains("/") {
            let name = ImageName(image)
            let probe = Self.probe(for: image)
            let hosts = (mirrors[name.registry] ?? mirrors["*"] ?? []).map { "\($0.drop { $0 != "/" }.dropFirst(2))/x" }
            for place in [probe] + hosts {
                guard let new = login.userAndPassword(for: place),
                    new != former.registryLogin?.userAndPassword(for: place)
                else { continue }
                probes[new, default: []].insert(probe)
            }
        }
        // A mistyped host leaves the sandbox's registry without a login, and no pod starts without that image.
        let sandbox = config.sandboxImage(in: try KubernetesRelease(config.kubernetesVersion))
        if login.userAndPassword(for: sandbox) == nil, former.registryLogin?.userAndPassword(for: sandbox) != nil,
            try ImagePull.needed(by: config).contains(sandbox)
        {
            probes[""] = [Self.probe(for: sandbox)]
        }
        for images in probes.values {
            // Pods may have pulled some with logins of their own.
            guard let reason = try await refusal(ofAll: images.sorted().prefix(4)) else { continue }
            return Failure(
                .permanent,
                code: "registry-login-refused",
                "the registry refuses the login in the secret \(secret): \(reason)",
                hint: "create that secret again with the right host and password, and update the cluster"
            )
        }
        return nil
    }

    private static func probe(for image: String) -> String {
        let name = ImageName(image)
        return "\(name.registry)/\(name.path.prefix { !":@".contains($0) }):kopslite-login-probe"
    }

    private func refusal(ofAll images: ArraySlice<String>) async throws -> String? {
        let refusals = ["401 Unauthorized", "403 Forbidden", "authorization failed"]
        var last: String?
        for image in images {
            last = try await pull.refusal(of: image, within: .seconds(15))
            guard refusals.contains(where: { last?.contains($0) == true }) else { return nil }
        }
        return last
    }
}
