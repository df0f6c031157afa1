// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// The values that a flag takes, beyond its type; with others, its component would not start.
///
/// Decoding does not apply these rules, so that a stored spec that breaks one can still be read and repaired.
package struct FlagRule: Sendable {
    /// Such as `true or false`.
    private let wanted: String
    let accepts: @Sendable (String) -> Bool

    init(_ wanted: String, accepts: @escaping @Sendable (String) -> Bool) {
        self.wanted = wanted
        self.accepts = accepts
    }

    /// The rule for a flag whose component takes the empty text for its default.
    var orEmpty: FlagRule { FlagRule(wanted) { [accepts] in $0.isEmpty || accepts($0) } }

    /// The problems of the flags in a section of a spec, such as `kubelet`; lists and maps are checked part by part.
    static func problems(of flags: [String: FlagValue], in section: String) -> [SpecProblem] {
        let type = Schema.kops.types["cluster"]?[section]?.type ?? section
        return flags.sorted { $0.key < $1.key }.flatMap { name, value -> [SpecProblem] in
            guard let field = Schema.kops.types[type]?[name], let rule = rule(of: field) else { return [] }
            let path = SpecPath("spec", section, name)
            switch value {
            case .list(let elements): return rule.problems(of: elements, at: path)
            case .map(let members):
                return members.sorted { $0.key < $1.key }.flatMap { key, member in
                    (field.setting?.keyRule ?? line).problems(of: key, at: path)
                        + rule.problems(of: member, at: path.key(key))
                }
            default: return rule.problems(of: value.argument, at: path)
            }
        }
    }

    /// The problem of a flag's value in `extraArgs`.
    static func problem(
        ofArgument text: String,
        for setting: ComponentSetting,
        in type: String,
        at path: SpecPath
    ) -> SpecProblem? {
        guard setting.takesEffect, setting.kind != .map else { return nil }
        let standard: FlagRule? =
            setting.kind == .bool ? truth : setting.kind == .int ? number(from: Int(Int32.min)) : nil
        let field = setting.field.flatMap { Schema.kops.types[type]?[$0] }
        let rule = field.flatMap(Self.rule) ?? setting.rule ?? standard
        return (setting.isList ? setting.elements(of: text) : [text]).flatMap { rule?.problems(of: $0, at: path) ?? [] }
            .first
    }

    private static func rule(of field: Schema.Field) -> FlagRule? { field.setting?.rule ?? standard(for: field.kind) }

    func problems(of texts: [String], at path: SpecPath) -> [SpecProblem] {
        texts.enumerated().flatMap { problems(of: $1, at: path.index($0)) }
    }

    func problems(of text: String, at path: SpecPath) -> [SpecProblem] {
        accepts(text) ? [] : [SpecProblem(path, mustBe: wanted, found: "\"\(text)\"")]
    }

    private static func standard(for kind: Schema.Kind) -> FlagRule? {
        switch kind {
        case .int: return number(from: 0)
        case .duration: return duration
        case .quantity: return quantity
        case .text, .texts: return line
        default: return nil
        }
    }

    /// The rules that a row can name with `rule=` and `keys=`.
    static let named = ofAmounts.merging(ofTexts) { own, _ in own }

    private static let ofAmounts: [String: FlagRule] = [
        "duration": duration, "quantity": quantity, "cpu": cpu, "memory": memory, "rate": rate, "truth": truth,
        "portRange": portRange, "address": address,
        "thresholds": pairs("memory.available<100Mi,nodefs.available<10%", around: "<", of: amount),
        "reclaims": pairs("memory.available=100Mi,nodefs.available=1%", around: "=", of: amount),
        "gracePeriods": pairs("memory.available=30s,nodefs.available=1m", around: "=", of: duration),
    ]

    private static let duration = FlagRule("a duration of 0 or more, such as 1m30s") { text in
        !text.hasPrefix("-") && GoText.isDuration(.string(text))
    }

    private static let quantity = FlagRule("a quantity of 0 or more, such as 100m or 512Mi") { text in
        !text.hasPrefix("-") && GoText.isQuantity(.string(text))
    }

    /// The bounds catch a missing or wrong suffix, such as 512m of memory.
    private static let cpu = FlagRule("a quantity between 1m and 256") { text in
        GoText.amount(text).map { $0 >= 0.001 && $0 <= 256 } == true
    }

    private static let memory = FlagRule("a quantity between 16Mi and 1Ti") { text in
        GoText.amount(text).map { $0 >= 0x1p24 && $0 <= 0x1p40 } == true
    }

    /// A quantity for kops, but the flag takes no suffix.
    private static let rate = FlagRule("a number above 0, such as 2.5") { text in
        text.allSatisfy { $0.isNumber || $0 == "." } && (Double(text) ?? 0) > 0
    }

    private static let amount = FlagRule("a quantity or a percentage") { text in
        guard text.hasSuffix("%") else { return FlagRule.quantity.accepts(text) }
        guard let share = Double(String(text.dropLast())) else { return false }
        return share >= 0 && share <= 100
    }

    /// As Go's `strconv.ParseBool` reads it.
    private static let truth = FlagRule("true or false") { text in
        ["true", "True", "TRUE", "t", "T", "1", "false", "False", "FALSE", "f", "F", "0"].contains(text)
    }

    private static let portRange = FlagRule("a range of ports such as 30000-32767") { GoText.ports($0) != nil }

    /// Of IPv6, only the characters are checked, and the empty text turns the server off.
    private static let address = FlagRule("an address such as 127.0.0.1 or 127.0.0.1:10249") { text in
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count < 3, !text.isEmpty else { return text.allSatisfy { $0.isHexDigit || "[:.]".contains($0) } }
        return IPv4Address(String(parts[0])) != nil && (parts.count == 1 || UInt16(parts[1]) != nil)
    }

    /// The rule for a range such as `1...32` or `1...`; one that begins at -1 has that for no limit.
    static func number(in range: String) -> FlagRule? {
        let (first, last) = range.cut(at: "...")
        guard let least = Int(first), let last else { return nil }
        return last.isEmpty ? number(from: least) : Int(last).map { number(from: least, to: $0) }
    }

    /// Kubernetes keeps most numbers in 32 bits.
    private static func number(from least: Int, to most: Int = Int(Int32.max)) -> FlagRule {
        FlagRule("between \(least) and \(most)") { text in
            guard let value = Int(text) else { return false }
            return value >= least && value <= most
        }
    }

    /// Eviction signals with values, separated by commas.
    private static func pairs(_ example: String, around sign: Character, of rule: FlagRule) -> FlagRule {
        FlagRule("a list such as \(example)") { text in
            let compact: String = text.filter { $0 != " " }
            return compact.split(separator: ",").allSatisfy { pair in
                let parts = pair.split(separator: sign)
                return parts.count == 2 && signal.accepts(String(parts[0])) && rule.accepts(String(parts[1]))
            }
        }
    }
}

extension ClusterCheck {
    func flagProblems() -> [SpecProblem] {
        let stated = cluster.spec
        let sections: [(name: String, flags: [String: FlagValue])] = [
            ("kubeAPIServer", stated.kubeAPIServer), ("kubeControllerManager", stated.kubeControllerManager),
            ("kubeProxy", stated.kubeProxy), ("kubeScheduler", stated.kubeScheduler), ("kubelet", stated.kubelet),
            ("masterKubelet", stated.controlPlaneKubelet),
        ]
        return sections.flatMap { FlagRule.problems(of: $0.flags, in: $0.name) } + componentChecks.flatMap(\.problems)
            + relationProblems()
            + FlagRule.problems(ofPackages: stated.packages, sysctls: stated.sysctlParameters)
    }
}
