// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import SystemPackage

/// The contents of containerd's `/etc/containerd/config.toml`, and of a registry's `hosts.toml`.
///
/// - Shape: version 2, which containerd 1.3 to 1.7 read and 2.x migrates on the fly.
struct ContainerdConfig: Sendable {
    var sandboxImage: String
    /// Whether systemd manages the containers' cgroups; kubelet must use the same setting.
    var usesSystemdCgroups: Bool
    /// The values from the spec, by the parts of their keys.
    var declared: [[String]: JSONValue]

    /// The text of `config.toml`.
    var text: String {
        let cri = ContainerdSpec.cri
        let runc = cri + ["containerd", "runtimes", "runc"]
        var values: [[String]: JSONValue] = [["version"]: 2]
        values[cri + ["sandbox_image"]] = .string(sandboxImage)
        values[cri + ["cni", "bin_dir"]] = .string(NodePaths.cniBinaries.string)
        values[cri + ["cni", "conf_dir"]] = .string(NodePaths.cniConfiguration.string)
        values[cri + ["containerd", "default_runtime_name"]] = .string("runc")
        values[runc + ["runtime_type"]] = .string("io.containerd.runc.v2")
        values[runc + ["options", "SystemdCgroup"]] = .bool(usesSystemdCgroups)
        return TOML.document(values.merging(declared) { $1 })
    }

    /// The text of a `hosts.toml`: containerd tries the mirrors in order, and then the `server`.
    ///
    /// - Source: containerd `docs/hosts.md`. As in kops, a URL's path replaces `/v2`. Without a `server`, that is the registry itself.
    static func hosts(mirrors: [String], areLast: Bool = false) -> String {
        func settings(of url: String) -> String {
            "  capabilities = [\"pull\", \"resolve\"]\n"
                + (url.split(separator: "/").count > 2 ? "  override_path = true\n" : "")
        }
        // containerd 1.6 refuses a file without any table, so the last mirror is there twice.
        let server = mirrors.suffix(areLast ? 1 : 0).map { "server = \(TOML.quoted($0))\n" + settings(of: $0) }
        return (server + mirrors.map { "[host.\(TOML.quoted($0))]\n" + settings(of: $0) }).joined(separator: "\n")
    }
}
