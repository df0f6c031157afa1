// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import CommandTesting

/// What cloud-init makes of the user-data is in the cases debian-13 and cloud-init.
@Suite struct UserDataTests {
    private let export = "export user-data demo.example.com --instance-group nodes --host 10.0.0.7"

    private func decoded(_ base64: some StringProtocol) throws -> Data {
        try #require(Data(base64Encoded: String(base64), options: .ignoreUnknownCharacters))
    }

    @Test func aPathThatCannotBeWrittenEnrollsNobody() async throws {
        let bench = try await Bench.withMetal()
        #expect(
            await bench.run("\(export) --out /no/such/user-data").exited(1).text.contains("cannot write to /no/such")
        )
        #expect(try await bench.store.list(ClusterLayout(clusterName: "demo.example.com").joinTickets()).isEmpty)
    }

    /// Launches a worker with a script of its own, and returns how `replace` has ended.
    private func launch(_ content: String, on bench: inout Bench) async throws -> Bench.Result {
        let part: JSONValue = ["name": "own.sh", "type": "text/x-shellscript", "content": .string(content)]
        let group = try await JSONValue(
            parsing: Array(bench.succeed("get ig nodes --name demo.example.com -o json").utf8)
        )
        let changed = SampleSpecs.setting(["spec", "additionalUserData"], to: [part], in: group)
        bench.files["FILE"] = String(decoding: try JSONEncoder().encode(changed), as: UTF8.self)
        bench.cloud = TestCloud(isReal: true)
        let result = await bench.run("replace -f FILE")
        if result.code == 0 { try await bench.succeed("update cluster demo.example.com --yes") }
        return result
    }

    @Test("a part of the operator's reaches the machine byte for byte, or is refused") func additional() async throws {
        var bench = try await Bench.withCluster(
            "--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)"
        )
        let content = [
            "#!/bin/sh", #"' " \ $(id) {{BOOT_CONFIG}}"#, "", "Größe 日本語 e\u{301} \r", "--kopslite-part",
            "Content-Type: text/cloud-boothook", "--kopslite-part--", String(repeating: "x", count: 16 << 10), "\n",
        ].joined(separator: "\n")
        try #require(await launch(content, on: &bench).code == 0)
        let parts = await bench.cloud.userData.components(separatedBy: "\n--kopslite-part")
        try #require(parts.count == 4)
        #expect(try decoded(parts[2].components(separatedBy: "\n\n")[1]) == Data(content.utf8))

        let refused = try await launch("#!/bin/sh\r\ntrue\r\n", on: &bench)
        #expect(refused.notes.contains("spec.additionalUserData[0].content: has the line ends of Windows"))
    }

    @Test("a seed holds a valid join document, and no access key") func seed() async throws {
        let folder = NSTemporaryDirectory() + "seed-\(UUID())"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try Data("an access key".utf8).write(to: URL(fileURLWithPath: "\(folder)/node"))
        var bench = try await Bench.withMetal()
        bench.environment["KOPSLITE_MACHINE_CREDENTIALS"] = folder
        bench.files["KEY"] = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n"
        func read(_ name: String) throws -> String { try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8) }
        let line = "\(export) --format nocloud --out \(folder) --credentials-url https://a.example/k?it's&$(id)"

        try await bench.succeed(line)
        let first = try read("meta-data")
        try await bench.succeed("\(line) --apt-repository https://a.example/apt --apt-key KEY")
        #expect(try read("meta-data") != first, "cloud-init would not run a second time")

        let config = try read("user-data")
        #expect(config.contains("deb [signed-by=/etc/apt/keyrings/kopslite.asc] https://a.example/apt ./"))
        let script = try String(decoding: decoded(config.matches(of: /content: (\S+)/)[2].1), as: UTF8.self)
        #expect(script.contains(#"link='https://a.example/k?it'\''s&$(id)'"#))
        let text = try #require(script.firstMatch(of: /(?s)<<'JOIN_DOCUMENT'\n(.*)\nJOIN_DOCUMENT\n/)).1
        let document = try JoinDocument(verifying: Array(text.utf8), now: bench.now)
        try await JoinTicket(of: document, in: bench.store).check()
        #expect(document.credentials == nil)
    }

    @Test("what user-data cannot hold is refused before a machine is recorded", .tier(.integration)) func refusals()
        async throws
    {
        var bench = try await Bench.withMetal()
        bench.files = [
            "KEY": "-----BEGIN PGP PUBLIC KEY BLOCK-----\n", "SECRET": "-----BEGIN PGP PRIVATE KEY BLOCK-----\n",
        ]
        let urls = [
            "https://a.example/\"", "https://a.example/\nb", "https://größe.example/", "https://a:b@c.example/",
        ]
        let refusals =
            [
                ("--credentials SECRET", "cannot hold an access key"),
                ("--credentials-url http://a.example/", "use https://"),
                ("--apt-repository https://a.example/ --apt-key SECRET", "not a public key"),
            ] + urls.map { ("--credentials-url \($0)", "cannot hold this URL") }
            + urls.map { ("--apt-key KEY --apt-repository \($0)", "cannot hold this URL") }
        for (options, reason) in refusals {
            let result = await bench.run("\(export) --out \(NSTemporaryDirectory())/never-written \(options)")
            #expect(result.code == 1 && result.notes.contains(reason), "\(options): \(result.text)")
        }
        #expect(try await bench.hostNames == [])
    }
}
