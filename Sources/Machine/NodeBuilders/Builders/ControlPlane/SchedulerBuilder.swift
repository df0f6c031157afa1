// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

/// The scheduler's credentials and static pod.
///
/// - Differs: kops writes a KubeSchedulerConfiguration, whose version changed four times between 1.20 and 1.25;
///   kubeadm's equivalent flags did not change.
struct SchedulerBuilder: NodeBuilder {
    private static let name = "kube-scheduler"
    private static let directory = NodePaths.scheduler

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard context.isControlPlane else { return [] }
        let component = ControlPlaneClient(name: Self.name, directory: Self.directory)
        let authority = Self.directory.appending("ca.crt")
        let files = [
            try component.certificate(context), try component.kubeconfig(context),
            Declare.file(authority, text: try context.authority(KeysetName.kubernetes)),
        ]
        let pod = try pod(context, startedWith: files)
        let named = try FlagFiles(of: .scheduler, in: context)
        return [Declare.directory(Self.directory, mode: 0o700)] + files + named.checks
            + [try component.laterManifest(pod, needs: [.file(authority)] + named.needs, in: context)]
    }

    func pod(_ context: NodeContext, startedWith files: [any NodeTask]) throws -> StaticPod {
        let kubeconfig = Self.directory.appending("kubeconfig").string
        var flags: FlagList = [
            "authentication-kubeconfig": kubeconfig,
            "authorization-kubeconfig": kubeconfig,
            "bind-address": "127.0.0.1",
            "kubeconfig": kubeconfig,
            "leader-elect": "true",
            "profiling": "false",
        ]
        if context.release.hasInsecureComponentPort { flags["port"] = "0" }
        let named = try FlagFiles(of: .scheduler, in: context)
        return StaticPod(
            name: Self.name,
            image: context.config.image(of: Self.name, in: context.release),
            flags: flags.overridden(by: context.config.flags[Self.name]),
            directory: Self.directory.string,
            resources: ContainerResources(of: .scheduler, in: context.config),
            mounts: named.mounts(besides: Self.directory),
            startedWith: StartupFiles(by: .scheduler, among: files).adding(named).fingerprint,
            probes: StaticPod.Probes(port: 10259, live: "/healthz", ready: nil),
            variables: context.config.controlPlane?.variables?[Self.name] ?? []
        )
    }
}
