// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import SystemPackage

/// Asks whether the machine still has its address, and passes packets on to its pods.
struct NetworkProbe {
    /// The subject of a lost address.
    static let address = "address"

    let context: ProbeContext
    private var node: any NodeReader { context.node }

    func symptoms() async throws -> [Symptom] {
        var symptoms = try await addressSymptoms()
        for key in context.required.switches where try await node.sysctl(key) != "1" {
            let failure = Failure(
                .permanent,
                code: "forwarding-off",
                "pods cannot be reached, since \(key) is not 1",
                hint: "run \(context.nodeupApply)"
            )
            symptoms.append(Symptom(.fault(after: .zero), of: key, failure))
        }
        let host = context.inputs.config.network.apiHost
        if let task = context.required.hosts, try await node.text(at: "/etc/hosts")?.contains(host) != true {
            let failure = Failure(
                .transient,
                code: "hosts-entry-lost",
                "/etc/hosts has lost \(host)",
                hint: "run \(context.nodeupApply)"
            )
            symptoms.append(Symptom(lossOf: host, failure) { try await task.converge(on: $0) })
        }
        return symptoms + (try await bridgeSymptoms())
    }

    private func addressSymptoms() async throws -> [Symptom] {
        let boot = context.inputs.boot
        guard IPv4Address(boot.address) != nil, try await !node.hasAddress(boot.address) else { return [] }
        // What an enrolled machine needs depends on the other machines.
        let isEnrolled = !context.inputs.config.facts.launching.providesMachines
        let remedy = isEnrolled ? "see kopslite validate cluster \(boot.clusterName)" : context.replacement
        let failure = Failure(
            .permanent,
            code: AgentFailure.lostAddressCode,
            "no link of this machine has its address \(boot.address)",
            hint:
                "if it is a copy of another machine, switch it off; otherwise give it that address again, or \(remedy)"
        )
        // A copy needs the time to find out that it is one.
        return [Symptom(.fault(after: .seconds(45)), of: Self.address, failure)]
    }

    private func bridgeSymptoms() async throws -> [Symptom] {
        let bridge = CNIConfiguration.bridge
        let folder = FilePath("/sys/class/net").appending(bridge)
        let pods = try await PodAttachment.all(on: node).filter(\.isOnOwnBridge)
        let ports = try await node.list(folder.appending("brif")).map(\.legible)
        let isDown = try await node.table(folder.appending("operstate")) == [["down"]]
        return pods.filter { isDown || !ports.contains($0.link) }.map { pod in
            let failure = Failure(
                .transient,
                code: "pod-detached",
                "the link \(pod.link) of a pod is not connected to \(bridge)",
                hint: "run \(context.nodeupApply)"
            )
            return Symptom(lossOf: pod.link, failure) { [runner = context.runner] node in
                let creation =
                    try await node.status(of: folder) == nil ? [["link", "add", bridge, "type", "bridge"]] : []
                for arguments in creation + pod.bridging { try await runner.run(Command("ip", arguments)) }
            }
        }
    }
}
