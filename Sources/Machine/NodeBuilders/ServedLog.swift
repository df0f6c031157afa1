// SPDX-License-Identifier: Apache-2.0
package import SystemPackage

/// A part of the journal that is copied to `/var/log`, from where every kubelet serves it through the API server.
package enum ServedLog: String, CaseIterable {
    case agents, kubelet

    package static let directory: FilePath = "/var/log/kopslite"

    package var fileName: String { "\(rawValue).log" }
    var unit: String { "nodeup-log-\(rawValue).service" }

    private var sources: [String] {
        self == .kubelet
            ? ["kubelet"]
            : [
                "nodeup", "nodeup-discovery", "nodeup-follow", "nodeup-monitor", "nodeup-network", "nodeup-renew",
                "nodeup-repair", "protokube",
            ]
    }

    /// The limit on the file's size ends the process, and the next one begins the file anew with the last lines.
    var definition: String {
        let units = sources.map { "--unit=\($0)" }.joined(separator: " ")
        let follow = "journalctl --follow --boot=all --lines=2000 --output=short-iso-precise \(units)"
        let service = [
            "ExecStart=/bin/sh -c 'exec \(follow) > \(Self.directory)/\(fileName)'", "LimitFSIZE=4M", "LimitCORE=0",
            "SuccessExitStatus=SIGXFSZ",
            "Restart=always", "RestartSec=10", "LogsDirectory=kopslite", "LogsDirectoryMode=0700", "Nice=10",
            "ProtectSystem=strict", "NoNewPrivileges=true", "CapabilityBoundingSet=",
        ]
        return UnitText.render([
            ("Unit", ["Description=Copy the log of the \(rawValue) to where kubelet serves it"]), ("Service", service),
            ("Install", ["WantedBy=multi-user.target"]),
        ])
    }
}
