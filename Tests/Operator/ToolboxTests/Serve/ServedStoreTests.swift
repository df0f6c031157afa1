// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import Synchronization
import Testing
import Toolbox

@testable import ClusterState
@testable import CommandTesting

@Suite struct ServedStoreTests {
    private let server: ServedStore

    init() throws { server = try ServedStore() }

    private func code(_ body: () async throws -> Any?) async -> String? {
        do { _ = try await body() } catch { return (error as? StoreError)?.code ?? "\(error)" }
        return nil
    }

    @Test(arguments: StoreContract.Law.allCases)
    func keepsTheLaws(_ law: StoreContract.Law) async throws {
        try await StoreContract(server.client(server.admin()), writers: 4, rounds: 2).check(law)
    }

    @Test func operatorsLearnThatTheDiskFillsUp() async throws {
        let space = try #require(try await StoreSpace.of(server.client(server.admin())))
        #expect(space.size > 0 && space.free <= space.size)
        #expect(StoreSpace(size: 10 << 30, free: 1 << 30).warning?.contains("1024 of 10240 MiB free") == true)
        #expect(StoreSpace(size: 100 << 30, free: 6 << 30).warning == nil)
    }

    @Test func aLostAnswerIsNoConflictUnlessSomebodyElseHasWon() async throws {
        let (store, key) = (try await server.client(server.admin()), try StoreKey("a"))
        server.losesAnswer.withLock { $0 = true }
        let version = try await store.write([1], to: key, when: .absent)
        #expect(try await store.read(key) == StoredObject(bytes: [1], version: version))
        #expect(await code { try await store.write([1], to: key, when: .absent) } == "store-conflict")
        server.losesAnswer.withLock { $0 = true }
        #expect(await code { try await store.write([2], to: key, when: .absent) } == "store-conflict")
    }

    @Test func aMachineHasOnlyItsOwnAccessUntilItIsRevoked() async throws {
        let store = try await server.client(server.grant("rack2 --role node --cluster a.b"))
        for key in ["a.b/status/rack2/nodeup.json", "a.b/join/node/rack2.json"] {
            try await store.write([1], to: StoreKey(key), when: .always)
        }
        for key in ["a.b/head", "a.b/status/rack1/x", "a.b/join/node/rack1.json", "c.d/status/rack2/x"] {
            #expect(await code { try await store.write([1], to: StoreKey(key), when: .always) } == "store-denied")
        }
        #expect(await code { try await store.read(StoreKey("a.b/private/control-plane/x")) } == "store-denied")
        #expect(await code { try await store.list(StoreKey("a.b/private/node")) } == "store-denied")
        #expect(await code { try await store.remove(StoreKey("a.b/head"), when: .always) } == "store-denied")
        #expect(try await store.read(StoreKey("a.b/head")) == nil)
        #expect(await Bench().run("toolbox store revoke rack2 --cluster a.b --directory \(server.path)").code == 0)
        #expect(await code { try await store.read(StoreKey("a.b/head")) } == "credentials-refused")
    }

    @Test(arguments: ["rack2", nil]) func theAdviceRevokesADeletedMachinesToken(machine: String?) async throws {
        let store = try await server.client(server.grant("rack2 --role node --cluster a.b"))
        let other = try await server.client(server.grant("rack2 --role node --cluster x.a.b"))
        let advice = TokenAdvice.revoking(machine, of: "a.b", store: ServedStore.url)
        let command = try #require(Remedy.commands(in: advice ?? "").first)
        try await Bench().succeed(command.replacing("DIR", with: server.path))
        #expect(await code { try await store.read(StoreKey("a.b/head")) } == "credentials-refused")
        #expect(try await other.read(StoreKey("x.a.b/head")) == nil)
    }

    @Test func revokingAllFailsForAWrongNameOrDirectory() async throws {
        for options in ["--cluster A.b --directory \(server.path)", "--cluster a.b --directory \(server.path)/objects"]
        {
            #expect(await Bench().run("toolbox store revoke --all \(options)").code != 0)
        }
    }

