// SPDX-License-Identifier: Apache-2.0
import Catalogue
package import ClusterAPI
import Core
import Foundation
import NodeBuilders
import Processes
import StateStore

/// Talks to registries through skopeo or crane, whichever the operator has.
package struct ImageTool: Sendable {
    private let environment: [String: String]
    private let skopeo, crane: String?
    /// The cluster's secret `dockerconfig`, which is tried if the operator's own logins fail.
    private var login: [UInt8]?

    package init(in world: any World) {
        environment = world.environment
        (skopeo, crane) = (ProgramSearch.find("skopeo", in: environment), ProgramSearch.find("crane", in: environment))
    }

    /// The same with a cluster's login.
    package init(of cluster: String, in repository: ClusterRepository, _ world: any World) async throws {
        self.init(in: world)
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
        let name = SecretStore.fileName(RegistryLogin.secret)
        guard skopeo ?? crane != nil, try await secrets.has(name, for: .controlPlane) else { return }
        let key = try await repository.currentKeyring(of: cluster, isPreview: true).key(of: .controlPlane)
        guard let bytes = try await secrets.read(name, of: .controlPlane, with: key)?.bytes else { return }
        // skopeo reads neither `username` nor `password`.
        let entries = (try JSONValue(parsing: bytes)["auths"]?.object ?? [:]).mapValues { entry -> JSONValue in
            guard let user = entry["username"]?.string, let password = entry["password"]?.string else { return entry }
            return ["auth": .string(Data("\(user):\(password)".utf8).base64EncodedString())]
        }
        login = try JSONValue.object(["auths": .object(entries)]).encoded()
    }

    /// Writes an image to an archive.
    package func save(_ image: String, for architecture: Architecture, to path: String) async throws {
        // An archive cannot have a digest in its name.
        let name = image.replacing("@sha256:", with: ":sha256-")
        try await run(
            skopeo: [
                "--override-os=linux", "--override-arch=\(architecture)", "copy", "--retry-times=2",
                "docker://\(image)", "docker-archive:\(path):\(name)",
            ],
            crane: ["pull", "--platform=linux/\(architecture)", image, path]
        )
    }

    package func push(_ archive: String, as image: String) async throws {
        try await run(
            skopeo: ["copy", "docker-archive:\(archive)", "docker://\(image)"],
            crane: ["push", archive, image]
        )
    }

    /// Copies an image from one registry to another, with all of its architectures and its digest.
    package func copy(_ image: String, to other: String) async throws {
        try await run(
            skopeo: ["copy", "--all", "docker://\(image)", "docker://\(other)"],
            crane: ["copy", image, other]
        )
    }

    /// Whether a registry has an image; throws unless it has said so, or that it lacks it.
    package func exists(_ image: String) async throws -> Bool {
        // The distribution specification's codes, and Harbor's and ECR's words; a credential helper can be "not found" too.
        let absence = /(?i)(manifest|name)[ _]unknown|(artifact|repository) \S+ not found|image not found/
        do {
            try await run(
                skopeo: ["inspect", "--raw", "docker://\(image)"],
                crane: ["manifest", image],
                within: .seconds(20)
            )
            return true
        } catch let failure as Failure where failure.message.contains(absence) {
            return false
        }
    }

    private func run(
        skopeo words: [String],
        crane others: [String],
        within limit: Duration = .seconds(3600)
    ) async throws {
        guard let program = skopeo ?? crane else {
            throw Failure(
                .permanent,
                code: "image-tool-missing",
                "neither skopeo nor crane is installed",
                hint: "install one of them"
            )
        }
        // skopeo does not start without a policy for signatures, which only a distribution's package brings.
        let policies = ["/etc", "\(environment["HOME"] ?? "")/.config"].map { "\($0)/containers/policy.json" }
        let options = policies.contains(where: FileManager.default.fileExists) ? [] : ["--insecure-policy"]
        var command = Command(
            program,
            skopeo == nil ? others : options + words,
            environment: environment,
            timeout: limit,
            outputLimit: 32 << 20
        )
        var result = try await SubprocessRunner().result(of: command)
        if result.code != 0, let login {
            let folder = try ScratchFolder()
            defer { folder.remove() }
            command.environment["REGISTRY_AUTH_FILE"] = try folder.write(login, to: "config.json")
            command.environment["DOCKER_CONFIG"] = folder.path
            result = try await SubprocessRunner().result(of: command)
        }
        guard result.code != 0 else { return }
        let said = String(decoding: result.errors, as: UTF8.self).split(separator: "\n").last ?? ""
        let reason = said.firstMatch(of: /msg="(.*)"/)?.1 ?? said
        throw Failure(
            .transient,
            code: "image-tool-failed",
            "\(skopeo == nil ? "crane" : "skopeo") says: \(reason.replacing("\\\"", with: "\""))",
            hint: "check that this computer reaches the registry, trusts its certificate, and has a login for it"
        )
    }
}
