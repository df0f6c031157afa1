// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// The VXLAN link through which pods reach other machines where the network between them knows nothing of pods.
///
/// A machine's hardware address on it follows from its IP address, so nothing has to be published or learned.
struct PodTunnel {
    static let link = "kopslite-vxlan"
    /// The outer IP, UDP and VXLAN headers, and the inner Ethernet header.
    private static let overhead = 50

    let runner: any CommandRunner
    /// This machine's address.
    let address: IPv4Address

    /// Creates the link, or replaces one that differs; the first address of this machine's pods' network becomes its own.
    ///
    /// - Returns: The link's MTU.
    func converge(own: IPv4CIDR, among pods: IPv4CIDR) async throws -> Int {
        let links = try JSONValue(parsing: Array(try await run("ip", ["-json", "-4", "address"]).utf8)).array ?? []
        func holder(of address: IPv4Address) -> JSONValue? {
            links.first { $0["addr_info"]?.array?.contains { $0["local"]?.string == "\(address)" } == true }
        }
        guard case .int(let outer)? = holder(of: address)?["mtu"] else {
            throw Failure(.waiting, code: "address-missing", "no link of this machine has its address \(address)")
        }
        let (mtu, found) = (outer - Self.overhead, holder(of: own.base))
        if found?["ifname"]?.string != Self.link || found?["mtu"] != .int(mtu) || found?["operstate"]?.string == "DOWN"
        {
            try await create(mtu: mtu, inner: own.base)
        }
        // Otherwise packets for pods of unknown nodes would take the default route.
        try await run("ip", ["route", "replace", "\(pods)", "dev", Self.link, "metric", "1"])
        return mtu
    }

    /// Makes another machine a neighbour on the link, so that it can be a gateway.
    func add(_ peer: IPv4Address) async throws {
        let hardware = Self.hardwareAddress(of: peer)
        try await run("bridge", ["fdb", "replace", hardware, "dev", Self.link, "dst", "\(peer)"])
        try await run("ip", ["neighbour", "replace", "\(peer)", "lladdr", hardware, "dev", Self.link])
    }

    /// Forgets a machine; entries that remain are harmless, since they are right for whoever gets its address.
    func remove(_ peer: IPv4Address) async {
        _ = try? await run("ip", ["neighbour", "delete", "\(peer)", "dev", Self.link])
        _ = try? await run("bridge", ["fdb", "delete", Self.hardwareAddress(of: peer), "dev", Self.link])
    }

    /// The address comes last, since it marks the link as complete.
    private func create(mtu: Int, inner: IPv4Address) async throws {
        _ = try? await run("ip", ["link", "delete", Self.link])
        let link = ["link", "add", Self.link, "address", Self.hardwareAddress(of: address), "mtu", "\(mtu)", "up"]
        try await run(
            "ip",
            link + ["type", "vxlan", "id", "1", "dstport", "8472", "local", "\(address)", "nolearning"]
        )
        try await run("ip", ["address", "add", "\(inner)/32", "dev", Self.link])
    }

    private static func hardwareAddress(of machine: IPv4Address) -> String {
        let bytes: [UInt8] = [0x02, 0x57] + withUnsafeBytes(of: machine.number.bigEndian) { [UInt8]($0) }
        return bytes.map { [$0].hex }.joined(separator: ":")
    }

    @discardableResult
    private func run(_ program: String, _ arguments: [String]) async throws -> String {
        try await runner.run(
            Command(program, arguments),
            failing: "pod-tunnel-failed",
            hint: "use an image whose kernel has the module vxlan, and let nothing else use UDP port 8472"
        )
    }
}
