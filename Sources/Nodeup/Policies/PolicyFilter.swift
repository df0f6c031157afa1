// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import KubeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Loads the ``PolicyTable`` into the kernel, for the service and for the CNI plugin in turn.
struct PolicyFilter {
    /// What has been loaded last; it exists only while there should be a table.
    static let loaded = CNIConfiguration.policyFolder.appending("table.nft")
    private static let next = CNIConfiguration.policyFolder.appending("next.nft")

    let node: any NodeWriter
    let runner: any CommandRunner
    /// Asks the kernel whether it has the table.
    var isLoaded: () throws -> Bool = { try FilterTable(PolicyTable.name).hasRules(in: PolicyTable.bridgeChain) }
    /// The folder whose lock is held.
    var lock = CNIConfiguration.policyFolder

    func makeFolder() async throws {
        try await node.makeDirectory(CNIConfiguration.policyFolder, attributes: FileAttributes(mode: 0o700))
    }

    /// Whether the kernel lacks a table that it should have, as after a firewall's reload.
    func isLost() async throws -> Bool { try await node.status(of: Self.loaded) != nil && !isLoaded() }

    /// The table for the stored policies and the pods that are here now; `nil` if no policies have been read yet.
    func wanted() async throws -> PolicyTable? {
        guard let known = try await KnownPolicies.stored(on: node) else { return nil }
        return PolicyTable(known, pods: known.isEmpty ? [] : try await LocalPod.all(on: node))
    }

    /// Loads that table unless it has been loaded; `again` also undoes what others have changed in it.
    func renew(again: Bool = false) async throws {
        let folder = try FileDescriptor.open(lock, .readOnly, options: .closeOnExec)
        defer { try? folder.close() }
        while flock(folder.rawValue, LOCK_EX | LOCK_NB) != 0 {
            guard errno == EWOULDBLOCK else { throw Errno(rawValue: errno) }
            try await Task.sleep(for: .milliseconds(5))
        }
        guard let table = try await wanted() else { return }
        let former = try await node.readIfPresent(Self.loaded)
        guard let text = table.text else {
            guard former != nil else { return }
            try await load(PolicyTable.removal)
            return try await node.remove(Self.loaded)
        }
        if try again || former != Array(text.utf8) || !isLoaded() {
            try await load(text)
            try await node.rename(Self.next, to: Self.loaded)
        }
        try await filterBridge()
    }

    private func load(_ text: String) async throws {
        try await node.write(Array(text.utf8), to: Self.next, attributes: FileAttributes(mode: 0o600))
        try await Self.nft(["--file", Self.next.string], with: runner)
    }

    static func nft(_ arguments: [String], with runner: any CommandRunner) async throws {
        do {
            let hint = "the kernel needs nftables with conntrack and fib; see \(next)"
            try await runner.run(Command("nft", arguments), failing: "policies-not-loaded", hint: hint)
        } catch let failure as Failure where failure.code == "command-not-found" {
            throw Failure(.waiting, code: "nft-missing", "the machine has no nft", hint: "install the package nftables")
        }
    }

    /// The bridge's own switches hold whatever the sysctls `net.bridge.bridge-nf-call-*` say.
    private func filterBridge() async throws {
        let bridge = CNIConfiguration.bridge
        for option in ["nf_call_iptables", "nf_call_ip6tables"]
        where try await node.table(FilePath("/sys/class/net/\(bridge)/bridge/\(option)")) == [["0"]] {
            try await runner.run(Command("ip", ["link", "set", bridge, "type", "bridge", option, "1"]))
        }
    }
}
