// SPDX-License-Identifier: Apache-2.0
import Core
public import HTTP
public import Processes
import Synchronization

/// Leads the local address to an API server with iptables, so that no process lies in the path.
public final class FilterRoute: Route {
    /// The address at which every machine reaches the API; it never leaves the machine.
    public static let localAddress = "169.254.64.43"
    /// The chain in the table `nat` that has the rule.
    public static let chain = "KOPSLITE-API"
    /// The address from which connections to it start.
    package static let sourceAddress = "169.254.64.44"
    private static let sourceChain = "KOPSLITE-API-SOURCE"

    private let host: String
    private let port: Int
    private let addresses: [String]
    private let identity: @Sendable () async -> TLSIdentity
    private let runner: any CommandRunner
    private let clients = Mutex<[String: CurlClient]>([:])

    /// Creates the route to servers that have a certificate for `host`.
    ///
    /// This machine's connections to a `shared` address of the servers take the same way, since pods may still be set to use it.
    public init(
        to host: String,
        port: Int,
        shared: String?,
        runner: any CommandRunner,
        identity: @escaping @Sendable () async -> TLSIdentity
    ) {
        (self.host, self.port, self.runner, self.identity) = (host, port, runner, identity)
        addresses = [Self.localAddress] + [shared].compactMap(\.self)
    }

    /// A server that does not know this machine yet counts as ready.
    public func answers(_ address: String) async -> Bool {
        let client = clients.withLock { $0[address] } ?? CurlClient()
        let limit = Duration.seconds(2)
        let request = HTTPRequest(
            method: "GET",
            url: "https://\(host):\(port)/readyz",
            followsRedirects: false,
            identity: await identity(),
            timeouts: Timeouts(connect: limit, total: limit),
            address: address
        )
        let status = try? await client.send(request).status
        // libcurl would keep using its HTTP/2 connection to a server that has vanished.
        clients.withLock { $0[address] = status == nil ? nil : client }
        return [200, 401, 403].contains(status)
    }

    /// Watches the Service `kubernetes`, which every node may do and which never changes.
    public func hold(_ address: String, opened: @escaping @Sendable () -> Void) async {
        let identity = await identity()
        guard identity.certificate != nil else { return }
        let seconds = Int.random(in: 1800...3600)
        let query = "watch=1&resourceVersion=0&fieldSelector=metadata.name%3Dkubernetes&timeoutSeconds=\(seconds)"
        let limit = Duration.seconds(seconds + 30)
        let request = HTTPRequest(
            url: "https://\(host):\(port)/api/v1/namespaces/default/services?\(query)",
            identity: identity,
            timeouts: Timeouts(connect: .seconds(2), total: limit, stall: limit),
            address: address
        )
        _ = try? await CurlClient().stream(request, keepAlive: .seconds(1)) { if $0.isEmpty { opened() } }
    }

    /// Replaces the rules in one transaction.
    public func lead(to address: String, droppingConnections: Bool) async throws {
        // It has a route and is no address of the machine, since a pod's hostPort takes that port of all those.
        try await run("ip", "address", "replace", "\(Self.sourceAddress)/32", "dev", "lo", "scope", "host")
        try await run("ip", "route", "replace", "\(Self.localAddress)/32", "dev", "lo", "src", Self.sourceAddress)
        var lines = ["*nat", ":\(Self.chain) - [0:0]", ":\(Self.sourceChain) - [0:0]"]
        lines += addresses.map {
            "-A \(Self.chain) -d \($0)/32 -p tcp --dport \(port) -j DNAT --to-destination \(address):\(port)"
        }
        lines.append("-A \(Self.sourceChain) -s \(Self.sourceAddress)/32 ! -o lo -j MASQUERADE")
        for (hook, chain) in [("OUTPUT", Self.chain), ("POSTROUTING", Self.sourceChain)] {
            let check = Command("iptables", ["--wait=5", "-t", "nat", "--check", hook, "-j", chain])
            // A second jump does no harm, and the next command reports a missing iptables.
            do { if try await runner.result(of: check).code == 0 { continue } } catch {}
            lines.append("-I \(hook) -j \(chain)")
        }
        try await run(
            "sh",
            "-c",
            #"printf '%s\n' "$@" | iptables-restore --noflush --wait=5"#,
            "sh",
            (lines + ["COMMIT"]).joined(separator: "\n")
        )
        for local in droppingConnections ? addresses : [] {
            // Not every kernel lets sockets be closed. Without its entry, a connection's next packet meets the new server, which resets it.
            _ = try? await runner.result(
                of: Command("ss", ["--kill", "--tcp", "--numeric", "dst", "\(local):\(port)"])
            )
            _ = try? await runner.result(
                of: Command("conntrack", ["--delete", "-p", "tcp", "--orig-dst", local, "--dport", "\(port)"])
            )
        }
    }

    private func run(_ program: String, _ arguments: String...) async throws {
        let result = try await runner.result(of: Command(program, arguments, timeout: .seconds(20)))
        guard result.code != 0 else { return }
        throw Failure(
            .transient,
            code: "packet-filter-missing",
            "the local address of the API cannot be set up: \(result.lastErrors)",
            hint: "install iptables and a kernel with its table nat"
        )
    }
}
