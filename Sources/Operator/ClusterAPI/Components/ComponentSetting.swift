// SPDX-License-Identifier: Apache-2.0
import Core

/// What a row of ``Schema/Field`` says about a setting of one of Kubernetes' components.
///
/// The row has the name `-` if only `extraArgs` or `extraConfig` can name the setting. It may have these words:
///
/// | Word | Meaning |
/// |---|---|
/// | `--NAME`, `config=PATH`, `variable=NAME` | Its flag, its key in the component's configuration, or its variable. |
/// | `alsoConfig` | Besides the flag, kubelet's configuration has a key of the field's name. |
/// | `elsewhere` | Other code reads the field by its name. |
/// | `from=MINOR`, `until=MINOR` | The first and the last release that has it. |
/// | `gate=NAME:MINOR` | The feature gate that it needs before that release. |
/// | `file`, `repeat` | The value names a file, or each element is a flag of its own. |
/// | `beside=A,B` | The elements that the flag has in any case. |
/// | `oneOf=A\|B`, `range=LEAST...MOST`, `rule=NAME` | Its ``FlagRule``, if its kind says too little; `MOST` may be left out. |
/// | `orEmpty` | After a rule: the component takes the empty text for its default. |
/// | `keys=NAME` | The rule for the keys of a map. |
/// | `ours=A\|B` | The product relies on it, so only these values are accepted. |
/// | `remedy: PHRASE` | What to do instead, if the value is not ours or the release no longer has the setting. |
/// | `idle: REASON` | It is harmless and has no effect. |
package struct ComponentSetting: Sendable {
    package internal(set) var field: String?
    package private(set) var flag, key, variable: String?
    package private(set) var kind: FlagTable.Kind
    package private(set) var minors = 0...Int.max
    package private(set) var gate: (name: String, before: Int)?
    package private(set) var namesFile = false
    package private(set) var beside: [String] = []
    package private(set) var ours: [String]?
    package private(set) var isIdle = false
    /// The remedy, or the reason why it is idle.
    package private(set) var remark = ""
    private(set) var rule, keyRule: FlagRule?
    private var isAlsoKey = false

    /// Whether its value reaches the component.
    package var takesEffect: Bool { ours == nil && !isIdle && minors.overlaps(KubernetesVersion.supportedMinors) }

    /// The key at the top of the component's configuration that has the setting, or has it below itself.
    var topKey: String? { isAlsoKey ? field : key?.cut(at: ".").head }

    init(kind: Schema.Kind) {
        switch kind {
        case .bool: self.kind = .bool
        case .int: self.kind = .int
        case .texts: self.kind = .list
        case .map: self.kind = .map
        case .any, .anys, .object, .list, .lists: self.kind = .document
        case .text, .textOrInt, .duration, .quantity: self.kind = .text
        }
    }

    /// Returns whether the notation has the word; `value` is what follows its `=` or its colon.
    mutating func take(_ word: String, _ value: String?) -> Bool {
        guard let value else { return take(word) }
        switch word {
        case "config": key = value
        case "variable": variable = value
        case "from":
            guard let first = Int(value), first <= minors.upperBound else { return false }
            minors = first...minors.upperBound
        case "until":
            guard let last = Int(value), last >= minors.lowerBound else { return false }
            minors = minors.lowerBound...last
        case "gate":
            let (name, minor) = value.cut(at: ":")
            guard let before = Int(minor ?? "") else { return false }
            gate = (name, before)
        case "beside": beside = value.parts(between: ",")
        case "oneOf": rule = .one(among: value.parts(between: "|"))
        case "range":
            guard let numbers = FlagRule.number(in: value) else { return false }
            rule = numbers
        case "rule" where FlagRule.named[value] != nil: rule = FlagRule.named[value]
        case "keys" where FlagRule.named[value] != nil: keyRule = FlagRule.named[value]
        case "ours": ours = value.parts(between: "|")
        case "remedy:": remark = value
        case "idle:": (isIdle, remark) = (true, value)
        default: return false
        }
        return true
    }

    private mutating func take(_ word: String) -> Bool {
        switch word {
        case _ where word.hasPrefix("--"): flag = word.cut(at: "--").tail
        case "alsoConfig": isAlsoKey = true
        case "elsewhere": break
        case "file": namesFile = true
        case "repeat": kind = .flags
        case "orEmpty" where rule != nil: rule = rule?.orEmpty
        default: return false
        }
        return true
    }

    var isList: Bool { kind == .list || kind == .flags || !beside.isEmpty }

    /// The elements of its flag's value.
    package func elements(of argument: String) -> [String] {
        argument.split(separator: separator).map(String.init)
    }

    var separator: String { kind == .flags ? "\n" : "," }
}
