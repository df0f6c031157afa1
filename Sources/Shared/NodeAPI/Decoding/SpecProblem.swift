// SPDX-License-Identifier: Apache-2.0
import Core

/// A problem in a document, with its location and remedy.
public struct SpecProblem: Sendable, Hashable, CustomStringConvertible {
    /// What decisions go by, so that the words can change.
    package enum Kind: Sendable, Equatable {
        /// kops' API has no such field.
        case unknownField
        /// The field is refused, whatever its value.
        case unsupported
        /// The field takes only such values, in words that follow "must be".
        case wrongValue(expected: String)
        case other
    }

    package private(set) var kind = Kind.other
    /// The location.
    public let path: SpecPath
    /// What is wrong, such as `is not an IPv4 network`.
    public let message: String
    /// What to do, such as `use 10.0.0.0/8`; `nil` if the message is enough.
    public let remedy: String?

    /// Creates a problem from its parts.
    public init(_ path: SpecPath, _ message: String, remedy: String? = nil) {
        self.path = path
        self.message = message
        self.remedy = remedy
    }

    /// Compares what a user reads.
    public static func == (first: Self, second: Self) -> Bool {
        first.path == second.path && first.message == second.message && first.remedy == second.remedy
    }

    /// Hashes the location and the message.
    public func hash(into hasher: inout Hasher) {
        hasher.combine(path)
        hasher.combine(message)
    }

    /// `path: message; remedy`, on one line.
    public var description: String {
        let place = path.parts.isEmpty ? "" : "\(path): "
        return place + message + (remedy.map { "; \($0)" } ?? "")
    }
}

/// All problems of a document that cannot be used.
public struct SpecError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The object, such as `Cluster demo.example.com`.
    public let subject: String
    /// At least one problem, in the order of the fields.
    public let problems: [SpecProblem]

    /// Creates an error from its parts.
    public init(subject: String, problems: [SpecProblem]) {
        self.subject = subject
        self.problems = problems
    }

    /// One line per problem.
    public var description: String { problems.map { "\(subject): \($0)" }.joined(separator: "\n") }
}

extension SpecProblem {
    package init(_ kind: Kind, at path: SpecPath, _ message: String, remedy: String? = nil) {
        self.init(path, message, remedy: remedy)
        self.kind = kind
    }

    /// Says `must be EXPECTED, found FOUND`.
    package init(_ path: SpecPath, mustBe expected: String, found: String? = nil, remedy: String? = nil) {
        let message = "must be \(expected)" + (found.map { ", found \($0)" } ?? "")
        self.init(.wrongValue(expected: expected), at: path, message, remedy: remedy)
    }

    /// Says `"VALUE" is not EXPECTED`.
    package init(_ path: SpecPath, value: String, isNot expected: String, remedy: String? = nil) {
        self.init(.wrongValue(expected: expected), at: path, "\"\(value)\" is not \(expected)", remedy: remedy)
    }

    /// The problem of a field that is refused, whatever its value.
    package static func unsupported(_ path: SpecPath, _ message: String, remedy: String? = nil) -> SpecProblem {
        SpecProblem(.unsupported, at: path, message, remedy: remedy)
    }

    /// The problem of an unknown field, with the closest known name as the remedy.
    package static func unknown(_ name: String, among known: [String], at path: SpecPath) -> SpecProblem {
        unknown(at: path, meaning: Spelling.nearest(to: name, in: known))
    }

    package static func unknown(at path: SpecPath, meaning near: String?) -> SpecProblem {
        SpecProblem(.unknownField, at: path, "unknown field", remedy: near.map { "did you mean \($0)?" } ?? "remove it")
    }
}

extension SpecError: PossibleDamage {
    package var isDamage: Bool { true }
}
