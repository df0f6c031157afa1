// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import Glibc
import HTTP
import NodeOS
import NodeTesting
import PKI
import SystemPackage
import TestSupport
import Testing

/// Everything that can break during a download, with the expected class, code and remedy.
@Suite struct FaultTableTests {
    static let rows = answers + connections + assets + files

    @Test("each fault has the expected class, code and remedy", .tier(.tasks), arguments: rows)
    func fault(_ row: Fault<TestServer>) async throws {
        try await TestServer.run { try await row.check(on: $0) }
    }

    @Test(
        "each TLS fault has the expected class, code and remedy",
        .tier(.integration),
        arguments: [
            Fault<TestServer>("an authority nobody knows", .permanent, "tls-untrusted", "trust the CA") {
                server in
                try await server.download("https://127.0.0.1:\(server.port)/ok/f")
            },
            Fault<TestServer>("a server that speaks no TLS to one that does", .transient, "connection-broken", "check")
            {
                try await $0.download("http://127.0.0.1:\($0.port)/ok/f")
            },
        ]
    )
    func secureFault(_ row: Fault<TestServer>) async throws {
        let authority = try KeysetGenerator.certificateAuthority(name: "ca", commonName: "ca", now: Date())
        let profile = CertificateProfile(commonName: "api", ipAddresses: ["127.0.0.1"], usages: [.server])
        let certificate = try CertificateIssuer(keyset: authority).issue(profile, now: Date())
        try await TestServer.run(authority: authority, certificate: certificate) { try await row.check(on: $0) }
    }

    @Test func thereAreEnough() {
        #expect(Self.rows.count >= 28 && Set(Self.rows.map(\.description)).count == Self.rows.count)
    }

    @Test(.tier(.integration)) func aServerThatAsksToBeLeftAloneIs() async throws {
        try await TestServer.run { server in
            for (asked, expected) in [("7", Duration.seconds(7)), ("3600", .seconds(30)), ("soon", .zero)] {
                let clock = ImmediateClock()
                let fetcher = AssetFetcher(
                    cache: server.directory.appending("cache"),
                    http: CurlClient(),
                    clock: clock,
                    rounds: 2
                )
                let file = RemoteFile(name: "f", sha256: noDigest, sources: ["\(server.url)/later/\(asked)"])
                await #expect(throws: FetchError.self) { try await fetcher.fetch([file]) }
                #expect(clock.sleeps.count == 1 && clock.sleeps.allSatisfy { $0 >= expected && $0 <= .seconds(30) })
            }
        }
    }
}
