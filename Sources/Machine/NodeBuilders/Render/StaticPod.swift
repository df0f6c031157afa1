// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks
import SystemPackage

/// A control-plane component that kubelet runs from a file: a single container on the host network, with read-only
/// access to one directory of the machine.
struct StaticPod: Sendable {
    var name: String
    var image: String
    var flags: FlagList
    /// The directory with the component's keys and kubeconfig, mounted at the same path.
    var directory: String
    var resources: ContainerResources
    /// Further parts of the machine that it can access.
    var mounts: [Mount] = []
    /// The files that the component reads only when it starts (``StartupFiles/fingerprint``): kubelet restarts it when this
    /// text changes.
    var startedWith: String
    /// The Linux capabilities to keep; all others are dropped.
    var capabilities: [String] = []
    var probes: Probes
    /// The termination grace period in seconds; `nil` for Kubernetes' default, 30.
    var grace: Int?
    /// The proxy for a component that calls servers outside of the cluster.
    var proxy: EgressProxy?
    /// The operator's own variables.
    var variables: [JSONValue] = []

    /// A file or directory of the machine, mounted at the same path.
    struct Mount: Sendable {
        var name: String
        var path: String
        /// The type of the hostPath volume: `File`, `Directory`, `DirectoryOrCreate`.
        var type: String
        var isReadOnly: Bool
    }

    /// The component's health endpoints, served over HTTPS on the loopback address.
    struct Probes: Sendable {
        var port: Int
        var live: String
        /// `nil` if the component has no separate readiness endpoint.
        var ready: String?
        /// Whether a probe only opens a connection.
        var onlyConnect = false
    }

    /// The file that declares the pod: its manifest for protokube, or a patch if kubeadm writes that.
    ///
    /// protokube may already be running and picks a manifest up at once, so everything the pod needs comes first.
    func task(after needs: [TaskID], in context: NodeContext) throws -> any NodeTask {
        let path = context.usesKubeadm ? Kubeadm.patch(of: name) : NodePaths.deferredManifests.appending(name + ".json")
        return Declare.file(
            path,
            json: try (context.usesKubeadm ? patch : manifest).encoded(),
            mode: 0o600,
            after: needs
        )
    }

    /// What kubeadm's configuration cannot say, as a strategic merge patch.
    private var patch: JSONValue {
        let fields: [String] =
            ["name", "image", "env", "securityContext"] + (resources.isDeclared ? ["resources"] : [])
        let container = container.object?.filter { fields.contains($0.key) }
        var patch = manifest
        patch["spec"]?["containers"] = [.object(container ?? [:])]
        patch["spec"]?["volumes"] = nil
        return patch
    }

    /// The Pod.
    private var manifest: JSONValue {
        var manifest: JSONValue = [
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": [
                "name": .string(name),
                "namespace": "kube-system",
                "labels": ["component": .string(name), "k8s-app": .string(name), "tier": "control-plane"],
                "annotations": .object([StaticPodRecords.startedWith: .string(startedWith)]),
            ],
            "spec": [
                "hostNetwork": true,
                // The priority of the class: kubelet needs it to order static pods before there is an API server to
                // look it up.
                "priority": 2_000_001_000,
                "priorityClassName": "system-node-critical",
                "containers": [container],
                "volumes": .array(
                    all.map { mount in
                        [
                            "name": .string(mount.name),
                            "hostPath": ["path": .string(mount.path), "type": .string(mount.type)],
                        ]
                    }
                ),
            ],
        ]
        if let grace { manifest["spec"]?["terminationGracePeriodSeconds"] = .int(grace) }
        return manifest
    }

    private var all: [Mount] { [Mount(name: "own", path: directory, type: "Directory", isReadOnly: true)] + mounts }

    private var container: JSONValue {
        var container: JSONValue = [
            "name": .string(name),
            "image": .string(image),
            "imagePullPolicy": "IfNotPresent",
            "command": .array(([name] + flags.arguments).map { .string($0) }),
            "resources": resources.document,
            "securityContext": ["allowPrivilegeEscalation": false, "capabilities": kept],
            "volumeMounts": .array(
                all.map { mount in
                    [
                        "name": .string(mount.name), "mountPath": .string(mount.path),
                        "readOnly": .bool(mount.isReadOnly),
                    ]
                }
            ),
            "livenessProbe": probe(probes.live, period: 10, failures: 8),
            // Allows for a slow first start: the other probes only run after this one has succeeded.
            "startupProbe": probe(probes.live, period: 2, failures: 120),
        ]
        if let ready = probes.ready { container["readinessProbe"] = probe(ready, period: 1, failures: 3) }
        let proxied = (proxy?.variables ?? []).map {
            ["name": .string($0.name), "value": .string($0.value)] as JSONValue
        }
        if !(proxied + variables).isEmpty { container["env"] = .array(proxied + variables) }
        return container
    }

    private var kept: JSONValue {
        var kept: JSONValue = ["drop": ["ALL"]]
        if !capabilities.isEmpty { kept["add"] = .array(capabilities.map { .string($0) }) }
        return kept
    }

    private func probe(_ path: String, period: Int, failures: Int) -> JSONValue {
        var probe: JSONValue = [
            "periodSeconds": .int(period), "timeoutSeconds": 15, "failureThreshold": .int(failures),
        ]
        let port: JSONValue = ["host": "127.0.0.1", "port": .int(probes.port)]
        if probes.onlyConnect {
            probe["tcpSocket"] = port
        } else {
            probe["httpGet"] = port.overlaid(with: ["path": .string(path), "scheme": "HTTPS"])
        }
        return probe
    }
}
