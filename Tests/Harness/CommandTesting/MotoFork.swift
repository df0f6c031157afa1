// SPDX-License-Identifier: Apache-2.0
import HTTP
import TestSupport
import Testing

/// Copies of an account on moto; a fork takes a fortieth of the time of a start.
enum MotoFork {
    /// The address of an account that nobody changes; its server ends with this process.
    private static let empty = Task {
        let addresses = AsyncThrowingStream<String, any Error> { continuation in
            Task {
                do {
                    try await ServerProcess.run(TestPaths.server("aws") + ["--preload"]) { server in
                        continuation.yield(try server.url)
                        await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
                    }
                } catch {
                    continuation.finish(throwing: error)
                }
            }
        }
        let address = try await addresses.first { _ in true }
        return try #require(address)
    }

    /// Runs a test with the address of an empty account.
    static func run(_ body: (String) async throws -> Void) async throws {
        try ServerProcess.requireTier()
        try await run(of: empty.value, body)
    }

    /// Runs a test with the address of a copy of an account.
    static func run(of original: String, _ body: (String) async throws -> Void) async throws {
        let response = try await CurlClient().send(HTTPRequest(url: "\(original)/fork"))
        try #require(response.status == 200)
        let copy = "http://127.0.0.1:\(String(decoding: response.body, as: UTF8.self))"
        // After an error, the copy ends with the original.
        try await body(copy)
        _ = try await CurlClient().send(HTTPRequest(url: "\(copy)/end"))
    }
}
