// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import PKI
import SystemPackage

/// The controller manager's credentials, signing keys and static pod.
struct ControllerManagerBuilder: NodeBuilder {
    private static let name = "kube-controller-manager"
    private static let directory = NodePaths.controllerManager

    private static func path(_ name: String) -> FilePath { directory.appending(name) }

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard context.isControlPlane else { return [] }
        let signer = try context.primaryPair(KeysetName.kubernetes)
        let files: [any NodeTask] = [
            Declare.file(Self.path("root-ca.crt"), text: try context.authority(KeysetName.kubernetes)),
            Declare.file(Self.path("front-proxy-ca.crt"), text: try context.authority(KeysetName.frontProxy)),
            // Contains only the certificate that belongs to the signing key, because the controller uses the first one
            // in the file.
            Declare.file(Self.path("signing-ca.crt"), text: signer.pair.certificate),
            Declare.secretFile(Self.path("signing-ca.key"), bytes: Array(signer.privateKey.utf8)),
            Declare.secretFile(
                Self.path("service-account.key"),
                bytes: Array(try context.primaryPair(KeysetName.serviceAccount).privateKey.utf8)
            ),
        ]
        let component = ControlPlaneClient(name: Self.name, directory: Self.directory)
        let client = [try component.certificate(context), try component.kubeconfig(context)]
        let pod = try pod(context, startedWith: files + client)
        let named = try FlagFiles(of: .controllerManager, in: context)
        return [Declare.directory(Self.directory, mode: 0o700)] + files + client + named.checks
            + [try component.laterManifest(pod, needs: files.map(\.id) + named.needs, in: context)]
    }

    func pod(_ context: NodeContext, startedWith files: [any NodeTask]) throws -> StaticPod {
        let named = try FlagFiles(of: .controllerManager, in: context)
        return StaticPod(
            name: Self.name,
            image: context.config.image(of: Self.name, in: context.release),
            flags: flags(context).overridden(by: context.config.flags[Self.name]),
            directory: Self.directory.string,
            resources: ContainerResources(of: .controllerManager, in: context.config),
            mounts: named.mounts(besides: Self.directory),
            startedWith: StartupFiles(by: .controllerManager, among: files).adding(named).fingerprint,
            probes: StaticPod.Probes(port: 10257, live: "/healthz", ready: nil)
        )
    }

    private func flags(_ context: NodeContext) -> FlagList {
        let network = context.network
        let kubeconfig = Self.path("kubeconfig").string
        var flags: FlagList = [
            "allocate-node-cidrs": "true",
            "authentication-kubeconfig": kubeconfig,
            "authorization-kubeconfig": kubeconfig,
            "bind-address": "127.0.0.1",
            "client-ca-file": Self.path("root-ca.crt").string,
            "cluster-cidr": network.podCIDR,
            "cluster-name": context.config.clusterName,
            "cluster-signing-cert-file": Self.path("signing-ca.crt").string,
            "cluster-signing-key-file": Self.path("signing-ca.key").string,
            // At a start, all controllers fetch their tokens through one client, which the default burst of 30 holds up
            // for seconds. The rate is that of Kubernetes' own scale tests.
            "kube-api-burst": "300",
            "kube-api-qps": "100",
            "kubeconfig": kubeconfig,
            "leader-elect": "true",
            "profiling": "false",
            "requestheader-client-ca-file": Self.path("front-proxy-ca.crt").string,
            "root-ca-file": Self.path("root-ca.crt").string,
            "service-account-private-key-file": Self.path("service-account.key").string,
            "service-cluster-ip-range": network.serviceCIDR,
            "terminated-pod-gc-threshold": "1000",
            "use-service-account-credentials": "true",
        ]
        if context.release.hasInsecureComponentPort { flags["port"] = "0" }
        return flags
    }
}
