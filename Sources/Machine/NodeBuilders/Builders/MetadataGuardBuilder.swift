// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks

/// Keeps pods away from a metadata service that would give them the machine's credentials.
struct MetadataGuardBuilder: NodeBuilder {
    static let service = "nodeup-metadata.service"

    /// The table `raw` comes before the rules of any pod network; port 53 stays open, since a name server has that address too.
    static let rule = "PREROUTING ! -i lo -d 169.254.169.254/32 -p tcp ! --dport 53 -j DROP"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard context.config.facts.metadataAnswersPods else { return [] }
        let iptables = "iptables -w -t raw"
        let definition = UnitText.render([
            (
                "Unit",
                [
                    "Description=Keep pods away from the metadata service",
                    "Before=\(context.runtimeService) \(KubeletBuilder.service)",
                ]
            ),
            (
                "Service",
                [
                    "Type=oneshot", "RemainAfterExit=yes",
                    "ExecStart=sh -c '\(iptables) -C \(Self.rule) 2> /dev/null || \(iptables) -I \(Self.rule)'",
                ]
            ),
            ("Install", ["WantedBy=multi-user.target"]),
        ])
        return [Declare.service(Self.service, definition: definition, after: [.package("iptables")], restartOn: [])]
    }
}
