// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import StateStore
import Subprocess
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Site

@Suite struct LocalStoreRemovalTests {
    /// Runs the real programs, but has its own table of mounts.
    private struct Shell: RemoteShell {
        let mounts: [String]

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Clouds.Execution {
            guard arguments[0] != "findmnt" else {
                let table = ["filesystems": (["/"] + mounts).map { ["target": $0] }]
                return .init(status: 0, standardOutput: [UInt8](try JSONEncoder().encode(table)))
            }
            let end = try await Subprocess.run(
                .name("env"),
                arguments: Arguments(arguments),
                output: .bytes(limit: 1 << 20)
            )
            return .init(status: end.terminationStatus.isSuccess ? 0 : 1, standardOutput: end.standardOutput)
        }
    }

    private static let own = ["lab/head", "lab/etcd/main/record.json", "kopslite-store.json", "a/own"]

    @Test(
        arguments: [
            (mounts: [], second: nil, kept: []), (mounts: [""], second: nil, kept: []),
            (mounts: ["/a/disk *"], second: nil, kept: ["a/disk */mine"]),
            (mounts: ["", "/lab/disk"], second: nil, kept: ["lab/disk/mine"]),
            (mounts: [], second: "/copies", kept: ["copies/mine"]),
            (mounts: [], second: "", kept: ["kopslite-backups/lab/copy"]),
            (mounts: [], second: nil, kept: ["a/former/kopslite-backups/lab/copy", "a/former/mine"]),
        ] as [(mounts: [String], second: String?, kept: [String])]
    )
    func onlyTheStoreGoes(mounts: [String], second: String?, kept: [String]) async throws {
        let files = FileManager.default
        let root = URL(fileURLWithPath: NSTemporaryDirectory()).resolvingSymlinksInPath().path + "/store-\(UUID())"
        defer { try? files.removeItem(atPath: root) }
        for name in Self.own + kept {
            let file = URL(fileURLWithPath: "\(root)/\(name)")
            try files.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data().write(to: file)
        }
        let shell = RootShell(in: Bench(shell: Shell(mounts: mounts.map { root + $0 })))
        let removal = try await LocalStoreRemoval(of: root, beside: second.map { ["file://\(root)\($0)"] } ?? [], shell)
        for name in Self.own + kept { #expect(removal.spares(try StoreKey(name)) == kept.contains(name), "\(name)") }
        try await removal.run()
        #expect((Self.own + kept).filter { files.fileExists(atPath: "\(root)/\($0)") } == kept)
        #expect(files.fileExists(atPath: root) == (mounts.contains("") || !kept.isEmpty))
    }
}
