// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterState
import Core
import Subprocess
import SystemPackage

/// A command of the operator's that keeps keyrings, as git's credential helpers keep passwords.
///
/// It is run by the shell with `get CLUSTER`, which prints the keyring or nothing, and with `store CLUSTER`, which reads it.
struct KeyringHelper: KeyringVault {
    static let variable = "KOPSLITE_KEYRING_HELPER"

    let command: String
    let cluster: String

    /// The command may have a secret in it.
    func place() -> String { "the helper of \(Self.variable)" }

    func read() async throws -> VaultEntry? {
        let bytes = try await run("get", input: [])
        return bytes.allSatisfy { $0 <= 32 } ? nil : VaultEntry(bytes: bytes, version: bytes.sha256)
    }

    /// Only a helper that compares `KOPSLITE_KEYRING_REPLACES` with what it has can rule out a race altogether.
    func write(_ bytes: [UInt8], replacing entry: VaultEntry?) async throws -> Bool {
        guard try await read() == entry else { return false }
        _ = try await run("store", input: bytes, replacing: entry?.version)
        guard let stored = try await read(), stored != entry || entry?.bytes == bytes else {
            throw CommandFailure("\(place()) does not return what it was given", remedy: "check its store and get")
        }
        return (try? JSONValue(parsing: stored.bytes)) == (try JSONValue(parsing: bytes))
    }

    private func run(_ verb: String, input: [UInt8], replacing digest: String? = nil) async throws -> [UInt8] {
        let result = try await Trace.program("\(place()) \(verb) \(cluster)") {
            try await Subprocess.run(
                .path("/bin/sh"),
                arguments: ["-c", "\(command) \"$@\"", "sh", verb, cluster],
                environment: .inherit.updating(["KOPSLITE_KEYRING_REPLACES": digest ?? ""]),
                input: .array(input),
                output: .bytes(limit: 1 << 20),
                error: .currentStandardError
            )
        } status: {
            if case .exited(let code) = $0.terminationStatus { Int(code) } else { 128 }
        }
        guard result.terminationStatus.isSuccess else {
            throw CommandFailure(
                "\(place()) has failed to \(verb) the keyring of \(cluster)",
                remedy: "see its messages above; if it has no keyring, get has to succeed and print nothing"
            )
        }
        return result.standardOutput
    }
}
