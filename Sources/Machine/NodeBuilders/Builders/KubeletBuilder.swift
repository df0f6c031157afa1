// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks
import PKI
import SystemPackage

/// kubelet's program, configuration, credentials and service.
package struct KubeletBuilder: NodeBuilder {
    package static let service = "kubelet.service"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let configuration = try KubeletConfiguration(context).document.encoded()
        let program = NodePaths.binaries.appending("kubelet")
        let base: [any NodeTask] = [
            Declare.directory(NodePaths.pki, mode: 0o755),
            Declare.file(NodePaths.authority, text: try context.authority(KeysetName.kubernetes)),
            Declare.install(try context.asset("kubelet"), to: program),
            Declare.file(context.kubeletConfigurationPath, json: configuration, mode: 0o600),
            Declare.file(NodePaths.kubeletUnit, text: unit(context, program: program.string), mode: 0o600),
        ]
        var files = base + (context.isControlPlane ? try issued(context) : try bootstrapped(context))
        // kubelet would keep what it has read for five minutes, so a change restarts it like one of its configuration.
        if let login = context.registryLogin {
            files.append(Declare.secretFile(NodePaths.kubeletLogin, bytes: login.bytes))
        }
        files += try RegistryBuilder.files(context)
        // These are read when kubelet starts, but belong to other builders.
        let others =
            try ShutdownBuilder().tasks(for: context).map(\.id)
            + FlagFiles(of: .kubelet, in: context).tasks.map(\.id)
        let needs = try needs(context)
        if context.usesKubeadm {
            // kubeadm writes the configuration; only a worker needs nodeup's, while it joins.
            if context.isControlPlane { files.removeAll { $0.id == .file(context.kubeletConfigurationPath) } }
            files += try Kubeadm(context: context).kubelet(after: needs + files.map(\.id))
        }
        let damage = DamagedCertificateTask(after: context.isControlPlane ? [] : [JoinCertificateTask.id])
        let restartOn = StartupFiles(by: .kubelet, among: files).ids + others + [damage.id]
        let words = (context.config.flags["kubelet"] ?? [:]).values.flatMap(FlagFiles.words)
        let service = Declare.service(
            Self.service,
            after: needs,
            restartOn: restartOn,
            reads: Set(words.map { FilePath($0) })
        )
        return try files + [damage, service] + certificate(context)
    }

    /// The task that replaces kubelet's certificate when the signing authority changes.
    private func certificate(_ context: NodeContext) throws -> [any NodeTask] {
        try context.config.kubeletSigner.map { signer in
            [
                KubeletCertificateTask(
                    authority: signer,
                    trusted: try context.authority(KeysetName.kubernetes),
                    isRequested: !context.isControlPlane,
                    clusterName: context.config.clusterName
                )
            ]
        } ?? []
    }

    /// A control-plane machine has the authority's key and issues kubelet's first certificate itself; kubelet renews
    /// it.
    private func issued(_ context: NodeContext) throws -> [any NodeTask] {
        let profile = CertificateProfile(
            commonName: "system:node:\(context.boot.instance)",
            organizations: ["system:nodes"],
            usages: [.client]
        )
        let pair = CertificatePaths(in: NodePaths.kubeletPKI, "client")
        return [
            Declare.directory(NodePaths.manifests, mode: 0o700),
            Declare.directory(NodePaths.kubeletPKI, mode: 0o700),
            Declare.certificate(pair, profile, signedBy: try context.keyset(KeysetName.kubernetes)),
            try Declare.kubeconfig(
                NodePaths.kubeletKubeconfig,
                server: context.apiURL,
                authority: NodePaths.authority,
                credential: pair.credential
            ),
        ]
    }

    /// A worker's kubelet uses its join certificate to request a lasting one, and writes its own kubeconfig.
    private func bootstrapped(_ context: NodeContext) throws -> [any NodeTask] {
        let join = JoinCertificateTask.path.string
        return [
            JoinCertificateTask(pem: context.inputs.joinCertificate),
            try Declare.kubeconfig(
                NodePaths.kubeletBootstrapKubeconfig,
                server: context.apiURL,
                authority: NodePaths.authority,
                credential: .files(certificate: join, privateKey: join),
                // A plan must not show the token that an older release has left in it.
                isSecret: true
            ),
        ]
    }

    /// The tasks that have to converge before kubelet starts.
    private func needs(_ context: NodeContext) throws -> [TaskID] {
        let kernel = KernelBuilder.kubeletDefaults.sorted { $0.key < $1.key }.map {
            Declare.sysctl($0, $1, after: []).id
        }
        let credentials: [TaskID] =
            context.isControlPlane
            ? [
                .file(NodePaths.kubeletKubeconfig), .certificate(CertificatePaths(in: NodePaths.kubeletPKI, "client")),
                .directory(NodePaths.manifests),
            ]
            : [.file(NodePaths.kubeletBootstrapKubeconfig), JoinCertificateTask.id]

        // A pod network's installer would create a directory where the link to the plugins belongs.
        let plugins = context.network.hasExternalCNI == true ? try CNIBuilder.plugins(context).map(\.id) : []
        let base: [TaskID] = [.service(context.runtimeService), .file(NodePaths.authority), .hosts]
        let guards: [TaskID] = context.config.facts.metadataAnswersPods ? [.service(MetadataGuardBuilder.service)] : []
        let others = context.config.tasks(.beforeKubelet) + RegistryBuilder.needed(context)
        return base + credentials + kernel + plugins + guards + others
    }

    private func command(_ context: NodeContext, program: String) -> [String] {
        guard context.usesKubeadm else {
            return ["ExecStart=\(UnitText.command(program, KubeletFlags(context).list.arguments))"]
        }
        return ["EnvironmentFile=\(NodePaths.kubeadmKubeletFlags)", "ExecStart=\(program) $KUBELET_KUBEADM_ARGS"]
    }

    /// The unit, which does not wait for network-online.target: that can take minutes, and kubelet retries anyway.
    private func unit(_ context: NodeContext, program: String) -> String {
        let delaysShutdown = context.config.shutdownSeconds != nil
        return UnitText.render([
            (
                "Unit",
                [
                    "Description=kubelet: the Kubernetes node agent",
                    "Documentation=https://kubernetes.io/docs/reference/command-line-tools-reference/kubelet/",
                    "After=\(context.runtimeService)" + (delaysShutdown ? " systemd-logind.service" : ""),
                    "Wants=\(context.runtimeService)",
                    "StartLimitIntervalSec=0",
                ]
            ),
            (
                "Service",
                (delaysShutdown ? [ShutdownBuilder.reload] : []) + command(context, program: program) + [
                    ResourceManagers(context.config).clearing,
                    "Restart=always",
                    "RestartSec=2s",
                    // Containers must survive a restart of kubelet.
                    "KillMode=process",
                    // A core dump would contain keys and Secrets.
                    "LimitCORE=0",
                    "CPUAccounting=yes",
                    "MemoryAccounting=yes",
                    UnitText.withoutProxy,
                ]
            ),
            ("Install", ["WantedBy=multi-user.target"]),
        ])
    }
}
