// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("mirrors and bundles") struct AssetCommandTests {
    @Test(
        "the address suggested for a mirror is valid in a cluster's spec",
        arguments: [
            ("file:///srv/assets", "To use it, set spec.assets.fileRepository to file:///srv/assets."),
            ("s3://b/assets/", "that URL, such as https://b.s3.amazonaws.com/assets."),
            ("gs://b", "that URL, such as https://storage.googleapis.com/b."),
            ("s3://b/assets?endpoint=http://10.0.0.9", "and set spec.assets.fileRepository to that URL."),
        ]
    )
    func use(mirror: String, words: String) throws {
        let said = GetAssets.use(of: mirror)
        #expect(said.hasSuffix(words), "\(said)")
        for word in said.split(separator: " ").map(String.init) where word.contains("://") {
            #expect(ClusterCheck.isFileRepository(word))
        }
    }

    @Test("bundle refuses a URL that the cluster's spec may not contain")
    func bundleURL() async throws {
        let bench = try await Bench.withGeneration()
        let result = await bench.run("bundle demo.example.com --out /nowhere --url s3://bucket/assets")
        #expect(
            result.code == 1
                && result.notes.contains("--url: \"s3://bucket/assets\" is not a valid file repository URL"),
            "\(result.text)"
        )
    }
}
