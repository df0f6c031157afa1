// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
package import StateStore

/// The one way from what a machine has written to what a command believes of it.
///
/// Numbers are bounded by the reports' own decoders.
package enum MachineReport {
    /// In bytes; the longest reports of a real machine have a twentieth of it.
    private static let sizeLimit = 1 << 20
    /// The longest text, in bytes.
    private static let textLimit = 4096
    /// How many reasons and warnings of one machine are shown.
    private static let findingLimit = 32

    /// An agent's status; `nil` unless it can be read, and speaks for the machine and the role of its writer.
    package static func status(in object: StoredObject, at key: StoreKey, withSpans: Bool = false) -> AgentStatus? {
        guard let bytes = bounded(object.bytes), var report = try? AgentStatus(parsing: bytes, withSpans: withSpans),
            key.parts.dropFirst(2) == [report.instance, "\(report.agent).json"]
        else { return nil }
        let names = [report.instanceGroup, report.kubernetesVersion ?? ""] + (report.keysetRevisions ?? [:]).keys
        guard names.allSatisfy({ $0.isEmpty || isName($0) }) else { return nil }
        if let health = report.health {
            report.health?.reasons = Array(health.reasons.prefix(findingLimit))
            report.health?.warnings = Array(health.warnings.prefix(findingLimit))
        }
        // Agents of 0.5.0 name that generation only in their words.
        if report.featureLevel == FeatureLevel.predecessor,
            let words = report.failure?.hint.firstMatch(of: /revert (\d+) --name/)
        {
            report.failure?.revertTo = Int(words.1)
        }
        guard object.isFromWorker else { return report }
        guard report.agent == "nodeup", report.role != .controlPlane else { return nil }
        report.turn = nil
        report.backups = nil
        report.stamps = nil
        report.gossiped = nil
        report.isStandingBy = nil
        report.finishRefusals = nil
        report.finishAcceptances = nil
        report.keysetRevisions = nil
        return report
    }

    /// A report of drift; `nil` unless it can be read, and speaks for the machine of its writer.
    static func drift(in object: StoredObject, of machine: String) -> DriftReport? {
        let report = bounded(object.bytes).flatMap { try? DriftReport(parsing: $0) }
        return report?.instance == machine ? report : nil
    }

    /// Whether a machine could have written a report there; its name becomes part of commands to paste.
    static func isPlace(_ key: StoreKey) -> Bool { key.parts.count > 3 && key.parts.dropFirst(2).allSatisfy(isName) }

    private static func isName(_ text: String) -> Bool {
        text.utf8.count <= 253 && !text.hasPrefix("-") && FlagRule.consists(text, of: "-._:+")
    }

    /// The JSON with short texts, none of which begins a line of its own, in which it could imitate a remedy.
    private static func bounded(_ report: [UInt8]) -> [UInt8]? {
        guard report.count <= sizeLimit else { return nil }
        var run = 0
        for byte in report {
            run = byte == UInt8(ascii: "\"") ? 0 : run + 1
            // JSON can only have line feeds as escapes, and few reports have any.
            guard byte == UInt8(ascii: "\\") || run > textLimit else { continue }
            return try? bounded(JSONValue(parsing: report)).encoded()
        }
        return report
    }

    private static func bounded(_ value: JSONValue) -> JSONValue {
        switch value {
        case .string(let text): .string(bounded(text))
        case .array(let items): .array(items.map { bounded($0) })
        case .object(let members):
            .object(Dictionary(members.map { (bounded($0.key), bounded($0.value)) }) { first, _ in first })
        default: value
        }
    }

    private static func bounded(_ text: String) -> String {
        let line = text.utf8.prefix(textLimit).map { $0 == UInt8(ascii: "\n") ? UInt8(ascii: " ") : $0 }
        return String(decoding: line, as: UTF8.self) + (text.utf8.count > textLimit ? "…" : "")
    }
}
