// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeTasks
import PKI
import SystemPackage

/// The API server's certificates, keys and static pod.
///
/// - Source: kubeadm's manifests for 1.20 to 1.36, whose flags exist in all these releases.
struct APIServerBuilder: NodeBuilder {
    /// The user name of the API server when it connects to kubelets.
    static let kubeletClientName = "kube-apiserver-kubelet-client"
    private static let name = "kube-apiserver"
    private static let directory = NodePaths.apiServer

    private static func path(_ name: String) -> FilePath { directory.appending(name) }

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard context.isControlPlane else { return [] }
        let files =
            try authorities(context) + serviceAccountKeys(context) + certificates(context)
            + APIServerPolicies(context: context).files() + TokenWebhookBuilder.files(context)
        let named = try FlagFiles(of: .apiServer, in: context)
        let needed = files.map(\.id) + named.needs + ImagesBuilder.imports(["pause", Self.name], in: context)
        let manifest = try pod(context, startedWith: files).task(after: needed, in: context)
        let directories = [Self.directory, NodePaths.deferredManifests].map { Declare.directory($0, mode: 0o700) }
        return directories + files + named.checks + [manifest]
    }

    private func authorities(_ context: NodeContext) throws -> [any NodeTask] {
        [
            Declare.file(Self.path("client-ca.crt"), text: try context.authority(KeysetName.kubernetes)),
            Declare.file(Self.path("kubelet-ca.crt"), text: try context.authority(KeysetName.kubernetes)),
            Declare.file(Self.path("etcd-ca.crt"), text: try context.authority(KeysetName.etcdClients)),
            Declare.file(Self.path("front-proxy-ca.crt"), text: try context.authority(KeysetName.frontProxy)),
        ]
    }

    /// Only the primary key signs tokens, but all keys are accepted.
    private func serviceAccountKeys(_ context: NodeContext) throws -> [any NodeTask] {
        let keys = try context.keyset(KeysetName.serviceAccount).trustedPairs.compactMap(\.publicKey).joined()
        return [
            Declare.file(Self.path("service-account.pub"), text: keys),
            Declare.secretFile(
                Self.path("service-account.key"),
                bytes: Array(try context.primaryPair(KeysetName.serviceAccount).privateKey.utf8)
            ),
        ]
    }

    private func certificates(_ context: NodeContext) throws -> [any NodeTask] {
        let kubernetes = try context.keyset(KeysetName.kubernetes)
        let names = Self.names(context)
        return [
            Declare.certificate(
                CertificatePaths(in: Self.directory, "server"),
                CertificateProfile(
                    commonName: Self.name,
                    dnsNames: names.dns,
                    ipAddresses: names.addresses,
                    usages: [.server]
                ),
                signedBy: kubernetes
            ),
            Declare.certificate(
                CertificatePaths(in: Self.directory, "kubelet-client"),
                CertificateProfile(commonName: Self.kubeletClientName, usages: [.client]),
                signedBy: kubernetes
            ),
            Declare.certificate(
                CertificatePaths(in: Self.directory, "etcd-client"),
                CertificateProfile(commonName: "kube-apiserver-etcd-client", usages: [.client]),
                signedBy: try context.keyset(KeysetName.etcdClients)
            ),
            Declare.certificate(
                CertificatePaths(in: Self.directory, "front-proxy-client"),
                CertificateProfile(commonName: "front-proxy-client", usages: [.client]),
                signedBy: try context.keyset(KeysetName.frontProxy)
            ),
        ]
    }

    /// All names and addresses by which clients may reach the API server.
    static func names(_ context: NodeContext) -> (dns: [String], addresses: [String]) {
        let network = context.network
        let all =
            [
                "kubernetes", "kubernetes.default", "kubernetes.default.svc",
                "kubernetes.default.svc.\(network.dnsDomain)", network.apiHost, context.boot.instance, "localhost",
                network.apiServiceAddress, "127.0.0.1", context.boot.address,
            ] + (network.apiAddress.map { [$0] } ?? []) + (context.config.controlPlane?.apiServerNames ?? [])
        var seen = Set<String>()
        let unique = all.filter { seen.insert($0).inserted }
        return (unique.filter { !isAddress($0) }, unique.filter(isAddress))
    }

    /// Host names contain a letter, and never a colon.
    private static func isAddress(_ text: String) -> Bool {
        text.contains(":") || text.allSatisfy { $0.isNumber || $0 == "." }
    }

    func pod(_ context: NodeContext, startedWith files: [any NodeTask]) throws -> StaticPod {
        let flags = flags(context).overridden(by: try APIServerPolicies(context: context).flags())
        let named = try FlagFiles(of: .apiServer, in: context)
        let readOnce = StartupFiles(by: .apiServer, among: files).adding(named)
        var probes = StaticPod.Probes(port: context.network.apiPort, live: "/livez", ready: "/readyz")
        // kubelet's probes have no credentials.
        probes.onlyConnect = flags["anonymous-auth"] == "false"
        return StaticPod(
            name: Self.name,
            image: context.config.image(of: Self.name, in: context.release),
            flags: flags,
            directory: Self.directory.string,
            resources: ContainerResources(of: .apiServer, in: context.config),
            mounts: named.mounts(besides: Self.directory) + Self.auditMounts(flags),
            startedWith: readOnce.fingerprint,
            capabilities: ["NET_BIND_SERVICE"],
            probes: probes,
            grace: context.release.apiServerStop.limit,
            proxy: context.config.egressProxy,
            variables: context.config.controlPlane?.variables?[Self.name] ?? []
        )
    }

    /// The mounts for an audit log; it needs the whole directory, because the API server renames full files.
    private static func auditMounts(_ flags: FlagList) -> [StaticPod.Mount] {
        guard let log = flags["audit-log-path"], log != "-" else { return [] }
        let directory = FilePath(log).removingLastComponent().string
        return [StaticPod.Mount(name: "audit-log", path: directory, type: "DirectoryOrCreate", isReadOnly: false)]
    }

    private func flags(_ context: NodeContext) -> FlagList {
        let network = context.network
        var flags: FlagList = [
            "advertise-address": context.boot.address,
            "allow-privileged": "true",
            "authorization-mode": "Node,RBAC",
            "client-ca-file": Self.path("client-ca.crt").string,
            "etcd-cafile": Self.path("etcd-ca.crt").string,
            "etcd-certfile": Self.path("etcd-client.crt").string,
            "etcd-keyfile": Self.path("etcd-client.key").string,
            "etcd-servers": Self.url(of: context.config.controlPlane?.etcd("main")),
            "kubelet-client-certificate": Self.path("kubelet-client.crt").string,
            "kubelet-client-key": Self.path("kubelet-client.key").string,
            "kubelet-preferred-address-types": "InternalIP,ExternalIP,Hostname",
            "proxy-client-cert-file": Self.path("front-proxy-client.crt").string,
            "proxy-client-key-file": Self.path("front-proxy-client.key").string,
            "requestheader-allowed-names": "front-proxy-client",
            "requestheader-client-ca-file": Self.path("front-proxy-ca.crt").string,
            "requestheader-extra-headers-prefix": "X-Remote-Extra-",
            "requestheader-group-headers": "X-Remote-Group",
            "requestheader-username-headers": "X-Remote-User",
            "secure-port": String(network.apiPort),
            "service-account-issuer": "https://kubernetes.default.svc.\(network.dnsDomain)",
            "service-account-key-file": Self.path("service-account.pub").string,
            "service-account-signing-key-file": Self.path("service-account.key").string,
            "service-cluster-ip-range": network.serviceCIDR,
            "tls-cert-file": Self.path("server.crt").string,
            "tls-private-key-file": Self.path("server.key").string,
        ]
        if let events = context.config.controlPlane?.etcd("events") {
            // The format is group/resource#URL;URL. The core group's name is empty, and events of events.k8s.io are
            // stored with its events.
            flags["etcd-servers-overrides"] = "/events#" + Self.url(of: events)
        }
        if context.config.controlPlane?.tokenWebhook != nil {
            flags["authentication-token-webhook-config-file"] = TokenWebhookBuilder.configuration.string
        }
        for (flag, value) in context.release.apiServerStop.flags { flags[flag] = value }
        // No flag depends on the number of API servers, so a growing cluster does not restart the one it has.
        return flags
    }

    /// Uses only the machine's own member: without it this API server is not ready, and the others serve.
    private static func url(of etcd: EtcdClusterConfig?) -> String {
        "https://127.0.0.1:\(etcd?.clientPort ?? 2379)"
    }
}
