// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

/// Turns the operating system's own security updates on or off.
///
/// - Source: unattended-upgrade(8), `apt.systemd.daily`, and needrestart(1).
struct UpdatesBuilder: NodeBuilder {
    static let apt: FilePath = "/etc/apt/apt.conf.d/92kopslite-updates"
    static let needrestart: FilePath = "/etc/needrestart/conf.d/kopslite.conf"
    static let package = "unattended-upgrades"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let config = context.config
        // A local machine is a test bed, and a sealed site may lack the package.
        let isDefault = config.hasNodeDefaults == true && !context.facts.isContainer && !config.assetsSealed
        switch config.updatePolicy ?? (isDefault ? .automatic : nil) {
        case nil: return []
        case .external?:
            return [
                Declare.file(Self.apt, text: "APT::Periodic::Enable \"0\";\nAPT::Periodic::Unattended-Upgrade \"0\";\n")
            ]
        case .automatic?:
            let files = [
                Declare.file(Self.apt, text: Self.settings(of: config)),
                Declare.file(Self.needrestart, text: Self.exemptions),
            ]
            guard !config.hasPackage(Self.package), !config.hasTask(.package(Self.package)) else { return files }
            return files + [Declare.package(Self.package, after: files.map(\.id) + [.service(KubeletBuilder.service)])]
        }
    }

    /// The runtime's packages restart it when they are upgraded, and nodeup would put back a package whose version is declared.
    private static func settings(of config: NodeConfig) -> String {
        let pinned = config.packages.filter { $0.contains("=") }.map { String($0.prefix { $0 != "=" }) }
        let held = (["containerd", "containerd.io", "docker.io", "docker-cli"] + pinned).map { name in
            "    \"^\(name.map { ".+".contains($0) ? "[\($0)]" : String($0) }.joined())$\";"
        }
        return """
            APT::Periodic::Enable "1";
            APT::Periodic::Update-Package-Lists "1";
            APT::Periodic::Unattended-Upgrade "1";
            Unattended-Upgrade::Package-Blacklist {
            \(held.joined(separator: "\n"))
            };
            Unattended-Upgrade::Automatic-Reboot "false";

            """
    }

    /// On Ubuntu, needrestart restarts every service whose libraries an update has replaced.
    private static let exemptions =
        "$nrconf{override_rc}{qr(^(containerd|docker|kubelet|protokube|etcd-|nodeup|systemd-networkd))} = 0;\n"
}
