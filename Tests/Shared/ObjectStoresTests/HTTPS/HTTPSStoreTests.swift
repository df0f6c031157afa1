// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP
import NodeTesting
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ObjectStores

@Suite struct HTTPSStoreTests {
    /// Serves a published cluster with a real nginx.
    private func serve(_ body: @Sendable (Int, FileStore) async throws -> Void) async throws {
        let directory = TemporaryFile.file()
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        let files = try FileStore(url: "file://\(directory.path())")
        try await TestEnvironment.serve("nginx", [TestPaths.tools.appending("nginx").string, directory.path()]) {
            try await body($0, files)
        }
    }

    private func store(_ port: Int, _ path: String = "") throws -> HTTPSStore {
        try HTTPSStore(
            url: "http://127.0.0.1:\(port)\(path)",
            context: StoreContext(http: CurlClient(), environment: [:], clock: SimulatedClock())
        )
    }

    @Test(.tier(.integration)) func aGenerationIsReadThroughAWebServer() async throws {
        try await serve { port, files in
            let layout = ClusterLayout(clusterName: "a.example.com")
            let key = SigningKey(notAfter: .distantFuture)
            let now = Date(timeIntervalSince1970: 0)
            try await GenerationWriter(store: files, layout: layout, signers: [key], author: "a@b")
                .publish(objects: ["nodes/nodes.json": [1, 2]], previous: nil, message: "m", now: now)
            let reader = GenerationReader(store: try store(port), layout: layout, trust: HeadTrust([key.trusted]))
            let generation = try await reader.current()
            #expect(try await generation.object(named: "nodes/nodes.json") == [1, 2])
            #expect(try await store(port).read(StoreKey("a.example.com/nothing")) == nil)
        }
    }

    @Test(.tier(.integration)) func listsAreWhatAnIndexSays() async throws {
        try await serve { port, files in
            let store = try store(port)
            let missing = await #expect(throws: StoreError.self) { try await store.list(StoreKey("dir")) }
            #expect(missing?.code == "store-unlistable")
            try await files.write(Array("[\"b\", \"a/c\"]".utf8), to: StoreKey("dir/index.json"), when: .absent)
            #expect(try await store.list(StoreKey("dir")).map(\.description) == ["dir/a/c", "dir/b"])
            try await files.write(Array("[\"../b\"]".utf8), to: StoreKey("dir/index.json"), when: .always)
            await #expect(throws: StoreError.self) { try await store.list(StoreKey("dir")) }
        }
    }

    private static let credentials =
        "[https://host]\ntoken = ann~secret\nauthorities = \(Data("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n".utf8).base64EncodedString())\n"

    /// The error of a read from a server that has signed its own certificate, and the path of the credentials file.
    private func read(with bytes: [UInt8]?, isPiped: Bool = false) async throws -> (error: String?, path: String) {
        let file = TemporaryFile.file()
        defer { try? FileManager.default.removeItem(at: file) }
        if let bytes, !isPiped { try Data(bytes).write(to: file) }
        let http = ScriptedHTTP { request in
            guard request.identity != nil else { throw FetchError(.permanent, code: "tls-untrusted", "self-signed") }
            return HTTPResponse(status: request.headers.contains { $0.1 == "Bearer ann~secret" } ? 404 : 401)
        }
        var context = StoreContext(http: http, environment: ["KOPSLITE_CREDENTIALS": file.path()])
        if isPiped { context.pipedCredentials = bytes }
        do { _ = try await HTTPSStore(url: "https://host/", context: context).read(StoreKey("a")) } catch {
            return ("\(error)", file.path())
        }
        return (nil, file.path())
    }

    @Test func credentialsAreReadAsToolsWriteThem() async throws {
        let units = Array(("\u{FEFF}" + Self.credentials.replacing("\n", with: "\r\n")).utf16)
        let little: [UInt8] = units.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        let big: [UInt8] = units.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
        for bytes in [little, big, Array(Self.credentials.replacing("host]", with: "host/]").utf8)] {
            #expect(try await read(with: bytes).error == nil)
        }
        #expect(try await read(with: Array(Self.credentials.utf8), isPiped: true).error == nil)
    }

    @Test func aCredentialsFileThatIsOfNoUseIsNamed() async throws {
        let text = Self.credentials
        let wrapped = "\(text.dropLast(25))\n\(text.suffix(25))"
        let faulty: [String?] = [
            nil, "", wrapped, text.replacing("host", with: "other"), text.replacing("~secret", with: "~sec\nret"),
        ]
        for text in faulty {
            let (error, path) = try await read(with: text.map { Array($0.utf8) })
            #expect(error?.contains(path) == true && error?.contains("ann~") == false, "\(error ?? "")")
        }
    }

    @Test func aFullDiskIsNamed() async throws {
        let http = ScriptedHTTP { _ in HTTPResponse(status: 507) }
        var context = StoreContext(http: http, environment: [:], clock: SimulatedClock())
        context.pipedCredentials = Array(Self.credentials.utf8)
        let store = try HTTPSStore(url: "https://host", context: context)
        let error = await #expect(throws: StoreError.self) {
            try await store.write([1], to: StoreKey("a"), when: .always)
        }
        #expect(error?.hint?.contains("disk is full") == true)
    }

    @Test func nothingIsWritten() async throws {
        let store = try HTTPSStore(
            url: "https://host/dir",
            context: StoreContext(http: ScriptedHTTP { _ in .init(status: 200) }, environment: [:])
        )
        let written = await #expect(throws: StoreError.self) {
            try await store.write([1], to: StoreKey("a"), when: .always)
        }
        let removed = await #expect(throws: StoreError.self) { try await store.remove(StoreKey("a"), when: .always) }
        #expect(written?.code == "store-read-only" && removed?.code == "store-read-only")
    }

    @Test(
        .tier(.integration),
        arguments: [("/denied", "store-denied"), ("/busy", "store-unreadable"), ("/reset", "store-unreadable")]
    )
    func faultsOfARealServerAreNamed(_ path: String, _ code: String) async throws {
        try await serve { port, _ in
            let error = await #expect(throws: StoreError.self) { try await store(port, path).read(StoreKey("a")) }
            #expect(error?.code == code, "\(error.map { "\($0)" } ?? "")")
        }
    }

    @Test(.tier(.integration)) func aThrottledAnswerIsWhole() async throws {
        try await serve { port, files in
            let bytes = [UInt8](repeating: 7, count: 120_000)
            try await files.write(bytes, to: StoreKey("big"), when: .absent)
            #expect(try await store(port, "/slow").read(StoreKey("big"))?.bytes == bytes)
        }
    }

    @Test(arguments: [
        "http://example.com/x", "https://user@host/x", "https://host/../x", "https://host/x?y=z", "https:///x",
    ])
    func addressesThatCannotBeTrustedAreRefused(_ url: String) {
        #expect {
            _ = try HTTPSStore(url: url)
        } throws: { error in
            (error as? StoreError)?.code == "store-url-invalid"
        }
    }
}
