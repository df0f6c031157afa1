// SPDX-License-Identifier: Apache-2.0
public import Core
import HTTP

/// A row in a table of faults: what is broken, and what the failure must say.
///
/// The fault is injected into real code; a row never throws the expected failure itself.
public struct Fault<Bench: Sendable>: Sendable, CustomStringConvertible {
    /// The difference between the expected failure and the actual one.
    public struct Mismatch: Error, CustomStringConvertible {
        /// The row, the difference, and the failure.
        public let description: String
    }

    /// What is broken.
    public let description: String
    private let kind: Failure.Class
    private let code: String
    private let hint: String
    private let attempt: @Sendable (Bench) async throws -> Void

    /// Creates a row.
    ///
    /// - Parameters:
    ///   - description: What is broken.
    ///   - kind: The expected class.
    ///   - code: The expected code.
    ///   - hint: A part of the expected hint.
    ///   - attempt: Injects the fault and triggers it.
    public init(
        _ description: String,
        _ kind: Failure.Class,
        _ code: String,
        _ hint: String,
        attempt: @escaping @Sendable (Bench) async throws -> Void
    ) {
        self.description = description
        self.kind = kind
        self.code = code
        self.hint = hint
        self.attempt = attempt
    }

    /// Injects the fault and checks the resulting failure.
    ///
    /// - Throws: ``Mismatch``.
    public func check(on bench: Bench) async throws {
        let failure: Failure
        do {
            try await attempt(bench)
            throw Mismatch(description: "\(description): nothing failed")
        } catch let mismatch as Mismatch {
            throw mismatch
        } catch {
            failure = try Self.failure(error, description)
        }
        for complaint in complaints(about: failure) {
            let text = "\(failure.kind.rawValue) \(failure.code): \(failure.chain); hint: \(failure.hint ?? "none")"
            throw Mismatch(description: "\(description): \(complaint)\n\(text)")
        }
    }

    private static func failure(_ error: any Error, _ description: String) throws -> Failure {
        switch error {
        case let failure as Failure: return failure
        case let error as FetchError:
            let kind: Failure.Class = error.isTransient ? .transient : .permanent
            return Failure(kind, code: error.code, error.message, hint: error.hint)
        default: throw Mismatch(description: "\(description): not a Failure: \(error)")
        }
    }

    private func complaints(about failure: Failure) -> [String] {
        var complaints: [String] = []
        if failure.kind != kind { complaints.append("expected the class \(kind.rawValue)") }
        if failure.code != code { complaints.append("expected the code \(code)") }
        if failure.hint?.contains(hint) != true { complaints.append("expected a hint with \"\(hint)\"") }
        if failure.chain.contains("\n") { complaints.append("the message has several lines") }
        if let cause = failure.cause, failure.message.contains("\(cause)") {
            complaints.append("the message repeats its cause")
        }
        return complaints
    }
}
