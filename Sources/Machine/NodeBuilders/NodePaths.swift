// SPDX-License-Identifier: Apache-2.0
package import NodeAPI
package import SystemPackage

/// The paths of a node's files; those that other programs than nodeup read are public.
package enum NodePaths {
    /// The directory for the programs that nodeup installs.
    package static let binaries: FilePath = "/usr/local/bin"
    package static let cniBinaries: FilePath = "/opt/cni/bin"
    /// The CNI network configuration, written by the pod network's pod.
    package static let cniConfiguration: FilePath = "/etc/cni/net.d"
    /// etcd's programs: `etcd`, `etcdctl` and `etcdutl`.
    package static let etcd: FilePath = "/opt/etcd"
    /// The static pods that kubelet runs.
    package static let manifests: FilePath = "/etc/kubernetes/manifests"
    /// The static pods that protokube copies to ``manifests`` once their dependencies serve: the API server after etcd,
    /// the others after the API server.
    package static let deferredManifests: FilePath = "/var/lib/kopslite/manifests"
    /// The last manifests that have worked, with which a control plane boots.
    package static let workingManifests: FilePath = "/var/lib/kopslite/working-manifests"
    /// The declared manifests that have failed; protokube tries one again once its file here is removed.
    package static let failedManifests: FilePath = "/var/lib/kopslite/failed-manifests"
    /// Exists while nodeup waits for the static pods of an urgent generation, which protokube then restarts without a turn.
    package static let urgentTrial: FilePath = "/run/kopslite/urgent-trial"
    /// Has the time since which this machine's API server has not been ready, in seconds since 1970.
    package static let apiOutage: FilePath = "/var/lib/kopslite/api-outage"
    package static let apiServerManifest = "kube-apiserver.json"
    package static let controllerManagerManifest = "kube-controller-manager.json"
    /// The report of nodeup's last run.
    package static let nodeupStatus: FilePath = "/var/lib/kopslite/nodeup-status.json"
    /// Certificates and keys, in one directory per program.
    package static let pki: FilePath = "/etc/kubernetes/pki"
    /// The certificate authorities that every program on the machine may trust.
    package static let authority: FilePath = "/etc/kubernetes/pki/ca.crt"
    /// The directory of an etcd cluster's certificates: `ca.crt`, `server.crt` and `server.key`, protokube's
    /// `client.crt` and `client.key`, and `peer-ca.crt`, `peer.crt` and `peer.key` for traffic between members.
    package static func etcdPKI(of etcdCluster: String) -> FilePath { pki.appending("etcd-\(etcdCluster)") }
    /// The operators' secrets, one file each.
    package static let secrets: FilePath = FilePath(NodeConfig.secretsDirectory)
    /// The administrator's `admin.crt` and `admin.key`, which protokube uses as well.
    package static let adminPKI: FilePath = "/etc/kubernetes/pki/admin"
    /// The administrator's kubeconfig on a control-plane machine.
    package static let adminKubeconfig: FilePath = "/etc/kubernetes/admin.conf"

    /// On AWS, kube-proxy's hosts file, which `nodeup network` keeps equal to the machine's.
    package static let hostsCopy: FilePath = "/run/kopslite-hosts"
    /// containerd's own archive, if the spec names a release.
    package static let containerdRelease: FilePath = "/opt/containerd-release"
    /// The program that gives kubelet credentials for the cloud's registries, and kubelet's file about it.
    package static let credentialProviders: FilePath = "/etc/kubernetes/credential-providers"
    /// The programs that a machine has only as long as its spec names their releases.
    package static let runtimePrograms = ["ctr", "runc"].map { binaries.appending($0 as String) }
    /// The files with which nodeup configures the operating system's own services; they are removed with their fields.
    package static let systemSettings = [
        ShutdownBuilder.path, TimeBuilder.chrony, TimeBuilder.timesyncd, UpdatesBuilder.apt, UpdatesBuilder.needrestart,
    ]
    /// The directory of registries' mirrors.
    package static let registryHosts = FilePath(ContainerdSpec.hostsDirectory)
    /// Where root's kubectl looks.
    package static let rootKubeconfig: FilePath = "/root/.kube/config"
    /// Where kubelet looks for registry credentials first; any JSON object there ends its search.
    ///
    /// - Source: `ReadDockerConfigJSONFile` in Kubernetes' `pkg/credentialprovider/config.go`.
    static let kubeletLogin: FilePath = "/var/lib/kubelet/config.json"
    /// Where root's docker looks for them.
    package static let rootLogin: FilePath = "/root/.docker/config.json"
    /// The files that a machine has only as long as it has registry credentials.
    package static let registryLoginFiles: [FilePath] = [
        kubeletLogin, rootLogin, secrets.appending(RegistryLogin.secret), kubeletConfigurationBesideLogin,
    ]

    /// The files with the node's client certificate and its key; a control plane issues its own.
    package static func nodeIdentity(of role: InstanceRole) -> [FilePath] {
        let issued = CertificatePaths(in: kubeletPKI, "client")
        return role == .controlPlane ? [issued.certificate, issued.key] : [KubeletCertificateTask.path]
    }

    /// The certificates that kubelet requests and renews by itself.
    package static let requestedCertificates = [KubeletCertificateTask.path, KubeletCertificateTask.servingPath]

    /// A copy of a worker's client certificate, with which it can request a new one if that is damaged.
    package static let spareCertificate: FilePath = "/var/lib/kopslite/kubelet-client.pem"
    /// What kubelet's CPU and memory managers have assigned.
    package static let managerCheckpoints = ["cpu", "memory"].map { "/var/lib/kubelet/\($0)_manager_state" }
    /// The checkpoints over whose damage kubelet exits.
    package static let checkpoints =
        managerCheckpoints + ["dra_manager", "allocated_pods", "actuated_pods"].map { "/var/lib/kubelet/\($0)_state" }
    /// What dd(1) has said at the last attempt to write where kubelet and the runtime do.
    package static let diskErrors: FilePath = "/run/kopslite/disk-errors"

    static let apiServer: FilePath = "/etc/kubernetes/pki/kube-apiserver"
    static let controllerManager: FilePath = "/etc/kubernetes/pki/kube-controller-manager"
    static let scheduler: FilePath = "/etc/kubernetes/pki/kube-scheduler"
    static let kubeletPKI: FilePath = "/etc/kubernetes/pki/kubelet"
    /// The directory in which kubelet stores its certificates.
    package static let kubeletCertificates: FilePath = "/var/lib/kubelet/pki"
    static let kubeletUnit: FilePath = "/etc/systemd/system/kubelet.service"
    package static let kubeletConfiguration: FilePath = "/var/lib/kubelet/config.json"
    /// kubelet's configuration on a machine whose registry credentials need the usual place.
    package static let kubeletConfigurationBesideLogin: FilePath = "/var/lib/kubelet/kubelet-config.json"
    package static let kubeletKubeconfig: FilePath = "/var/lib/kubelet/kubeconfig"
    package static let kubeletBootstrapKubeconfig: FilePath = "/var/lib/kubelet/bootstrap-kubeconfig"
    /// The configuration of kubeadm's phases.
    package static let kubeadm: FilePath = "/etc/kubernetes/kubeadm"
    static let kubeadmReceipts: FilePath = "/var/lib/kopslite/kubeadm"
    package static let kubeadmKubeletConfiguration: FilePath = "/var/lib/kubelet/config.yaml"
    package static let kubeadmKubeletFlags: FilePath = "/var/lib/kubelet/kubeadm-flags.env"
    static let containerdSocket = "unix://" + runtimeSocket
    package static let runtimeSocket = "/run/containerd/containerd.sock"
    /// The copy of the cluster's further certificates that update-ca-certificates(8) reads.
    package static let installedTrustBundle: FilePath = "/usr/local/share/ca-certificates/kopslite.crt"
    /// The API server's audit log, unless the spec names another.
    package static let auditLog: FilePath = "/var/log/kubernetes/audit/audit.log"
}
