// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS
import SystemPackage

/// The last CNI plugin of a new pod, which puts it into the table before any of its containers starts.
///
/// It needs neither the service nor the API server.
///
/// - Source: the CNI specification 0.4.0.
struct PolicyPlugin {
    static let path = NodePaths.cniBinaries.appending(CNIConfiguration.policyPlugin)
    /// How long a pod waits after a boot for the policies that have come while the machine was off.
    static let patience = Duration.seconds(30)

    let filter: PolicyFilter
    let clock: any Clock<Duration>

    /// Returns the result of the plugins before it.
    ///
    /// - Throws: If the pod would be open although it should not; kubelet then tries again.
    func add(_ configuration: JSONValue, environment: [String: String]) async throws -> JSONValue {
        guard let result = configuration["prevResult"], let sandbox = environment["CNI_CONTAINERID"],
            let text = result["ips"]?[0]?["address"]?.string,
            let address = IPv4Address(String(text.prefix { $0 != "/" }))
        else {
            throw Failure(
                .permanent,
                code: "cni-request-invalid",
                "no pod was named",
                hint: "only a runtime calls this"
            )
        }
        let arguments = environment["CNI_ARGS", default: ""].split(separator: ";").map { pair in
            JSONValue.array(pair.split(separator: "=", maxSplits: 1).map { .string(String($0)) })
        }
        let record: JSONValue = ["cniArgs": .array(arguments), "result": result]
        let name = LocalPod.recordName(sandbox: sandbox, link: environment["CNI_IFNAME"] ?? "")
        try await filter.makeFolder()
        try await filter.node.write(note: record, to: CNIConfiguration.policyFolder.appending(name))
        let waited = clock.stopwatch()
        while try await filter.node.status(of: KnownPolicies.current) == nil {
            guard waited() < Self.patience else {
                if try await filter.node.status(of: KnownPolicies.kept) != nil { break }
                throw Failure(
                    .waiting,
                    code: "policies-unknown",
                    "this machine has not yet read whether there are NetworkPolicies",
                    hint: "see journalctl -u nodeup-network"
                )
            }
            try await clock.sleep(for: .milliseconds(20))
        }
        let renewal = await Result(awaiting: { try await filter.renew() })
        // The service reports a failure, which holds up only the pods that depend on the table.
        guard try await filter.wanted()?.isolates(address) != false else { return result }
        try renewal.get()
        // In a connection of the address's former pod, it would be judged as that end.
        for end in ["--orig-src", "--reply-src"] {
            let deletion = Command("conntrack", ["--delete", end, "\(address)"], outputLimit: 256 << 20)
            let outcome = try await filter.runner.result(of: deletion)
            // It also exits with 1 if there was none.
            guard outcome.code == 0 || outcome.lastErrors.contains(" 0 flow entries") else {
                throw deletion.failure(outcome, code: "command-failed", .transient)
            }
        }
        return result
    }
}
