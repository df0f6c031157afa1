// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks

/// The units that look after the folders of kubelet, the runtime and the pod network.
struct DiskBuilder: NodeBuilder {
    static let sweep = "nodeup-sweep.service"

    /// What their owners write again; no volume lies there.
    static let caches = [
        "/var/lib/kubelet/*_state", "/var/lib/kubelet/device-plugins/*_checkpoint", "/var/lib/dockershim/sandbox/*",
        "/var/lib/cni/*/*", "/var/lib/cni/*/*/*", "\(NodePaths.cniConfiguration)/*.conf*",
    ]

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let sweep = UnitText.render([
            (
                "Unit",
                [
                    "Description=Remove the caches and checkpoints that a power cut has emptied",
                    "Before=containerd.service docker.service \(KubeletBuilder.service)",
                ]
            ),
            ("Service", ["Type=oneshot", "RemainAfterExit=yes", "ExecStart=-sh -c '\(Self.sweeping)'"]),
            ("Install", ["WantedBy=multi-user.target"]),
        ])
        let script = Self.writing(for: context.config.containerRuntime)
        // It runs at each look, which must neither reach the limit of starts nor fill the journal.
        let probe = UnitText.render([
            ("Unit", ["Description=Try to write where kubelet and the runtime do", "StartLimitIntervalSec=0"]),
            ("Service", ["Type=oneshot", "LogLevelMax=notice", "ExecStart=sh -c '\(script)'", "TimeoutStartSec=20"]),
        ])
        return [
            Declare.service(Self.sweep, definition: sweep, after: [], restartOn: []),
            Declare.triggeredService(NodeupService.disks, definition: probe, after: []),
        ]
    }

    /// Removes the files that have nothing but zeros, unless the runtime has started and one may be just being written.
    static let sweeping =
        "test -e /run/containerd/containerd.sock || LC_ALL=C find \(caches.joined(separator: " "))"
        + " -maxdepth 0 -type f ! -name lock -exec grep -aLzZ . {} + 2> /dev/null | xargs -0r rm -fv"

    /// Only a write tells: an overlay looks writable when the disk below it is not.
    ///
    /// It waits for no sync, as slow is not dead.
    static func writing(for runtime: ContainerRuntime) -> String {
        let folders = ["/var/lib/kubelet", "/var/lib/\(runtime.rawValue)", "/var/lib/cni", "/var/log/pods"]
        let files = folders.map { "\($0)/.nodeup-probe" }
        let writes = files.map { "LC_ALL=C dd if=/dev/zero of=\($0) bs=64K count=1 oflag=nofollow status=none" }
        let errors = NodePaths.diskErrors
        return "(\(writes.joined(separator: "; "))) 2> \(errors).new;"
            + " rm -f \(files.joined(separator: " ")) 2> /dev/null; mv \(errors).new \(errors)"
    }
}
