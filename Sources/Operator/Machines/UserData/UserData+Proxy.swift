// SPDX-License-Identifier: Apache-2.0
import Clouds
package import Core
import NodeBuilders
import SystemPackage

extension UserData {
    /// The script, with a proxy and further authorities for its downloads and for apt.
    package static func exporting(_ proxy: EgressProxy?, trusting bundle: String?, in script: String) -> String {
        let start = "\nset -eu\n"
        var lines: String = (proxy?.variables ?? []).map { "export \($0.name)=\($0.value.shellQuoted)\n" }.joined()
        if let bundle {
            lines +=
                "printf %s \(bundle.shellQuoted) | install -D -m 0644 /dev/stdin \(NodePaths.installedTrustBundle)\n"
            lines += "update-ca-certificates || echo 'kopslite: this machine lacks the package ca-certificates' >&2\n"
        }
        return script.replacing(start, with: start + lines, maxReplacements: 1)
    }

    /// The cloud-config, with further authorities for the packages that cloud-init installs; the script's copy then replaces them.
    package static func trusting(_ bundle: String?, in cloudConfig: String) -> String {
        guard let bundle else { return cloudConfig }
        let (commands, copies) = ("\nruncmd:\n", "/usr/share/ca-certificates/cloud-init-ca-cert*")
        let trusted = "\nca_certs:\n  trusted: [\"\(bundle.replacing("\n", with: "\\n"))\"]"
        return cloudConfig.replacing(
            commands,
            with: "\(trusted)\(commands)- rm -f \(copies) /usr/local/share/ca-certificates/cloud-init-ca-cert*\n",
            maxReplacements: 1
        )
    }

    /// The cloud-config, with a proxy for the packages that cloud-init installs before any script runs.
    ///
    /// The file is removed afterwards, since nodeup keeps its own up to date.
    package static func proxying(_ cloudConfig: String, through proxy: EgressProxy?, from repository: String) -> String
    {
        guard var proxy else { return cloudConfig }
        let host = EgressProxy.host(of: repository)
        if proxy.isExcluded(host) { proxy.excludes.append(host) }
        let path = "/etc/apt/apt.conf.d/91kopslite-join"
        let lines: String = proxy.aptSettings.map { "    \($0)\n" }.joined()
        let files = "\nwrite_files:\n"
        let commands = "\nruncmd:\n"
        let file = "- path: \(path)\n  content: |\n\(lines)"
        return cloudConfig.replacing(files, with: files + file, maxReplacements: 1)
            .replacing(commands, with: "\(commands)- [rm, -f, \(path)]\n", maxReplacements: 1)
    }
}

extension EgressProxy {
    fileprivate func isExcluded(_ host: String) -> Bool {
        Self.isInNetwork(host, among: excludes)
            || excludes.contains { host.hasSuffix($0.hasPrefix(".") ? $0 : ".\($0)") }
    }
}