    @Test func aTokenGoesOnlyToItsStoreAndOnlyEncrypted() async throws {
        let credentials = try await server.admin()
        let plain = "http://127.0.0.1"
        for (url, file) in [
            ("https://other.example.com", credentials), (plain, credentials.replacing(ServedStore.url, with: plain)),
        ] {
            let store = try server.client(file, url: url)
            #expect(await code { try await store.read(StoreKey("a")) } == "credentials-refused")
            #expect(await code { try await store.write([], to: StoreKey("a"), when: .always) } == "store-read-only")
        }
        #expect(server.requests.withLock { $0.map(\.headers.count) } == [0, 0])
        _ = try await server.client(credentials).read(StoreKey("a"))
        #expect(server.requests.withLock { $0.last?.followsRedirects } == false)
    }

    @Test func hostileRequestsChangeNothing() async throws {
        let token = try #require(try await server.admin().split(whereSeparator: \.isWhitespace).last)
        try FileManager.default.createSymbolicLink(atPath: server.path + "/objects/link", withDestinationPath: "..")
        let good = [
            "REQUEST_METHOD": "PUT", "PATH_INFO": "/a", "CONTENT_LENGTH": "1", "HTTP_AUTHORIZATION": "Bearer \(token)",
        ]
        let tokens = ["", "admin", "admin~", "\(token)0", "../tokens/\(token)", "x\(token)"]
        let paths = [
            "", "/", "ab", "/../tokens/x", "/a//b", "/a\nb", "/a/index.json", "/.kopslite-tmp-a", "/a/b.json/c",
            String(repeating: "/a", count: 17), "/" + String(repeating: "a", count: 256),
        ]
        var rows: [(String, String?, Int)] = [
            ("HTTP_AUTHORIZATION", nil, 401), ("REQUEST_METHOD", "POST", 405), ("CONTENT_LENGTH", "2", 400),
            ("CONTENT_LENGTH", nil, 400), ("HTTP_IF_MATCH", "*", 400), ("HTTP_IF_NONE_MATCH", "\"a\"", 400),
            ("PATH_INFO", "/link/tokens/x", 409),
        ]
        rows += tokens.map { ("HTTP_AUTHORIZATION", "Bearer \($0)", 401) }
        rows += paths.map { ("PATH_INFO", $0, 400) }
        for (name, value, status) in rows {
            var variables = good
            variables[name] = value
            #expect(try await server.reply(variables, body: [1]).status == status, "\(name)=\(value ?? "")")
        }
        let large = [UInt8](repeating: 0, count: StoredObject.sizeLimit + 1)
        #expect(try await server.reply(good, body: large).status == 413)
        #expect(try FileManager.default.contentsOfDirectory(atPath: server.path + "/objects") == ["link"])
        #expect(try FileManager.default.contentsOfDirectory(atPath: server.path + "/tokens") == ["admin"])
        #expect(try await server.reply(good, body: [1]).status == 204)
        #expect(try !String(contentsOfFile: server.path + "/tokens/admin", encoding: .utf8).contains(token.suffix(64)))
    }

    @Test(arguments: [
        ("admin --role operator", "already has a token"), ("a --role node", "without --cluster"),
        ("a --role operator --cluster a.b", "with --cluster"), ("* --role node --cluster a.b", "cannot hold a token"),
        ("a --role node --cluster *", "not a cluster's name"), ("a --role operator --certificate both", "private key"),
    ])
    func doubtfulGrantsAreRefused(_ arguments: String, _ reason: String) async throws {
        _ = try await server.admin()
        var bench = Bench()
        bench.files["both"] = "-----BEGIN CERTIFICATE-----\n-----BEGIN PRIVATE KEY-----\n"
        let result = await bench.run("toolbox store grant \(arguments) --directory \(server.path) --url https://a")
            .exited(1)
        #expect(result.output.isEmpty && result.notes.contains(reason), "\(result.notes)")
    }
}
