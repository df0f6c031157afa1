// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import Subprocess
import SystemPackage
import Testing

@testable import CommandTesting

/// moto with a cluster that kops' own Terraform has built, and with kops' store; see `Tests/servers/kops`.
struct KopsAccount: Sendable {
    static let isAvailable =
        AddonCorpus.folder != nil
        && (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").contains {
            FileManager.default.isExecutableFile(atPath: "\($0)/micromamba")
        }
    static let remedy: Comment = "the corpus or micromamba is missing; see CONTRIBUTING.md"

    let cluster: String
    /// A snapshot of a real etcd.
    let snapshot: [UInt8]
    private(set) var endpoint: String

    static func with(_ name: String, _ body: @Sendable (KopsAccount) async throws -> Void) async throws {
        _ = try await Subprocess.run(
            .path(AWSBench.tools.appending("python")),
            arguments: [inRepository("Tests/servers/kops"), "serve", name],
            input: .inputWriter,
            output: .sequence,
            error: .discarded
        ) { server in
            let result: Result<Void, any Error>
            do {
                let line = try await server.standardOutput.strings().first { _ in true }
                let words = try #require(line, "Tests/servers/kops serve \(name) has failed").split(
                    whereSeparator: \.isWhitespace
                )
                let account = KopsAccount(
                    cluster: String(words[2]),
                    snapshot: try [UInt8](Data(contentsOf: URL(filePath: "\(words[1])/snapshot.db"))),
                    endpoint: "http://127.0.0.1:\(words[0])"
                )
                result = .success(try await body(account))
            } catch {
                result = .failure(error)
            }
            try await server.standardInputWriter.finish()
            try result.get()
        }
    }

    /// Runs a trial on a copy of the account.
    func trying(_ body: (KopsScene) async throws -> Void) async throws {
        var copy = self
        copy.endpoint = "http://127.0.0.1:\(try await ask("fork"))"
        try await AddonCorpus.withRepository { try await body(KopsScene(copy, addons: $0)) }
        _ = try await copy.ask("end")
    }

    /// All that a takeover may change, by moto's own account.
    func state() async throws -> Set<String> { try await Set(ask("details").split(separator: "\n").map(String.init)) }

    private func ask(_ path: String) async throws -> String {
        let response = try await CurlClient().send(HTTPRequest(url: "\(endpoint)/\(path)"))
        try #require(response.status == 200)
        return String(decoding: response.body, as: UTF8.self)
    }
}
