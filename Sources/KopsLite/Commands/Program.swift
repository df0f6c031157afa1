// SPDX-License-Identifier: Apache-2.0
import Foundation

/// The operator's own programs, which share the terminal with this one.
enum Program {
    /// Runs a program from the `PATH` without a shell, and returns its exit status.
    static func run(_ arguments: [String], _ variables: [String: String]) async throws -> Int32 {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = ["--"] + arguments
        process.environment = ProcessInfo.processInfo.environment.merging(variables) { $1 }
        return try await withCheckedThrowingContinuation { continuation in
            process.terminationHandler = { continuation.resume(returning: $0.terminationStatus) }
            do { try process.run() } catch { continuation.resume(throwing: error) }
        }
    }
}
