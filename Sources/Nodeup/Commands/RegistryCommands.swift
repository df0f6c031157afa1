// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import KnownPlatforms
import NodeAPI
import NodeBuilders
import NodeOS
import Platform
import SystemPackage

/// `credential-provider` gives kubelet the machine's credentials for its cloud's registries.
struct CredentialProviderCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "credential-provider",
        abstract: "Give kubelet this machine's credentials for its cloud's registry.",
        discussion: "kubelet runs this with a request on standard input, if the cluster has iam.allowContainerRegistry."
    )

    func run() async throws {
        let inputs = try await SealedInputs.required(
            on: LiveNode(),
            by: "credential-provider",
            for: "it has no cloud to ask"
        )
        let request = try FileDescriptor.standardInput.read(beyond: 1 << 20)
        let response = try await CredentialProvider(cloud: inputs.boot.services).response(to: request)
        Console.print(String(decoding: try response.encoded(pretty: false), as: UTF8.self))
    }
}

/// `pull` gets an image that kubelet does not pull, such as that of a hook.
struct PullCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pull",
        abstract: "Pull an image into containerd, unless it is there.",
        discussion: "It uses the cluster's mirrors and proxy, and the same credentials as kubelet."
    )

    @Argument(help: "The image, such as registry.example.com/tool:1.0.")
    var image: String

    @Flag(help: "Keep kubelet from removing the image when the disk fills up.")
    var pin = false

    func run() async throws {
        let node = LiveNode()
        let inputs = try await SealedInputs.required(on: node, by: "pull", for: "it has no runtime")
        let images = ImagePull(inputs: inputs, node: node)
        try await images.pull(image)
        if pin { try await images.pin(image) }
    }
}
