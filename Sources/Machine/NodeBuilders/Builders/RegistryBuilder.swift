// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
package import NodeAPI
import NodeProtocols
import NodeTasks
import SystemPackage

/// Lets a machine pull from its cloud's registries with its own identity.
///
/// - Source: Kubernetes' documentation of kubelet's image credential providers.
struct RegistryBuilder: NodeBuilder {
    private static let folder = NodePaths.credentialProviders.appending("bin")
    private static let configuration = NodePaths.credentialProviders.appending("config.json")
    static let sandbox = "nodeup-sandbox.service"

    /// containerd pulls the sandbox image by itself, without asking kubelet for credentials.
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard Self.pullsSandbox(context) else { return [] }
        let start = "ExecStart=" + UnitText.command("nodeup pull --pin", [context.sandboxImage])
        let definition = UnitText.render([
            (
                "Unit",
                ["Description=Pull the sandbox image", "After=containerd.service", "Before=\(KubeletBuilder.service)"]
            ),
            ("Service", ["Type=oneshot", "RemainAfterExit=yes", "TimeoutStartSec=5min", start]),
        ])
        return [
            Declare.service(
                Self.sandbox,
                definition: definition,
                after: [.service(context.runtimeService)],
                restartOn: []
            )
        ]
    }

    private static func pullsSandbox(_ context: NodeContext) -> Bool {
        context.config.containerRuntime == .containerd && context.config.isInCloudRegistry(context.sandboxImage)
            && !context.config.assets.values.contains { $0.image == context.sandboxImage }
    }

    /// What kubelet has to wait for.
    static func needed(_ context: NodeContext) -> [TaskID] { pullsSandbox(context) ? [.service(sandbox)] : [] }

    /// kubelet's flags for the provider; earlier releases ask the cloud themselves.
    static func flags(_ context: NodeContext) -> [String: String] {
        guard context.config.cloudRegistries != nil, context.release.credentialProviderAPI != nil else { return [:] }
        return [
            "image-credential-provider-config": configuration.string,
            "image-credential-provider-bin-dir": folder.string,
        ]
    }

    /// The files that these flags name.
    static func files(_ context: NodeContext) throws -> [any NodeTask] {
        guard let patterns = context.config.cloudRegistries, let version = context.release.credentialProviderAPI else {
            return []
        }
        let provider: JSONValue = [
            "name": "nodeup", "apiVersion": .string("credentialprovider.kubelet.k8s.io/\(version)"),
            "matchImages": .array(patterns.map(JSONValue.string)), "defaultCacheDuration": "1m",
        ]
        let document: JSONValue = [
            "apiVersion": .string("kubelet.config.k8s.io/\(version)"), "kind": "CredentialProviderConfig",
            "providers": [provider],
        ]
        // Where nodeup is depends on how it has been installed.
        let program = Declare.file(
            folder.appending("nodeup"),
            text: "#!/bin/sh\nexec nodeup credential-provider\n",
            mode: 0o755
        )
        return [program, Declare.file(configuration, json: try document.encoded(), after: [program.id])]
    }
}

extension NodeConfig {
    /// Whether the machine asks its cloud for the credentials to pull an image; `*` stands for one part of a host's name.
    package func isInCloudRegistry(_ image: String) -> Bool {
        let host = ImageName(image).registry.split(separator: ".")
        return (cloudRegistries ?? []).contains { pattern in
            pattern.split(separator: ".").elementsEqual(host) { $0 == "*" || $0 == $1 }
        }
    }
}
