// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
package import Core

/// The machine on which this program runs, as a future node.
package struct LocalHost {
    private let world: any World

    /// - Throws: ``CommandFailure`` unless the user is root.
    package init(in world: any World) async throws {
        self.world = world
        guard try await output(of: ["id", "-u"]) == "0" else {
            throw CommandFailure("only root can make this machine a node", remedy: "run the command with sudo")
        }
    }

    /// The first label of the host name.
    package func name() async throws -> String {
        try await output(of: ["uname", "-n"]).prefix { $0 != "." }.lowercased()
    }

    /// Runs nodeup's checks for a control plane, which also refuse a machine that is a node already.
    package func preflight(ignoring ignored: [String], apiPort: Int = ClusterSpec.standardAPIPort) async throws {
        var command = ["nodeup", "preflight", "--control-plane"] + ignored.map { "--ignore=\($0)" }
        if apiPort != ClusterSpec.standardAPIPort { command.append("--api-port=\(apiPort)") }
        _ = try await output(of: command, from: "nodeup")
    }

    /// Starts nodeup if a join was interrupted before that.
    package func startNodeup() async throws {
        _ = try await output(of: ["systemctl", "start", "--no-block", "nodeup.service"], from: "systemd")
    }

    /// An address of this machine with its network: the chosen one, that of the default route, or the only one.
    package func address(chosen: String?) async throws -> (address: String, network: IPv4CIDR) {
        let all = try await addresses()
        var found = all
        if let chosen {
            found = all.filter { $0.text == chosen }
        } else if let route = try await list(["route", "show", "default"]).first {
            let source = route["prefsrc"]?.string
            let link = route["dev"]?.string
            let routed = all.filter { source == nil ? $0.link == link : $0.text == source }
            if !routed.isEmpty { found = Array(routed.prefix(1)) }
        }
        if found.count == 1 { return (found[0].text, found[0].network) }
        guard !all.isEmpty else {
            throw CommandFailure("this machine has no IPv4 address", remedy: "give it a fixed one")
        }
        throw CommandFailure(
            chosen.map { "--address: this machine does not have the address \"\($0)\"" }
                ?? "this machine has several addresses and no default route",
            remedy: "pass --address with one of \(all.map(\.text).joined(separator: ", "))"
        )
    }

    package func has(_ address: String) async throws -> Bool { try await addresses().count { $0.text == address } == 1 }

    func usedNetworks() async throws -> UsedNetworks {
        try await UsedNetworks { try await output(of: ["ip", "-4", "-json"] + $0, from: "iproute2") }
    }

    private struct Address {
        let link: String
        let text: String
        let network: IPv4CIDR
    }

    private func addresses() async throws -> [Address] {
        var all: [Address] = []
        for link in try await list(["address", "show", "up"]) {
            for entry in link["addr_info"]?.array ?? [] where entry["scope"]?.string == "global" {
                guard let text = entry["local"]?.string, let address = IPv4Address(text),
                    case .int(let prefix)? = entry["prefixlen"], (0...32).contains(prefix)
                else { continue }
                let network = IPv4CIDR(containing: address, prefix: prefix)
                all.append(Address(link: link["ifname"]?.string ?? "", text: text, network: network))
            }
        }
        return all
    }

    private func list(_ words: [String]) async throws -> [JSONValue] {
        let text = try await output(of: ["ip", "-4", "-json"] + words, from: "iproute2")
        return text.isEmpty ? [] : try JSONValue(parsing: Array(text.utf8)).array ?? []
    }

    private func output(of arguments: [String], from name: String = "coreutils") async throws -> String {
        try await RootShell(in: world).run(arguments, from: name)
    }
}
