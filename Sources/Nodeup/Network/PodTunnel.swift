// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// The VXLAN link through which pods reach other machines where the network between them knows nothing of pods.
///
/// A machine's hardware address on it follows from its IP address, so nothing has to be published or learned.
struct PodTunnel {
    static let link = "kopslite-vxlan"
    /// The outer IP, UDP and VXLAN headers, and the inner Ethernet header.
    static let overhead = 50
    private static let hint = "use an image whose kernel has the module vxlan, and let nothing else use UDP port 8472"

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

    /// Makes other machines neighbours on the link, so that they can be gateways.
    func add(_ peers: [IPv4Address], with batch: IPBatch) async throws {
        let forwards = peers.map { "fdb replace \(Self.hardwareAddress(of: $0)) dev \(Self.link) dst \($0)" }
        let neighbours = peers.map { "neighbour replace \($0) lladdr \(Self.hardwareAddress(of: $0)) dev \(Self.link)" }
        try await batch.run("bridge", forwards, failing: "pod-tunnel-failed", hint: Self.hint)
        try await batch.run("ip", neighbours, failing: "pod-tunnel-failed", hint: Self.hint)
    }

    /// Forgets machines; entries that remain are harmless, since they are right for whoever gets their addresses.
    func remove(_ peers: [IPv4Address], with batch: IPBatch) async {
        let neighbours = peers.map { "neighbour delete \($0) dev \(Self.link)" }
        let forwards = peers.map { "fdb delete \(Self.hardwareAddress(of: $0)) dev \(Self.link)" }
        try? await batch.run("ip", neighbours, failing: "pod-tunnel-failed", hint: Self.hint)
        try? await batch.run("bridge", forwards, failing: "pod-tunnel-failed", hint: Self.hint)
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
        try await runner.run(Command(program, arguments), failing: "pod-tunnel-failed", hint: Self.hint)
    }
}
