// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeTesting
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting

/// The real programs read every flag and key of the tables; each ends before it would begin its work.
struct RealComponentTests {
    private static let cache = TestPaths.cache.string

    @Test(.tier(.addons)) func theCurrentReleaseTakesThem() async throws { try await check("1.34.3") }

    @Test(
        .tier(.soak),
        arguments: ["1.20.3", "1.31.4", "1.32.3", "1.33.4"]
    )
    func soDoOlderOnes(version: String) async throws { try await check(version) }

    private func check(_ version: String) async throws {
        let cluster = try ComponentExamples.cluster(withAllOf: version)
        let start = try ComponentStart(of: cluster)
        let file = NSTemporaryDirectory() + "configuration-\(UUID()).json"
        defer { try? FileManager.default.removeItem(atPath: file) }
        for component in Component.allCases {
            let help = try await run(component, version, start.arguments(of: component) + ["--help"])
            #expect(help.isSuccess, "\(component) \(version): \(help.errors.prefix(500))")
        }

        try Data(start.configuration(of: .proxy).encoded()).write(to: URL(fileURLWithPath: file))
        let proxy = try await run(.proxy, version, ["--config=\(file)", "--write-config-to=/dev/null"])
        #expect(proxy.isSuccess && !proxy.errors.contains("lenient"), "\(proxy.errors)")

        // kubelet reads its whole configuration before it refuses a value.
        try Data(start.configuration(of: .kubelet).encoded()).write(to: URL(fileURLWithPath: file))
        let kubelet = try await run(.kubelet, version, ["--config=\(file)", "--max-pods=-1"])
        #expect(
            kubelet.errors.contains("max-pods") && !kubelet.errors.contains("lenient"),
            "\(kubelet.errors.prefix(2000))"
        )
    }

    private func run(
        _ component: Component,
        _ version: String,
        _ arguments: [String]
    ) async throws -> (isSuccess: Bool, errors: String) {
        let program = "\(Self.cache)/assets/v\(version)/bin/linux/amd64/\(component.rawValue)"
        try #require(FileManager.default.isExecutableFile(atPath: program), "run make all-assets first")
        let result = try await Subprocess.run(
            .path(FilePath(program)),
            arguments: Arguments(arguments),
            output: .discarded,
            error: .string(limit: 1 << 20)
        )
        return (result.terminationStatus.isSuccess, result.standardError)
    }
}
