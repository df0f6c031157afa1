// SPDX-License-Identifier: Apache-2.0

/// Why an attempt failed; shared by the engine, the agents and the CLI.
///
/// ``chain`` prints each cause once, so a `message` never repeats its cause.
public struct Failure: Error, Sendable, CustomStringConvertible {
    /// Whether and when to try again.
    public enum Class: String, Sendable, Codable {
        /// Trying again cannot help: somebody has to change something.
        case permanent
        /// Trying again may help.
        case transient
        /// Something it depends on does not exist yet.
        case waiting
    }

    /// Whether and when to try again.
    public var kind: Class
    /// A stable identifier in kebab case, such as `package-not-found`.
    public var code: String
    /// What was attempted, on what, and what went wrong.
    public var message: String
    /// The remedy, if known.
    public var hint: String?
    /// The generation to which the remedy advises a revert; `nil` if it does not.
    package var revertTo: Int?
    /// The underlying error.
    public var cause: (any Error)?

    /// Creates a failure.
    public init(
        _ kind: Class,
        code: String,
        _ message: String,
        hint: String? = nil,
        cause: (any Error)? = nil
    ) {
        self.kind = kind
        self.code = code
        self.message = message
        self.hint = hint
        self.cause = cause
    }

    /// The message without its causes.
    public var description: String { message }

    /// The message and all its causes, joined by `: `.
    public var chain: String {
        guard let cause else { return message }
        let rest = (cause as? Failure)?.chain ?? "\(cause)"
        return "\(message): \(rest)"
    }
}
