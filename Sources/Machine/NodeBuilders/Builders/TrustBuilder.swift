// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeTasks
import SystemPackage

/// Adds the cluster's further certificate authorities to those of the system, which apt, the runtime and protokube trust.
struct TrustBuilder: NodeBuilder {
    static let service = "nodeup-trust.service"
    static let path: FilePath = "/etc/kopslite/trust-bundle.crt"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard let bundle = context.config.trustBundle else { return [] }
        let copy = NodePaths.installedTrustBundle
        // The authorities go with the unit, but stay over a reboot.
        let unit = """
            [Unit]
            Description=Trust the cluster's additionalTrustBundle

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/usr/bin/install -D -m 0644 \(Self.path) \(copy)
            ExecStart=/usr/sbin/update-ca-certificates
            ExecStop=/bin/sh -c 'systemctl is-system-running | grep -q stopping || { rm -f \(copy); update-ca-certificates --fresh; }'

            [Install]
            WantedBy=multi-user.target

            """
        // Go reads the system's authorities once, and a service is restarted when one of its drop-ins changes.
        let dropIn = FilePath("/etc/systemd/system/\(context.runtimeService).d/kopslite-trust.conf")
        return [
            Declare.file(Self.path, text: bundle),
            Declare.service(Self.service, definition: unit, after: [], restartOn: [.file(Self.path)]),
            Declare.file(dropIn, json: Array("# \(bundle.utf8.sha256)\n".utf8), after: [.service(Self.service)]),
        ]
    }
}
