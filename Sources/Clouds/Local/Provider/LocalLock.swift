// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import SystemPackage

enum LocalLock {
    /// Runs `body` while holding flock(2) on a directory, which leaves no lock file behind.
    ///
    /// - Throws: ``Failure`` `cloud-busy` if another process holds the lock; after waiting, the caller's plan would be
    ///   outdated.
    static func hold(_ directory: FilePath, _ body: () async throws -> Void) async throws {
        let file = try FileDescriptor.open(directory, .readOnly, options: [.directory, .closeOnExec])
        let isLocked = flock(file.rawValue, LOCK_EX | LOCK_NB) == 0
        do {
            guard isLocked else {
                throw Failure(
                    .transient,
                    code: "cloud-busy",
                    "another process is changing \(directory)",
                    hint: "wait until it has finished, then try again"
                )
            }
            try await body()
        } catch {
            try? file.close()
            throw error
        }
        try file.close()
    }

    /// Runs `body` while holding the lock, after waiting for it for up to 5 minutes.
    static func hold(_ directory: FilePath, waiting host: LocalHost, _ body: () async throws -> Void) async throws {
        var isDone = false
        let inTime = try await host.wait(.seconds(300)) {
            do {
                try await hold(directory, body)
                isDone = true
            } catch let failure as Failure where failure.code == "cloud-busy" {}
            return isDone
        }
        guard inTime else {
            throw Failure(
                .transient,
                code: "cloud-busy",
                "another process has been changing \(directory) for 5 minutes"
            )
        }
    }
}
