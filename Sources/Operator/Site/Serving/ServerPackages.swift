// SPDX-License-Identifier: Apache-2.0
import Core

/// The packages that the store's server needs, whose own units must not run if they are installed only for it.
struct ServerPackages {
    private static let units = [
        (package: "fcgiwrap", unit: "fcgiwrap.socket"), (package: "nginx", unit: "nginx.service"),
    ]

    let shell: RootShell

    /// Installs those that are missing; nginx's unit would take port 80, so each is masked meanwhile, and then disabled.
    func install() async throws {
        for (name, unit) in Self.units {
            let marker = "/var/lib/kopslite-installing-\(name)"
            let isOwners = try await shell.has("/usr/sbin/\(name)")
            guard try await shell.has(marker) || !isOwners else { continue }
            // A unit of that name in /etc runs the owner's own build, or is the owner's mask.
            let hasOwnersUnit = try await shell.has("/etc/systemd/system/\(unit)")
            try await shell.run(["touch", marker])
            try await shell.run(["systemctl", "mask", "--runtime", unit])
            try await keepUnitsOff()
            // A list is pruned by its name, and no later run has this one's.
            try await shell.apply([["package": ["name": .string(name)]]], as: "store-package-\(name)")
            try await keepUnitsOff()
            try await shell.run(["systemctl", "unmask", "--runtime", unit])
            if !hasOwnersUnit { try await shell.run(["systemctl", "disable", "--now", unit]) }
            try await shell.run(["rm", marker])
        }
        try await keepUnitsOff()
    }

    /// Makes sure that no upgrade of the packages starts a unit that is disabled.
    func keepUnitsOff() async throws {
        try await shell.run(["sh", "-s"], input: PackageResources.keep_units_off_sh)
    }

    /// Whether nginx can limit connections, which Ubuntu 22.04's nginx-light cannot.
    func limitsConnections() async throws -> Bool {
        try await !shell.run(["sh", "-c", "/usr/sbin/nginx -V 2>&1 || true"]).contains("without-http_limit_conn_module")
    }
}
