// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Notices that an add-on's agent has lost its chain of iptables, and restarts its container so that it writes the chain again.
///
/// A chain is lost only if it has been seen beside the agent's present containers. So an agent that is starting, that writes no
/// rules, or that writes them where this machine's iptables does not look, is neither restarted nor a fault.
struct AddonChainProbe {
    /// It has the IDs of the containers beside which each chain was last seen, until the next boot.
    private static let notes: FilePath = "/run/kopslite/monitor"

    let context: ProbeContext

    func symptoms() async throws -> [Symptom] {
        var symptoms: [Symptom] = []
        for chain in context.inputs.config.addonChains ?? [] {
            if let found = try await symptom(of: chain) { symptoms.append(found) }
        }
        return symptoms
    }

    private func symptom(of chain: AddonChain) async throws -> Symptom? {
        let note = Self.notes.appending("chain-\(chain.name)")
        let noted = Self.identifiers(in: try await context.node.text(at: note) ?? "")
        // A flush leaves the chain, but no jump to it. An agent that renews its rules keeps a jump to the chain under a prefix.
        let jumps = try await FirewallProbe(context: context).rules(chain.table, chain.hook) ?? ""
        let isPresent = jumps.contains(chain.name)
        guard isPresent || !noted.isEmpty else { return nil }
        let containers = try await self.containers(of: chain)
        guard !containers.isEmpty else { return nil }

        let failure = Failure(
            .transient,
            code: "rules-lost",
            "iptables has lost the rules for \(chain.container)",
            hint: "delete this machine's pod in \(chain.namespace) that has the container \(chain.container)"
        )
        switch (isPresent, containers.isSubset(of: noted)) {
        case (true, false):
            var symptom = Symptom(.maintenance, of: note.string, failure)
            symptom.repair = { node in
                try await node.makeDirectory(Self.notes, attributes: FileAttributes(mode: 0o755))
                let text = containers.sorted().joined(separator: "\n")
                try await node.write([UInt8](text.utf8), to: note, attributes: FileAttributes(mode: 0o600))
            }
            return symptom
        case (false, true):
            return Symptom(lossOf: chain.name, failure) { [context] _ in
                try await AddonChainProbe(context: context).stop(containers)
            }
        default:
            return nil
        }
    }

    private var isDocker: Bool { context.inputs.config.containerRuntime == .docker }

    /// The agent's containers, including those that have ended.
    private func containers(of chain: AddonChain) async throws -> Set<String> {
        let labels: [(key: String, value: String)] = [
            ("io.kubernetes.pod.namespace", chain.namespace), ("io.kubernetes.container.name", chain.container),
        ]
        if isDocker {
            let filters: [String] = labels.map { "--filter=label=\($0.key)=\($0.value)" }
            return try await ask(["ps", "--all", "--quiet"] + filters)
        }
        let filters: [String] = labels.map { "labels.\"\($0.key)\"==\"\($0.value)\"" }
        return try await ask(["containers", "list", "--quiet", filters.joined(separator: ",")])
    }

    /// kubelet then starts a new container in the same pod.
    private func stop(_ containers: Set<String>) async throws {
        let listing: [String] = isDocker ? ["ps", "--quiet"] : ["tasks", "list", "--quiet"]
        let killing: [String] = isDocker ? ["kill"] : ["tasks", "kill"]
        let running = try await ask(listing)
        for container in running.intersection(containers).sorted() {
            _ = try await ask(killing + ["--signal=SIGTERM", container])
        }
    }

    private func ask(_ words: [String]) async throws -> Set<String> {
        let arguments: [String] = isDocker ? words : ["--namespace=k8s.io"] + words
        let command = Command(isDocker ? "docker" : "ctr", arguments, timeout: .seconds(20))
        return Self.identifiers(in: try await context.runner.run(command))
    }

    private static func identifiers(in text: String) -> Set<String> {
        Set(text.split(separator: "\n").map { String($0) })
    }
}
