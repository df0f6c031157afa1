// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeBuilders

/// A condition of this machine's Node, which is true while there is a problem.
///
/// Far more people can read Nodes than the state store. So it never has an error's own text, which may quote a program's
/// output, but only its code and its remedy.
struct NodeCondition: Sendable, Equatable {
    let type: String
    let isTrue: Bool
    let reason, message: String

    static func all(for health: MachineHealth, of inputs: NodeInputs, at now: Date) -> [Self] {
        let cluster = inputs.boot.clusterName
        func told(_ kind: MachineHealth.Problem.Kind, _ text: String) -> String? {
            guard let problem = health.problem, problem.kind == kind else { return nil }
            let remedy = printable(problem.failure.hint, without: Array(inputs.secrets.values))
            return "[\(problem.failure.code)] \(text)" + (remedy.isEmpty ? "" : "; \(remedy)")
        }
        let failure = told(.failure, "nodeup has failed; for the cause, run kopslite validate cluster \(cluster)")
        let drift =
            "the machine differs in \(Count.of(health.driftedTasks, "task")); see kopslite get drift \(cluster),"
            + " and run nodeup apply on the machine to repair it"
        let overdue = health.certificates.filter { $0.isOverdue(at: now) }.min { $0.end < $1.end }.map {
            "\($0.path) is valid until \($0.end.formatted(.iso8601)); see journalctl -u nodeup-renew -u kubelet"
        }
        let drain = told(.drain, "a change needs the node to be drained or replaced")
        let fault = health.faults.first.map {
            "[\($0.code)] the machine does not work; \(printable($0.hint, without: Array(inputs.secrets.values)))"
        }
        return [
            Self(NodeConditionType.nodeupFailed, failure, else: "NodeupConverged", "nodeup reports no failure"),
            Self("MachineDrifted", health.driftedTasks > 0 ? drift : nil, else: "NoDrift", "no drift is known"),
            Self(NodeConditionType.drainPending, drain, else: "NoDrainPending", "no change waits for a drain"),
            Self("CertificateNotRenewed", overdue, else: "CertificatesCurrent", "no renewal is overdue"),
            Self(NodeConditionType.unhealthy, fault, else: "NoFault", "nodeup knows of no fault"),
            Self(
                NodeConditionType.rebootRequired,
                health.reboot,
                else: "NoRebootRequired",
                "no update waits for a reboot"
            ),
        ]
    }

    init(_ type: String, _ problem: String?, else reason: String, _ message: String) {
        self.type = type
        isTrue = problem != nil
        self.reason = isTrue ? type : reason
        self.message = problem ?? message
    }

    /// One bounded line, without the lines of the machine's secrets and without URLs that may hold credentials.
    private static func printable(_ text: String, without secrets: [[UInt8]]) -> String {
        let mark = "[redacted]"
        let lines = secrets.flatMap { String(decoding: $0, as: UTF8.self).split(whereSeparator: \.isNewline) }
        let hidden = lines.filter { $0.count >= 6 }.sorted { $0.count > $1.count }
        let words = hidden.reduce(text) { $0.replacing($1, with: mark) }.split { $0.isWhitespace || $0 < " " }
        let shown: [String] = words.map { word in
            word.contains("://") && word.contains(where: "@?".contains) ? mark : String(word)
        }
        return String(shown.joined(separator: " ").prefix(600))
    }
}
