// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// What an absent `spec.encryptionConfig` means.
@Suite struct SecretEncryptionTests {
    private static let name = "demo.example.com"

    /// Publishes the field, or its absence, and returns whether API servers then encrypt.
    private func encrypts(_ value: Bool?, in bench: Bench) async throws -> Bool {
        let field = "cluster \(Self.name) spec.encryptionConfig"
        try await bench.succeed(value.map { "set \(field)=\($0)" } ?? "unset \(field)")
        return try await encrypts(after: "update cluster \(Self.name) --yes", in: bench)
    }

    private func encrypts(after command: String, in bench: Bench) async throws -> Bool {
        try await bench.succeed(command)
        return try await bench.repository.generations(of: Self.name).current().controlPlane()?.encryptsSecrets == true
    }

    private func declared() async throws -> Bench {
        try await Bench.withCluster("--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)")
    }

    @Test func onlyFalseTurnsItOff() async throws {
        let bench = try await declared()
        #expect(try await encrypts(nil, in: bench), "a new cluster")
        #expect(try await bench.repository.existing(Self.name).spec.encryptionConfig == nil)
        #expect(try await encrypts(true, in: bench))
        #expect(try await encrypts(nil, in: bench), "a file that is silent")
        #expect(try await !encrypts(false, in: bench))
        #expect(try await encrypts(after: "revert 1 --name \(Self.name) --yes", in: bench))
    }

    @Test func aClusterWithoutItStaysSoAndIsToldTheSteps() async throws {
        let bench = try await declared()
        let validate = "validate cluster \(Self.name)"
        #expect(try await !encrypts(false, in: bench))
        #expect(await !bench.run(validate).exited(2).text.contains("plain text"), "the spec has decided")
        #expect(try await !encrypts(nil, in: bench))
        let advice = await bench.run(validate).exited(2).text
        #expect(advice.contains("spec.encryptionConfig=true") && advice.contains("kubectl replace"), "\(advice)")
        #expect(try await encrypts(true, in: bench))
        #expect(
            try await encrypts(after: "revert 2 --name \(Self.name) --yes", in: bench),
            "nor does a revert's silence"
        )
    }
}
