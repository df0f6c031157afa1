// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite struct NamedUserTests {
    private static let export = "export kubeconfig demo.example.com"

    private func withHome(_ body: (inout Bench, _ kubeconfig: () throws -> JSONValue) async throws -> Void) async throws
    {
        try await Bench.withOwnKeyring { bench in
            let home = try #require(bench.keyringDirectory)
            bench.environment["HOME"] = home
            try await body(&bench) {
                let text = try String(contentsOfFile: "\(home)/.kube/config", encoding: .utf8)
                return try #require(YamlDocument.all(in: text, file: "").first?.value["users"]?[0]?["user"])
            }
        }
    }

    /// Names stand in a certificate as they are.
    private func names(_ text: String, in pem: String?) -> Bool {
        let body = (pem ?? "").split(separator: "\n").filter { !$0.hasPrefix("-") }.joined()
        return Data(base64Encoded: body)?.range(of: Data(text.utf8)) != nil
    }

    @Test func aColleagueGetsACertificateOfTheirOwn() async throws {
        try await withHome { bench, user in
            try await bench.succeed("\(Self.export) --username ann --groups readers,ops")
            let pem = try user()["client-certificate-data"]?.string.flatMap { Data(base64Encoded: $0) }
                .map { String(decoding: $0, as: UTF8.self) }
            #expect(["ann", "readers", "ops"].allSatisfy { names($0, in: pem) } && !names("system:masters", in: pem))
            for options in ["--groups a", "--username system:node:a", "--username ann --admin", "--username="] {
                #expect(await bench.run("\(Self.export) \(options)").code == 1, "\(options)")
            }
        }
    }

    @Test(arguments: ["--admin", "--auth-plugin", "--username bob"], ["", "--auth-plugin"])
    func aColleagueReplacesNobody(own: String, option: String) async throws {
        try await withHome { bench, user in
            try await bench.succeed("\(Self.export) \(own)")
            let before = try user()
            let colleague = "\(Self.export) --username ann \(option)"
            let refusal = await bench.run(colleague)
            #expect(refusal.code == 1 && refusal.notes.contains("--kubeconfig FILE"), "\(refusal.text)")
            // Her own file can be renewed.
            let toFile = "\(colleague) --kubeconfig \(try #require(bench.keyringDirectory))/ann"
            #expect(try await !bench.succeed(toFile, toFile).contains("your kubectl"))
            #expect(try user() == before)
        }
    }

    @Test func thePluginKeepsTheProfileButNoSecret() async throws {
        try await withHome { bench, user in
            bench.environment["AWS_PROFILE"] = "work"
            bench.environment["AWS_SECRET_ACCESS_KEY"] = "hush"
            try await bench.succeed("\(Self.export) --auth-plugin")
            #expect(try user()["exec"]?["env"] == [["name": "AWS_PROFILE", "value": "work"]])
        }
    }

    @Test func thePluginIssuesCertificatesOnlyWhenItsCacheHasNone() async throws {
        try await withHome { bench, user in
            try await bench.succeed("\(Self.export) --admin", "\(Self.export) --auth-plugin")
            #expect(try user().object?.keys.sorted() == ["exec"])
            let command = try #require(user()["exec"]?["args"]?.array).compactMap(\.string).joined(separator: " ")
            let first = try await bench.succeed(command)
            let status = try JSONValue(parsing: Array(first.utf8))["status"]
            #expect(names("kopslite-admin:test@host", in: status?["clientCertificateData"]?.string))
            #expect(status?["expirationTimestamp"]?.string == (bench.now + 3600).formatted(.iso8601))

            bench.now += 3000
            _ = await bench.store.takeRequests()
            #expect(try await bench.succeed(command) == first)
            #expect(await bench.store.takeRequests().isEmpty)
            bench.now += 590
            #expect(try await bench.succeed(command) != first)
            try await bench.succeed("\(Self.export) --admin")
            #expect(try user()["exec"] == nil)
        }
    }
}
