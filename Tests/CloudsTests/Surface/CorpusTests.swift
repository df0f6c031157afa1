// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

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
        "roleCustomIamRoles", "serviceOIDCProvider",
    ]

    @Test(.tier(.integration), .enabled(if: directory != nil, Corpus.remedy))
    func everyFileIsUnderstood() throws {
        #expect(Self.files.count > 50)
        for file in Self.files {
            let text = try String(contentsOfFile: file, encoding: .utf8)
            for document in try YamlDocument.all(in: text, file: file) {
                // `get` never prints the files that `create` refuses, so this is their only way through the printer.
                let printed = try YamlDocument.all(in: YamlText.document(document.value), file: file)
                #expect(printed.map(\.value) == [document.value], "\(file)")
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

    @Test
    func surfaceTestsSetEveryFieldOfKops() throws {
        var known: Set<String> = []
        let types = ["Cluster": "cluster", "InstanceGroup": "instanceGroup", "SSHCredential": "sshCredential"]
        for (kind, type) in types {
            for field in SurfaceTests.fields(of: type, below: ["spec"]) { known.insert("\(kind):spec.\(field.name)") }
        }
        let rows = try String(contentsOfFile: inRepository("Tests/kops-fields.txt"), encoding: .utf8)
            .split(separator: "\n").filter { !$0.hasPrefix("#") }
        #expect(rows.count > 1300)
        for row in rows {
            let name = String(row).replacing("[]", with: ".[]")
            // A few lists are set as a whole.
            let steps = name.split(separator: ".")
            let isSet = steps.indices.contains { known.contains(steps[...$0].joined(separator: ".")) }
            #expect(isSet, "\(name) is not in the schema")
        }
    }

    /// How many of the files for AWS have been accepted so far; raise it with every one more.
    private static let floor = 43

    @Test(.tier(.integration), .enabled(if: directory != nil, Corpus.remedy))
    func acceptedFilesAreGivenBack() async throws {
        var refusals: [Set<String>] = []
        for file in Self.files {
            // kops' tests have buckets in memory where users have S3.
            let text = try String(contentsOfFile: file, encoding: .utf8)
                .replacing("discoveryStore: memfs:", with: "discoveryStore: s3:")
            var bench = Bench(files: ["kops.yaml": text])
            if let base = text.firstMatch(of: /configBase: "?(\S+)\//) { bench.store = TestStore(url: String(base.1)) }
            let result = await bench.run("create -f kops.yaml --state \(bench.store.url)")
            if text.contains(/cloudProvider: "?aws/) { refusals.append(Self.refusals(in: result)) }
            if result.code == 0 { try await Self.expectShown(text, of: file, by: bench) }
        }
        let accepted = refusals.count(where: \.isEmpty)
        let counts = Dictionary(refusals.joined().map { ($0, 1) }, uniquingKeysWith: +)
        let lines = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { "  \($0.value)\t\($0.key)" }
        let summary = "create -f accepts \(accepted) of \(refusals.count) files for AWS; the others, by reason:"
        print(([summary] + lines).joined(separator: "\n"))
        #expect(accepted >= Self.floor)
    }

    /// Expects `get -o yaml` to show each document of a file with the same keys and values.
    private static func expectShown(_ text: String, of file: String, by bench: Bench) async throws {
        let written = try YamlDocument.all(in: text, file: file).map { plain($0.value) }
        let cluster = written.first { $0["kind"]?.string == "Cluster" }
        let name = try #require(cluster?["metadata"]?["name"]?.string)
        let output = try await bench.succeed("get all --name \(name) -o yaml --state \(bench.store.url)")
        let shown = try YamlDocument.all(in: output, file: "output").map { plain($0.value) }
        for document in written { #expect(shown.contains(document), "\(file)") }
    }

    /// Why `create -f` refuses a file, without what only tells one file or element from another.
    private static func refusals(in result: Bench.Result) -> Set<String> {
        guard result.code != 0 else { return [] }
        let reasons = result.notes.split(separator: "\n").filter { $0.hasPrefix("error: ") }.map { line in
            String(line.prefix { $0 != ";" }).replacing(#/^error: kops\.yaml[:\d]* [^:]+: /#, with: "")
                .replacing(/\[\d+\]/, with: "[]")
        }
        return Set(reasons.isEmpty ? [result.text] : reasons)
    }

    /// Treats a null timestamp like a missing one.
    private static func plain(_ document: JSONValue) -> JSONValue {
        var document = document
        if document["metadata"]?["creationTimestamp"] == .null { document["metadata"]?["creationTimestamp"] = nil }
        return document
    }
}
