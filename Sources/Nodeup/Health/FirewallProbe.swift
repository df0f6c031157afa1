// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS

/// Looks for the rules that nobody writes again after a firewall's reload.
struct FirewallProbe {
    /// kube-proxy writes all its rules again when this chain is gone, but a flush leaves it there.
    private static let proxyCanary = "KUBE-PROXY-CANARY"

    let context: ProbeContext

    func symptoms() async throws -> [Symptom] {
        let entry = try await rules("nat", "PREROUTING") ?? ""
        return try await serviceSymptoms(entry) + hostPortSymptoms(entry) + metadataSymptoms()
    }

    private static func iptables(_ table: String, _ words: [String]) -> Command {
        Command("iptables", ["--wait=5", "-t", table] + words, timeout: .seconds(20))
    }

    /// The rules of a chain; `nil` if there is no such chain.
    func rules(_ table: String, _ chain: String) async throws -> String? {
        let command = Self.iptables(table, ["-S", chain])
        let result = try await context.runner.result(of: command)
        guard result.code <= 1 else { throw command.failure(result, code: "command-failed", .transient) }
        return result.code == 0 ? result.text : nil
    }

    private func loss(of purpose: String, _ command: Command) -> Symptom {
        let failure = Failure(
            .transient,
            code: "rules-lost",
            "iptables has lost the rules for \(purpose)",
            hint: "run \(context.nodeupApply)"
        )
        return Symptom(lossOf: purpose, failure) { [runner = context.runner] _ in try await runner.run(command) }
    }

    private func serviceSymptoms(_ entry: String) async throws -> [Symptom] {
        guard !entry.contains("-j KUBE-SERVICES"), try await rules("mangle", Self.proxyCanary) != nil else { return [] }
        // kube-proxy looks at the first table, and then waits for the chain to leave the others.
        let script = "for table in filter nat mangle; do iptables --wait=5 -t $table -X \(Self.proxyCanary); done"
        return [loss(of: "Services", Command("sh", ["-c", script]))]
    }

    private func hostPortSymptoms(_ entry: String) async throws -> [Symptom] {
        let chain = "CNI-HOSTPORT-DNAT"
        let present = entry.contains("-j \(chain)") ? try await rules("nat", chain) ?? "" : ""
        return try await PodAttachment.all(on: context.node).filter { !present.contains($0.sandbox) }.compactMap {
            pod in
            try pod.portMapping().map { loss(of: "the hostPort of sandbox \(pod.sandbox.prefix(12))", $0) }
        }
    }

    private func metadataSymptoms() async throws -> [Symptom] {
        guard let rule = context.required.metadataRule?.table.first,
            try await !context.runner.findsRule(Self.iptables("raw", ["-C"] + rule))
        else { return [] }
        return [loss(of: "keeping pods from the metadata service", Self.iptables("raw", ["-I"] + rule))]
    }
}
