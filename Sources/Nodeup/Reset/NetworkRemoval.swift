// SPDX-License-Identifier: Apache-2.0
import Core
import Discovery
import NodeBuilders
import NodeOS
import SystemPackage

/// Removes the links, routes and firewall rules of kubelet, kube-proxy, the pod network and the local API address, and no others.
struct NetworkRemoval {
    let node: any NodeWriter
    let runner: any CommandRunner

    func run() async throws {
        for link in [CNIConfiguration.bridge, PodTunnel.link, "kube-ipvs0"]
        where try await node.status(of: FilePath("/sys/class/net/\(link)")) != nil {
            try await runner.run(Command("ip", ["link", "delete", link]))
        }
        try await runner.succeeds("ip", "route", "delete", "\(FilterRoute.localAddress)/32", "dev", "lo")
        for address in [FilterRoute.localAddress, FilterRoute.sourceAddress] {
            try await runner.succeeds("ip", "address", "delete", "\(address)/32", "dev", "lo")
        }
        try await runner.succeeds("ip", "route", "flush", "proto", PodNetwork.routeProtocol)
        try await runner.succeeds("nft", "delete", "table", "inet", PolicyTable.name)
        // Pods bring their own iptables, which may use another back end than the machine's.
        for tool in ["iptables-nft", "iptables-legacy", "ip6tables-nft", "ip6tables-legacy"] {
            let script = Self.deletions(in: try await rules(of: tool))
            guard !script.isEmpty else { continue }
            let file: FilePath = "/run/kopslite/firewall"
            try await node.write(Array(script.utf8), to: file, attributes: FileAttributes(mode: 0o600))
            try await runner.run(Command("\(tool)-restore", ["--noflush", "--wait=10", file.string]))
        }
    }

    /// A back end that is not installed, or that the kernel lacks, has none.
    private func rules(of tool: String) async throws -> String {
        do { return try await runner.output("\(tool)-save") ?? "" } catch var failure as Failure {
            let signs = ["not supported", "Cannot initialize", "generation id: Invalid argument"]
            if signs.contains(where: { failure.message.contains($0) }) { return "" }
            failure.hint = "run nodeup reset again; if \(tool)-save keeps failing, repair or remove that program"
            throw failure
        }
    }

    /// The input for `iptables-restore --noflush` that deletes the node's part of what iptables-save has printed.
    static func deletions(in saved: String) -> String {
        var (script, table, chains, rules) = ("", "", [Substring](), [String]())
        for line in saved.split(separator: "\n") {
            let words = line.split(separator: " ")
            if line.hasPrefix("*") {
                (table, chains, rules) = (String(line), [], [])
            } else if line.hasPrefix(":"), isOwn(words[0].dropFirst()) {
                chains.append(words[0].dropFirst())
            } else if line.hasPrefix("-A "), words.count > 2, !isOwn(words[1]) {
                let jumps = ["-j", "-g"].contains(words[words.count - 2]) && isOwn(words[words.count - 1])
                if jumps || line.contains("--comment \"\(PodNetwork.comment)\"") {
                    rules.append("-D" + line.dropFirst(2))
                }
            } else if line == "COMMIT", !(chains.isEmpty && rules.isEmpty) {
                let lines = [[table], chains.map { ":\($0) - [0:0]" }, rules, chains.map { "-X \($0)" }, ["COMMIT\n"]]
                script += lines.joined().joined(separator: "\n")
            }
        }
        return script
    }

    private static func isOwn(_ chain: Substring) -> Bool {
        ["KUBE-", "CNI-HOSTPORT-", "CNI-DN-", FilterRoute.chain].contains(where: chain.hasPrefix)
    }
}
