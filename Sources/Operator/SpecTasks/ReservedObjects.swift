// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeBuilders
import NodeProtocols
import NodeTasks
import SystemPackage

/// What nodeup and protokube manage on a machine, and the operator's tasks therefore must not.
struct ReservedObjects {
    /// Where a disk may be mounted, although nodeup has files there.
    static let dataDirectories: [FilePath] = ["/var/lib/containerd", "/var/lib/docker", "/var/lib/kubelet"]

    /// With everything in them.
    private static let trees: [FilePath] =
        [
            "/etc/kopslite", "/var/lib/kopslite", "/run/kopslite", "/mnt/kopslite", "/usr/local/lib/kopslite",
            "/etc/hosts",
            "/etc/containerd/config.toml", "/etc/docker/daemon.json", "/etc/tmpfiles.d/kopslite.conf",
            "/usr/bin/nodeup",
            "/etc/kubernetes/kubelet.conf", "/etc/kubernetes/bootstrap-kubelet.conf", "/usr/local/sbin/runc",
            "/usr/sbin/runc", "/usr/bin/containerd", "/usr/bin/ctr",
            NodePaths.pki, NodePaths.kubeadm, NodePaths.etcd, NodePaths.adminKubeconfig, NodePaths.aptProxy,
            NodePaths.kubeletCertificates, NodePaths.kubeletConfiguration, NodePaths.kubeletConfigurationBesideLogin,
            NodePaths.kubeletKubeconfig, NodePaths.kubeletBootstrapKubeconfig, NodePaths.kubeadmKubeletConfiguration,
            NodePaths.kubeadmKubeletFlags, NodePaths.rootKubeconfig, NodePaths.rootLogin, NodePaths.containerdRelease,
            NodePaths.credentialProviders, JoinCertificateTask.path, PodResolver.path, NetworkdBuilder.path,
            CNIConfiguration.path, NodePaths.installedTrustBundle,
        ] + NodePaths.systemSettings
        + ["ctr", "kubeadm", "kubectl", "kubelet", "nodeup", "protokube", "runc"].map {
            NodePaths.binaries.appending($0 as String)
        }
        + ["bridge", "host-local", "loopback", "portmap", CNIConfiguration.policyPlugin].map {
            NodePaths.cniBinaries.appending($0 as String)
        }
        + Component.allCases.map { NodePaths.manifests.appending("\($0.rawValue).json") }

    /// Others may add files to these.
    private static let directories = [NodePaths.cniBinaries, NodePaths.cniConfiguration, NodePaths.registryHosts]
    private static let units =
        ["kubelet.", "containerd.", "docker.", "protokube.", "nodeup.", "nodeup-", "kubeadm-"]
        + EtcdClusterConfig.names.map { "etcd-\($0)." }
    private static let packages =
        ["containerd", "docker.io", "docker-cli", "e2fsprogs", "nodeup", "serf", "bind9-dnsutils"]
        + PackagesBuilder.everywhere

    private let files, mirrors: [FilePath]
    private let sysctls, packages: [String]

    init(of group: InstanceGroupSpec, in cluster: ClusterSpec) {
        let assets = (cluster.fileAssets + group.fileAssets).filter {
            $0.roles.isEmpty || $0.roles.contains(group.role)
        }
        files = assets.map { FilePath($0.place) }
        mirrors = [cluster.containerd, group.containerd].flatMap { ($0?.registryMirrors ?? [:]).keys }.map {
            NodePaths.registryHosts.appending($0 == "*" ? "_default" : $0)
        }
        sysctls =
            (cluster.sysctlParameters + group.sysctlParameters).map { SysctlKey($0.key).description }
            + KernelBuilder.keys
        packages = (cluster.packages + group.packages).map { String($0.prefix { $0 != "=" }) } + Self.packages
    }

    /// Why a task cannot be the operator's, with the remedy; `nil` if it can.
    func refusal(of task: any DeclaredTask) -> (message: String, remedy: String)? {
        func managed(_ name: String, _ remedy: String) -> (String, String) { ("\(name) is managed by nodeup", remedy) }
        let name = task.naming?["name"] ?? ""
        switch task {
        case is ServiceTask where Self.isOurs(unit: name):
            return managed(name, "use the fields of spec.kubelet or spec.containerd, or another name")
        case is PackageTask where packages.contains(name):
            return managed("the package \(name)", "remove the task, or that package from spec.packages")
        case is KernelModuleTask where KernelBuilder.modules.contains(name):
            return managed("the module \(name)", "remove the task")
        case is UserTask where name == "etcd", is GroupTask where name == "etcd":
            return managed("the account etcd", "use another name")
        case is HostsBlockTask:
            return name == "kopslite" || name.hasPrefix("etcd-")
                ? managed("the block \(name)", "use another name") : nil
        case let setting as SysctlTask where sysctls.contains("\(setting.key)"):
            return managed("\(setting.key)", "set it in spec.sysctlParameters")
        default: break
        }
        let claims = task.claims
        let mounts = task is MountTask || task is BindMountTask ? Self.dataDirectories : []
        for path in task.ownedPaths + claims.clears + claims.carries + claims.vacates where !mounts.contains(path) {
            if mirrors.contains(where: { path == $0 || path == $0.appending("hosts.toml") }) {
                return managed(path.string, "use spec.containerd.registryMirrors")
            }
            if files.contains(path) { return ("\(path) is also in fileAssets", "remove one of them") }
            guard let ours = ours(at: path) else { continue }
            return managed(
                ours == path || path.isWithin(ours) ? path.string : "\(ours), which is in \(path),",
                "use another path"
            )
        }
        return nil
    }

    private func ours(at path: FilePath) -> FilePath? {
        let unitFolders: [FilePath] = [
            "/etc/systemd/system", "/run/systemd/system", "/lib/systemd/system", "/usr/lib/systemd/system",
        ]
        for folder in unitFolders where path != folder && path.isWithin(folder) {
            if Self.isOurs(unit: String(path.string.dropFirst(folder.string.count + 1))) { return path }
        }
        return Self.trees.first { path.isWithin($0) }
            ?? (Self.trees + Self.directories + unitFolders).first { $0.isWithin(path) }
    }

    private static func isOurs(unit: String) -> Bool { units.contains(where: unit.hasPrefix) }
}
