// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import Testing

@testable import KopsLite
@testable import Operations

/// Parses kops' own files in the directory `KOPS_CORPUS`, and expects to write them back unchanged.
struct CorpusTests {
    private static let directory = ProcessInfo.processInfo.environment["KOPS_CORPUS"]
    private static let files: [String] =
        directory.map { directory in
            let names = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
            return names.filter { $0.hasSuffix(".yaml") }.sorted().map { "\(directory)/\($0)" }
        } ?? []
    /// Fields in some of the files that no release of kops' API has, and that kops ignores.
    private static let strangers = [
        "KubeSchedulerConfiguration", "openstackServiceAccount", "rootVolume", "spec.etcdClusters[",
    ]

    @Test(.enabled(if: directory != nil, "KOPS_CORPUS names no folder"))
    func everyFileIsUnderstood() throws {
        #expect(Self.files.count > 50)
        for file in Self.files {
            let text = try String(contentsOfFile: file, encoding: .utf8)
            for document in try YamlDocument.all(in: text, file: file) {
                do throws(SpecError) {
                    let shown = try APIObject(document: document.value).document
                    #expect(Self.plain(shown) == Self.plain(document.value), "\(file)")
                } catch {
                    let isStrange = error.problems.allSatisfy { problem in
                        Self.strangers.contains { "\(problem)".contains($0) }
                    }
                    #expect(isStrange, "\(file): \(error)")
                }
            }
        }
    }

    /// Treats a null timestamp like a missing one.
    private static func plain(_ document: JSONValue) -> JSONValue {
        var document = document
        if document["metadata"]?["creationTimestamp"] == .null { document["metadata"]?["creationTimestamp"] = nil }
        return document
    }
}
