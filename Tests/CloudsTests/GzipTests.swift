// SPDX-License-Identifier: Apache-2.0
import Clouds
import Foundation
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite

@Suite struct GzipTests {
    /// What the system's gzip makes of the bytes.
    private func expanded(_ bytes: Data) throws -> Data {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID()).gz")
        try bytes.write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let (process, pipe) = (Process(), Pipe())
        process.executableURL = URL(fileURLWithPath: "/bin/gzip")
        process.arguments = ["--decompress", "--stdout", file.path]
        process.standardOutput = pipe
        try process.run()
        let output = try pipe.fileHandleForReading.readToEnd() ?? Data()
        process.waitUntilExit()
        #expect(process.terminationStatus == 0)
        return output
    }

    @Test("gzip expands every byte, length and distance", .tier(.integration)) func roundTrip() throws {
        // Each run repeats the one before, so lengths and distances grow; the first ones recur out of reach.
        let runs: [UInt8] = (0..<270).flatMap { length in (0..<length).map { UInt8($0 * 7 % 256) } }
        let word = Array("a word".utf8)
        let far: [UInt8] = [1000, 5000, 20000, 32762, 32763].flatMap { word + [UInt8](repeating: 0, count: $0) }
        for input in [[], [0xFF], runs, far + word] {
            #expect(try expanded(Data(Gzip.compress(input))) == Data(input))
        }
    }

    @Test("compressUserData gives machines the same script in fewer bytes") func userData() async throws {
        var bench = try await Bench.withCluster(
            "--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)"
        )
        var launched: [String] = []
        for value in [false, true] {
            bench.cloud = TestCloud(isReal: true)
            try await bench.succeed(
                "set ig nodes spec.compressUserData=\(value) --name demo.example.com",
                "update cluster demo.example.com --yes"
            )
            launched.append(await bench.cloud.userData)
        }
        let sections = launched[1].components(separatedBy: "\n\n")
        try #require(sections.count == 3 && sections[1].contains("Content-Type: application/x-gzip\n"))
        let encoded = sections[2].replacing("--kopslite-part--", with: "")
        let script = try expanded(#require(Data(base64Encoded: encoded, options: .ignoreUnknownCharacters)))
        let generation = /"minimumGeneration" : \d+/
        #expect(
            String(decoding: script, as: UTF8.self).replacing(generation, with: "")
                == launched[0].replacing(generation, with: "")
        )
        #expect(launched[1].utf8.count < launched[0].utf8.count)
    }
}
