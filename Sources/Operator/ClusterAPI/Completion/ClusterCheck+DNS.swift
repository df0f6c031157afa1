// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    private var dns: KubeDNSSpec { cluster.spec.kubeDNS ?? KubeDNSSpec() }
    private var dnsPath: SpecPath { SpecPath("spec", "kubeDNS") }

    /// What would keep the cluster's name server from starting.
    func dnsProblems() -> [SpecProblem] {
        var problems = Self.problems(ofServers: dns.upstreamNameservers, at: dnsPath.key("upstreamNameservers"))
        for (domain, servers) in dns.stubDomains.sorted(by: { $0.key < $1.key }) {
            let path = dnsPath.key("stubDomains").key(domain)
            let name = KubeDNSSpec.zone(of: domain)
            if !DNSName.isSubdomain(name.replacing("_", with: "a")) {
                problems.append(SpecProblem(path, "is not a domain", remedy: "use one such as corp.example.com"))
            } else if name == full.clusterDNSDomain {
                problems.append(SpecProblem.unsupported(path, "is the cluster's own domain", remedy: "remove it"))
            } else if dns.stubDomains.keys.contains(where: { $0 < domain && KubeDNSSpec.zone(of: $0) == name }) {
                problems.append(SpecProblem(path, "is given twice", remedy: "keep one"))
            } else if servers.isEmpty {
                problems.append(SpecProblem(path, "has no name server", remedy: "list one, such as [10.0.0.2]"))
            }
            problems += Self.problems(ofServers: servers, at: path)
        }
        for case (let name, let image?) in [("coreDNSImage", dns.coreDNSImage), ("image", dns.image)] {
            problems += FlagRule.image.problems(of: image, at: dnsPath.key(name))
        }
        // Somebody's own image may have any plugins.
        if let text = dns.externalCoreFile, let fault = Corefile(text).fault(checkingPlugins: dns.coreDNSImage == nil) {
            problems.append(SpecProblem(dnsPath.key("externalCoreFile"), "would not load: \(fault)"))
        }
        return problems
    }

    func dnsWarnings() -> [SpecProblem] {
        let isKubeDNS = dns.provider == "KubeDNS"
        let hasCorefile = dns.externalCoreFile != nil && !isKubeDNS
        let provider = "with the provider \(isKubeDNS ? "KubeDNS" : "CoreDNS")"
        let unused = [
            ("coreDNSImage", isKubeDNS && dns.coreDNSImage != nil, provider),
            ("externalCoreFile", isKubeDNS && dns.externalCoreFile != nil, provider),
            ("image", !isKubeDNS && dns.image != nil, provider),
            ("cacheMaxSize", !isKubeDNS && dns.cacheMaxSize != nil, provider),
            ("cacheMaxConcurrent", !isKubeDNS && dns.cacheMaxConcurrent != nil, provider),
            ("stubDomains", hasCorefile && !dns.stubDomains.isEmpty, "beside externalCoreFile"),
            ("upstreamNameservers", hasCorefile && !dns.upstreamNameservers.isEmpty, "beside externalCoreFile"),
        ]
        var warnings = unused.filter(\.1).map {
            SpecProblem.unsupported(dnsPath.key($0.0), "has no effect \($0.2)", remedy: "remove it")
        }
        if hasCorefile, !Corefile(dns.externalCoreFile ?? "").mayHave("kubernetes") {
            let message = "lacks the plugin kubernetes, so the names of Services will not resolve"
            warnings.append(SpecProblem(dnsPath.key("externalCoreFile"), message))
        }
        return warnings
    }

    private static func problems(ofServers servers: [String], at path: SpecPath) -> [SpecProblem] {
        servers.enumerated().filter { !isNameserver($0.element) }.map { number, server in
            SpecProblem(
                path.index(number),
                value: server,
                isNot: "the address of a name server",
                remedy: "use an address such as 10.0.0.1 or 10.0.0.1:53"
            )
        }
    }

    private static func isNameserver(_ text: String) -> Bool {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        return parts.count < 3 && IPv4Address(String(parts[0])) != nil && (parts.count == 1 || UInt16(parts[1]) != nil)
    }
}

extension KubeDNSSpec {
    /// A key of ``stubDomains`` in lower case, without a final dot.
    package static func zone(of domain: String) -> String {
        String(domain.lowercased().dropLast(domain.hasSuffix(".") ? 1 : 0))
    }
}
