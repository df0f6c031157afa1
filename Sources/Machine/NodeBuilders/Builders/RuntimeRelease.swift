// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
package import NodeTasks
package import SystemPackage

/// containerd and runc from their projects' own files, as far as the spec names releases.
package struct RuntimeRelease {
    let context: NodeContext
    /// Whether the machine does without the distribution's packages; one that has them keeps them, with their unit.
    let standsAlone: Bool

    init(context: NodeContext) throws {
        let config = context.config
        let files = (config.files ?? []).map { FilePath($0.path) }
        let declared = try files + (config.tasks ?? []).flatMap { try OperatorTask.parse($0.task).ownedPaths }
        let isWhole = config.assets["containerd"] != nil && config.assets["runc"] != nil
        self.context = context
        standsAlone =
            context.facts.lacksRuntimePackages == true && isWhole && !declared.contains(where: Self.links.contains)
    }

    /// The unit of a machine that has no package of containerd.
    package static let unit: FilePath = "/etc/systemd/system/containerd.service"
    /// The drop-in that starts the release's containerd instead of the package's.
    static let dropIn: FilePath = "/etc/systemd/system/containerd.service.d/20-kopslite-release.conf"
    /// The files that make a machine run a release.
    package static let files: [FilePath] = [unit, dropIn] + NodePaths.runtimePrograms
    /// Where the packages have the programs, and hence where hooks and `config.toml` may look for them.
    package static let links: [FilePath] = ["/usr/bin/containerd", "/usr/bin/ctr", "/usr/bin/runc", "/usr/sbin/runc"]

    /// Tasks that name those files and whatever relies on them, since a list that has any of these keeps the files.
    package static var objects: [any NodeTask] {
        files.map { Declare.file($0, text: "") } + links.map { Declare.symlink($0, to: "/") } + [
            ServiceTask("containerd.service")
        ]
    }

    private var linkTasks: [any NodeTask] {
        Self.links.map { link in
            let name = link.components.suffix(1)
            let folder = link.lastComponent == "containerd" ? programs : NodePaths.binaries
            return Declare.symlink(link, to: folder.appending(name).string)
        }
    }

    /// The folder of containerd's programs.
    private var programs: FilePath {
        // The former bundles for Kubernetes are meant to be unpacked at the root.
        let isBundle =
            context.config.containerd?.release?.packages?.url(for: .current)?.contains("cri-containerd") == true
        return NodePaths.containerdRelease.appending(isBundle ? "usr/local/bin" : "bin")
    }

    var tasks: [any NodeTask] {
        let assets = context.config.assets
        var tasks = assets["runc"].map { [Declare.install($0, to: NodePaths.binaries.appending("runc"))] } ?? []
        if let asset = assets["containerd"] { tasks += containerd(from: asset) }
        return standsAlone ? tasks + linkTasks : tasks
    }

    /// The unit comes after all other files of the runtime, so that systemd reads them with it and needs no reload.
    func unitFile(after files: [TaskID]) -> (any NodeTask)? {
        standsAlone ? Declare.file(Self.unit, text: Self.unitText, after: files) : nil
    }

    private func containerd(from asset: Asset) -> [any NodeTask] {
        let root = NodePaths.containerdRelease
        // containerd looks for its shims on the PATH before it looks beside itself.
        let path = "Environment=PATH=\(programs):/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        let text = UnitText.render([("Service", [path, "ExecStart=", "ExecStart=\(programs)/containerd"])])
        let client = "#!/bin/sh\nexec \(programs)/ctr \"$@\"\n"
        return [
            Declare.archive(asset, into: root, stripComponents: 0),
            Declare.file(Self.dropIn, text: text, after: [.archive(root)]),
            Declare.file(NodePaths.binaries.appending("ctr"), text: client, mode: 0o755, after: [.archive(root)]),
        ]
    }

    /// The drop-in has the command.
    private static let unitText = UnitText.render([
        ("Unit", ["Description=containerd: the container runtime", "After=network.target dbus.service"]),
        (
            "Service",
            [
                "Type=notify", "ExecStartPre=-/sbin/modprobe overlay", "Restart=always", "RestartSec=5",
                // Containers must survive a restart, and their limits are kubelet's to set.
                "KillMode=process", "Delegate=yes", "TasksMax=infinity", "LimitNPROC=infinity", "LimitCORE=infinity",
                "OOMScoreAdjust=-999",
            ]
        ),
        ("Install", ["WantedBy=multi-user.target"]),
    ])
}
