// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import SystemPackage
import TestSupport
import Testing

@testable import CommandTesting

/// moto with a cluster that kops' own Terraform has built, and with kops' store; see `Tests/servers/kops`.
struct KopsAccount: Sendable {
    static let isAvailable =
        AddonCorpus.folder != nil
        && (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").contains {
            FileManager.default.isExecutableFile(atPath: "\($0)/micromamba")
        }
    static let remedy: Comment = "the corpus or micromamba is missing; see Tests/README.md"

    /// Whether the accounts that the program kops has built are at hand.
    static let hasDirect =
        AddonCorpus.folder.map { FileManager.default.fileExists(atPath: "\($0)/../kops-direct") } == true
    static let directRemedy: Comment = "optional: the corpus has no folder kops-direct; see Tests/README.md"

    let cluster: String
    /// A snapshot of a real etcd.
    let snapshot: [UInt8]
    private(set) var endpoint: String

    static func with(_ name: String, _ body: @Sendable (KopsAccount) async throws -> Void) async throws {
        try await ServerProcess.run(TestPaths.server("kops") + ["serve", name]) { server in
            let words = server.announcement.split(separator: " ")
            let account = KopsAccount(
                cluster: String(words[2]),
                snapshot: try [UInt8](Data(contentsOf: URL(filePath: "\(words[1])/snapshot.db"))),
                endpoint: try server.url
            )
            try await body(account)
        }
    }

    /// Runs a trial on a copy of the account.
    func trying(_ body: (KopsScene) async throws -> Void) async throws {
        try await MotoFork.run(of: endpoint) { address in
            var copy = self
            copy.endpoint = address
            try await AddonCorpus.withRepository { try await body(KopsScene(copy, addons: $0)) }
        }
    }

    /// All that a takeover may change, by moto's own account.
    func state() async throws -> Set<String> { try await Set(ask("details").split(separator: "\n").map(String.init)) }

    private func ask(_ path: String) async throws -> String {
        let response = try await CurlClient().send(HTTPRequest(url: "\(endpoint)/\(path)"))
        try #require(response.status == 200)
        return String(decoding: response.body, as: UTF8.self)
    }
}
