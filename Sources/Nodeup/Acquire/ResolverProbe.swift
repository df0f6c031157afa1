// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS
import SystemPackage

/// Finds name servers for pods, in which a loopback address leads to the pod itself.
struct ResolverProbe {
    let node: any NodeReader

    private static let resolved: FilePath = "/run/systemd/resolve/resolv.conf"
    /// Where resolvers on the machine learn of those behind them.
    private static let upstreamFiles: [FilePath] = [
        resolved, "/run/NetworkManager/no-stub-resolv.conf", "/run/dnsmasq/resolv.conf",
    ]

    /// Another file of the machine, or what to write into one; neither if `/etc/resolv.conf` is fit for pods.
    func observe() async throws -> (file: String?, resolver: PodResolver?) {
        let own = try await servers(in: "/etc/resolv.conf")
        if Self.areFit(own) { return (nil, nil) }
        // kubelet reads it for each pod, and so follows DHCP.
        if own.contains("127.0.0.53"), Self.areFit(try await servers(in: Self.resolved)) {
            return (Self.resolved.string, nil)
        }
        var sources = [own]
        for file in Self.upstreamFiles { sources.append(try await servers(in: file)) }
        sources.append(try await dnsmasq())
        sources.append(try await unbound())
        let found = sources.map { $0.filter(Self.isReachable) }.first { !$0.isEmpty } ?? []
        let settings = try await node.table("/etc/resolv.conf").filter { $0[0] == "search" || $0[0] == "options" }
        return (nil, PodResolver(servers: found, settings: settings.map { $0.joined(separator: " ") }))
    }

    static func areFit(_ servers: some Collection<String>) -> Bool {
        !servers.isEmpty && servers.allSatisfy(isReachable)
    }

    /// Whether a word is an address, and neither a loopback address nor the unspecified one, which acts as that.
    private static func isReachable(_ server: String) -> Bool {
        guard let bytes = IPAddressText.bytes(of: String(server.prefix { $0 != "%" })) else { return false }
        let isIPv4 = bytes.count == 4 || bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF])
        if isIPv4 { return bytes.suffix(4).first != 127 && bytes.suffix(4).contains { $0 != 0 } }
        return bytes[15] > 1 || bytes.dropLast().contains { $0 != 0 }
    }

    func servers(in file: FilePath) async throws -> [String] {
        try await node.table(file).filter { $0.count > 1 && $0[0] == "nameserver" }.map { $0[1] }
    }

    /// Those for all domains on port 53; the others have more than an address in their line.
    private func dnsmasq() async throws -> [String] {
        var found: [String] = []
        for line in try await lines(of: "/etc/dnsmasq.conf", and: "/etc/dnsmasq.d") {
            let parts = line[0].split(separator: "=").map(String.init)
            guard parts.count == 2 else { continue }
            if parts[0] == "resolv-file" { found += try await servers(in: FilePath(parts[1])) }
            if parts[0] == "server", IPv4Address(parts[1]) != nil { found.append(parts[1]) }
        }
        return found
    }

    /// The forwarders of the root zone on port 53.
    private func unbound() async throws -> [String] {
        var found: [String] = []
        var zone = ""
        for line in try await lines(of: "/etc/unbound/unbound.conf", and: "/etc/unbound/unbound.conf.d")
        where line.count > 1 {
            let value = String(line[1].filter { $0 != "\"" })
            if line[0] == "name:" { zone = value }
            if line[0] == "forward-addr:", zone == ".", IPv4Address(value) != nil { found.append(value) }
        }
        return found
    }

    private func lines(of file: FilePath, and directory: FilePath) async throws -> [[String]] {
        var lines = try await node.table(file)
        for name in try await node.list(directory) { lines += try await node.table(directory.appending(name)) }
        return lines
    }
}
