// SPDX-License-Identifier: Apache-2.0
import Foundation

/// A path as kops' `set` takes it, such as `spec.etcdClusters[*].version` or `spec.nodeLabels["a.b/c"]`.
struct FieldPath: Sendable {
    enum Step: Sendable, Equatable {
        case key(String)
        case index(Int)
        /// Every element of a list.
        case each
    }

    let steps: [Step]

    /// Parses a path; `nil` if it is malformed.
    init?(_ text: some StringProtocol) {
        var steps: [Step] = []
        var rest = Substring("." + text)
        while !rest.isEmpty {
            guard let match = rest.prefixMatch(of: /\.([^.\[\]]+)|\[([^\[\]]+)\]/) else { return nil }
            steps.append(match.1.map { .key(String($0)) } ?? Self.step(inBrackets: match.2 ?? ""))
            rest = rest[match.range.upperBound...]
        }
        // Older releases of kops name the kind first.
        self.steps = [.key("cluster"), .key("instancegroup")].contains(steps[0]) ? Array(steps.dropFirst()) : steps
    }

    private static func step(inBrackets text: Substring) -> Step {
        if text == "*" { return .each }
        return Int(text).map(Step.index) ?? .key(text.trimmingCharacters(in: ["\""]))
    }
}
