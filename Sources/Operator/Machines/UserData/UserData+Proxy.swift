// SPDX-License-Identifier: Apache-2.0
import Clouds
package import Core

extension UserData {
    /// The script, with a proxy for its downloads and for apt.
    package static func exporting(_ proxy: EgressProxy?, in script: String) -> String {
        guard let proxy else { return script }
        let start = "\nset -eu\n"
        let lines: String = proxy.variables.map { "export \($0.name)=\($0.value.shellQuoted)\n" }.joined()
        return script.replacing(start, with: start + lines, maxReplacements: 1)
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
