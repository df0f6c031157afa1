// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks
import SystemPackage

/// The container runtime's package, configuration and service.
struct RuntimeBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        switch context.config.containerRuntime {
        case .docker: try docker(context)
        case .containerd: try containerd(context)
        }
    }

    /// The IDs of the tasks for the runtime's configuration and limits, which precede its package.
    static func preparations(_ context: NodeContext) -> [TaskID] {
        let configuration = context.config.containerRuntime == .docker ? dockerConfiguration : containerdConfiguration
        let paths: [FilePath] = [configuration] + units(context.runtimeService).map { limits(of: $0) }
        return paths.map { TaskID.file($0) }
    }

    /// The units whose limits containers may inherit; those of docker are children of containerd too.
    private static func units(_ service: String) -> [String] { Set([service, "containerd.service"]).sorted() }

    /// The drop-in with a service's limits; its name lets an operator's own drop-ins override it.
    static func limits(of service: String) -> FilePath {
        FilePath("/etc/systemd/system/\(service).d/10-kopslite-limits.conf")
    }

    /// The packages of the runtime and of its command, which imports images.
    static func packages(_ context: NodeContext) throws -> [String] {
        guard context.config.containerRuntime == .docker else {
            let isProvided =
                try context.config.containerd?.skipInstall == true || RuntimeRelease(context: context).standsAlone
            return isProvided ? [] : ["containerd"]
        }
        return ["docker.io"] + (context.facts.hasDockerCLIPackage == true ? ["docker-cli"] : [])
    }

    /// The limit that containers inherit.
    ///
    /// Without it they get 1,024 files with containerd 2, and with the `infinity` of earlier units a billion on recent
    /// systems, which programs that size a table by the limit do not survive.
    private static let limitsText = UnitText.render([("Service", ["LimitNOFILE=1048576"])])
    private static let dockerConfiguration: FilePath = "/etc/docker/daemon.json"
    private static let containerdConfiguration: FilePath = "/etc/containerd/config.toml"

    /// Configures docker without its own networking, because CNI manages the pod network and both would write
    /// conflicting iptables rules.
    private func docker(_ context: NodeContext) throws -> [any NodeTask] {
        let configuration: JSONValue = [
            "bridge": "none",
            "exec-opts": [.string("native.cgroupdriver=\(context.cgroupDriver)")],
            "ip-masq": false,
            "iptables": false,
            "live-restore": true,
            "log-driver": "json-file",
            "log-opts": ["max-file": "5", "max-size": "10m"],
            "storage-driver": "overlay2",
        ]
        return runtime(
            try Self.packages(context),
            service: "docker.service",
            configuration: Declare.file(Self.dockerConfiguration, json: try configuration.encoded()),
            after: context.config.tasks(.beforeRuntime)
        )
    }

    /// Configures containerd before its package is installed, which keeps an existing file (dpkg(1),
    /// `--force-confold`).
    private func containerd(_ context: NodeContext) throws -> [any NodeTask] {
        let spec = context.config.containerd ?? ContainerdSpec()
        let isImported = context.config.assets.values.contains { $0.image == context.sandboxImage }
        let sandbox = isImported ? nil : context.sandboxImage
        let login =
            context.registryLogin?.containerdSettings(sandbox: sandbox, hasMirrors: !spec.registryMirrors.isEmpty)
            ?? [:]
        let configuration = ContainerdConfig(
            sandboxImage: context.sandboxImage,
            usesSystemdCgroups: context.usesSystemdCgroups,
            declared: spec.settings.merging(login) { $1 }
        )
        // The operator's own file may hold a registry's credentials.
        let secret: String? = spec.configOverride ?? (login.isEmpty ? nil : configuration.text)
        let own = secret.map { Declare.secretFile(Self.containerdConfiguration, bytes: Array($0.utf8)) }
        let release = try RuntimeRelease(context: context)
        return runtime(
            try Self.packages(context),
            service: "containerd.service",
            configuration: own ?? Declare.file(Self.containerdConfiguration, text: configuration.text),
            others: mirrors(spec.registryMirrors, areLast: context.config.endsAtMirrors == true) + release.tasks,
            unitFile: release.unitFile,
            after: context.config.tasks(.beforeRuntime)
        )
    }

    /// Each registry's directory is declared so that it is removed with its file: an empty one would hide `_default`.
    private func mirrors(_ registries: [String: [String]], areLast: Bool) -> [any NodeTask] {
        registries.sorted { $0.key < $1.key }.flatMap { registry, urls -> [any NodeTask] in
            let name: String = registry == "*" ? "_default" : registry
            let directory = NodePaths.registryHosts.appending(name)
            return [
                Declare.directory(directory, mode: 0o755),
                Declare.file(
                    directory.appending("hosts.toml"),
                    text: ContainerdConfig.hosts(mirrors: urls, areLast: areLast)
                ),
            ]
        }
    }

    /// Writes the configuration first, because a package starts its service during installation; this avoids a restart.
    private func runtime(
        _ packages: [String],
        service: String,
        configuration: any NodeTask,
        others: [any NodeTask] = [],
        unitFile: ([TaskID]) -> (any NodeTask)? = { _ in nil },
        after earlier: [TaskID]
    ) -> [any NodeTask] {
        let limits: [any NodeTask] = Self.units(service).map {
            Declare.file(Self.limits(of: $0), text: Self.limitsText)
        }
        let first: [any NodeTask] = [configuration] + limits
        let own = unitFile((first + others).map(\.id))
        let files: [any NodeTask] = first + others + [own].compactMap(\.self)
        let preparations: [TaskID] = (own == nil ? first : files).map(\.id)
        let after: [TaskID] = packages.map(TaskID.package) + others.map(\.id) + earlier
        let installs: [any NodeTask] = packages.map { Declare.package($0, after: preparations + earlier) }
        let restartOn = StartupFiles(by: .runtime, among: files).ids
        let unit = Declare.service(service, after: after, restartOn: restartOn, preparedBy: preparations)
        return files + installs + [unit]
    }
}
