// SPDX-License-Identifier: Apache-2.0
package import Core

/// One of a few words in a specification.
package protocol SpecChoice: SpecValue, CaseIterable, RawRepresentable<String> {}

extension SpecChoice {
    package static var shape: String { allCases.map { "\"\($0.rawValue)\"" }.joined(separator: " or ") }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        if let choice = value.string.flatMap(Self.init(rawValue:)) { return choice }
        problems.append(SpecProblem(path, mustBe: shape, found: value.shape))
        return nil
    }

    package var encoded: JSONValue { .string(rawValue) }
}
