// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation
import Testing

@testable import CommandTesting

extension Bench {
    /// The same world for a program that is called kops.
    var asKops: Bench {
        var bench = self
        bench.environment["KOPSLITE_COMPAT"] = "kops"
        return bench
    }

    /// The output of a command that has to succeed.
    @discardableResult
    func output(of line: String, source: SourceLocation = #_sourceLocation) async throws -> String {
        let result = await run(line)
        try #require(result.code == 0, "\(line): \(result.text)", sourceLocation: source)
        return result.output
    }

    /// As in scripts, the objects of kops' dry run are put in brackets.
    func json(of line: String) async throws -> JSONValue {
        let text = try await output(of: line + " -o json")
        let lacksBrackets = environment["KOPSLITE_COMPAT"] == "kops" && line.hasPrefix("create cluster")
        return try JSONValue(parsing: Array((lacksBrackets ? "[\(text)]" : text).utf8))
    }

    /// Runs a test on a published cluster that the environment names, with a home directory.
    static func atHome(_ body: (inout Bench, String) async throws -> Void) async throws {
        let home = NSTemporaryDirectory() + "home-\(UUID())"
        try FileManager.default.createDirectory(atPath: home, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: home) }
        var bench = try await withGeneration()
        bench.environment["HOME"] = home
        bench.environment["KOPS_CLUSTER_NAME"] = "demo.example.com"
        try await body(&bench, home)
    }
}
