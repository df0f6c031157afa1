// SPDX-License-Identifier: Apache-2.0
package import NodeTasks

/// The complete list of tasks that make a machine a node.
package enum NodeGraph {
    /// Ordered by urgency: of the tasks that can run, the engine starts the first, so slow tasks and those that others
    /// wait for come first.
    private static let builders: [any NodeBuilder] = [
        ProxyBuilder(), TrustBuilder(),
        RuntimeBuilder(), PackagesBuilder(), DiscoveryBuilder(), KernelBuilder(), HostsBuilder(), ImagesBuilder(),
        KubeletBuilder(), CNIBuilder(), BootBuilder(),
        MetadataGuardBuilder(), MountsBuilder(),
        APIServerBuilder(), EtcdBuilder(), AdminBuilder(), ProtokubeBuilder(), ControllerManagerBuilder(),
        SchedulerBuilder(), KubeadmBuilder(), SecretsBuilder(), FileAssetsBuilder(), DriftBuilder(),
        FollowBuilder(), RenewBuilder(), OperatorTasksBuilder(), RegistryBuilder(), ShutdownBuilder(), TimeBuilder(),
        UpdatesBuilder(), NetworkdBuilder(),
        TokenWebhookBuilder(), MonitorBuilder(), DiskBuilder(), PrivateDirectoriesBuilder(),
    ]

    /// The tasks for a machine, which depend only on its inputs.
    ///
    /// On a control-plane machine these tasks do not start etcd, the API server, the controller manager or the
    /// scheduler. protokube does, once what they need is available (``NodePaths/deferredManifests``).
    ///
    /// - Throws: ``Failure`` with the code `kubernetes-version-invalid`, `kubernetes-version-unsupported`,
    ///   `runtime-unsupported`, `asset-missing`, `authority-missing`, `keyset-missing`, `api-address-missing` or
    ///   `taint-invalid`.
    package static func tasks(for inputs: NodeInputs) throws -> [any NodeTask] {
        let context = try NodeContext(inputs)
        let all: [any NodeTask] = try builders.flatMap { try $0.tasks(for: context) }
        return ProxyBuilder.ordering(all, in: context)
    }

    /// The certificate tasks of a machine, which can be renewed without changing anything else.
    ///
    /// - Throws: ``Failure``, like ``tasks(for:)``.
    package static func certificates(for inputs: NodeInputs) throws -> [any NodeTask] {
        try tasks(for: inputs).filter { $0 is CertificateTask }
    }
}
