// SPDX-License-Identifier: Apache-2.0
package import Core

/// What a field of ``CloudSettings`` may be, beyond the kind that ``Schema`` has checked.
package indirect enum SettingRule: Sendable {
    case any
    case number(ClosedRange<Int>)
    case oneOf([String])
    /// Text of a form, which is described by a noun and an example.
    case form(String, example: String, @Sendable (String) -> Bool)
    case each(SettingRule)
    /// An object, whose other fields are refused.
    case fields([String: SettingRule])
    /// A field that is refused with a remedy of its own.
    case refused(remedy: String)

    package func problems(of value: JSONValue, at path: SpecPath) -> [SpecProblem] {
        let text = value.scalarText ?? ""
        switch self {
        case .number(let range) where Int(text).map(range.contains) != true:
            return [SpecProblem(path, mustBe: "between \(range.lowerBound) and \(range.upperBound)", found: text)]
        case .oneOf(let words) where !words.contains(text):
            return [SpecProblem(path, mustBe: "\(words.joined(separator: " or "))", found: value.shape)]
        case .form(let noun, let example, let isValid) where !isValid(text):
            return [SpecProblem(path, mustBe: noun, found: value.shape, remedy: "use one such as \(example)")]
        case .each(let rule):
            return (value.array ?? []).enumerated().flatMap { rule.problems(of: $1, at: path.index($0)) }
        case .fields(let rules):
            return CloudSettings(value.object ?? [:]).values.sorted { $0.key < $1.key }.flatMap { name, member in
                rules[name]?.problems(of: member, at: path.key(name))
                    ?? [SpecProblem.unsupported(path.key(name), "is not supported", remedy: "remove it")]
            }
        case .refused(let remedy): return [SpecProblem.unsupported(path, "is not supported", remedy: remedy)]
        default: return []
        }
    }
}
