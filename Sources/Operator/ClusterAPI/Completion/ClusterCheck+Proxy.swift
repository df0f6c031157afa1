// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    /// What is wrong with `egressProxy`; an empty one asks for no proxy.
    func egressProxyProblems() -> [SpecProblem] {
        guard let proxy = cluster.spec.egressProxy else { return [] }
        let path = SpecPath("spec", "egressProxy")
        let (host, port, excludes) = (proxy.httpProxy?.host, proxy.httpProxy?.port, proxy.excludedHosts)
        if host == nil, port == nil, excludes.isEmpty { return [] }
        var problems: [SpecProblem] = []
        if let problem = Self.problem(ofProxyHost: host ?? "", at: path.key("httpProxy").key("host")) {
            problems.append(problem)
        }
        if let port, !(1...65535).contains(port) {
            problems.append(SpecProblem(path.key("httpProxy").key("port"), mustBe: "from 1 to 65535", found: "\(port)"))
        }
        for entry in excludes where !Self.isProxyExclude(entry) {
            problems.append(
                SpecProblem(
                    path.key("excludes"),
                    "\"\(entry)\" is neither a domain, an address nor a network",
                    remedy: "list them without schemes and ports, such as example.com,10.0.0.0/8"
                )
            )
        }
        return problems
    }

    private static func problem(ofProxyHost host: String, at path: SpecPath) -> SpecProblem? {
        let remedy = "name the proxy without a scheme or a port, such as proxy.example.com"
        if host.isEmpty { return SpecProblem(path, "is missing", remedy: remedy) }
        if host.contains("@") {
            return SpecProblem(
                path,
                "cannot hold a user or a password, because user-data stays readable",
                remedy: "let the proxy admit the machines by their addresses"
            )
        }
        guard !isHostName(host.lowercased()) else { return nil }
        return SpecProblem(path, "\"\(host)\" is neither a DNS name nor an IPv4 address", remedy: remedy)
    }

    /// Digits and dots alone have to be an address.
    private static func isHostName(_ text: String) -> Bool {
        text.allSatisfy { $0.isNumber || $0 == "." } ? IPv4Address(text) != nil : DNSName.isSubdomain(text)
    }

    private static func isProxyExclude(_ entry: String) -> Bool {
        if IPv4CIDR(loose: entry) != nil || isHostName(String(entry.dropFirst(entry.hasPrefix(".") ? 1 : 0))) {
            return true
        }
        let parts = entry.split(separator: "/", omittingEmptySubsequences: false)
        let colons = parts[0].filter { $0 == ":" }.count
        let isIPv6 = colons > 1 && parts[0].allSatisfy { "0123456789abcdef:".contains($0) }
        return isIPv6 && (parts.count == 1 || parts.count == 2 && (UInt8(parts[1]) ?? 255) <= 128)
    }
}
