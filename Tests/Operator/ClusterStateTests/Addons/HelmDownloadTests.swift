// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import Processes
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// An operator without helm, and a mirror whose archive has the helm that the tests have installed.
@Suite(.tier(.integration), .enabled(if: AddonCorpus.hasHelm, "helm is missing: run Tests/tools/test-helm"))
struct HelmDownloadTests {
    private static let update = "update cluster demo.example.com"

    @Test func aFetchedHelmPublishesWhatAnInstalledOneDoesAndAChangedOneIsRefused() async throws {
        let folder = NSTemporaryDirectory() + "helm-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let archive = try await archive(withChartIn: folder)
        let release = HelmRelease(version: "4.2.0", digests: [.current: archive.sha256])

        try await HelmRelease.$pinned.withValue(release) {
            var bench = try await Bench.withCluster("--zones local-a --file-repository \(RepositoryHTTP.url)")
            bench.environment["XDG_CACHE_HOME"] = "\(folder)/cache"
            try await bench.succeed("\(Self.update) --yes")
            #expect(fetches(of: bench) == 0)

            try await bench.succeed("set cluster demo.example.com spec.addons[0].chart=\(folder)/app")
            serve(archive + [0], to: &bench)
            let refused = await bench.run("\(Self.update) --yes")
            #expect(refused.code == 1 && refused.notes.contains("instead of \(archive.sha256)"), "\(refused.text)")
            #expect(!FileManager.default.fileExists(atPath: "\(folder)/cache"))

            serve(archive, to: &bench)
            #expect(try await bench.succeed(Self.update).contains("+ ConfigMap default/app"))
            try await bench.succeed("\(Self.update) --yes")
            let fetched = fetches(of: bench)
            #expect(try await bench.succeed(Self.update).contains("No changes need"))
            #expect(fetches(of: bench) == fetched)

            bench.environment["KOPSLITE_HELM"] = AddonCorpus.helm
            #expect(try await bench.succeed(Self.update).contains("No changes need"))
        }
    }

    private func serve(_ archive: [UInt8], to bench: inout Bench) {
        bench.fileRepository.intercept = {
            $0.url.hasPrefix("\(RepositoryHTTP.url)/binaries/helm/") ? HTTPResponse(status: 200, body: archive) : nil
        }
    }

    private func fetches(of bench: Bench) -> Int { bench.fileRepository.requests.all.count { $0.contains("helm") } }

    /// Its helm is a script that runs the real one, whose 60 MB would only make the test slow.
    private func archive(withChartIn folder: String) async throws -> [UInt8] {
        let script = """
            mkdir -p "$1/app/templates" "$1/$2" && cd "$1"
            echo '{apiVersion: v2, name: app, version: 1.0.0}' > app/Chart.yaml
            echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: app}}' > app/templates/all.yaml
            printf '#!/bin/sh\\nexec %s "$@"\\n' "$3" | install /dev/stdin "$2/helm"
            tar --create --gzip --file archive "$2"
            """
        let arguments = ["-ec", script, "-", folder, "linux-\(Architecture.current)", AddonCorpus.helm]
        try #require(try await SubprocessRunner().result(of: Command("sh", arguments)).code == 0)
        return [UInt8](try Data(contentsOf: URL(filePath: "\(folder)/archive")))
    }
}
