// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import Update

@Suite("default releases") struct DefaultReleaseTests {
    private let update = "update cluster demo.example.com --yes"

    @Test("the default is the channel's newest release") func newest() {
        let releases = KubernetesVersion.supportedMinors.compactMap { Channel.stable.release(ofMinor: $0) }
        #expect(
            releases.map(\.minor)
                == Array(KubernetesVersion.supportedMinors.lowerBound...KubernetesVersion.standard.minor)
        )
        #expect(releases.max() == KubernetesVersion.standard)
    }

    @Test(arguments: KubernetesVersion.supportedMinors)
    func everyMinorAcceptsItsImpliedEtcd(minor: Int) {
        let implied = KubernetesVersion(major: 1, minor: minor, patch: 0).impliedEtcd
        #expect(VersionPolicy.of(minor: minor).accepts(etcd: implied))
        #expect(implied == (minor < 31 ? "3.4.23" : "3.5.26"))
    }

    @Test(
        "a repository on this host gives its newest Kubernetes, with an etcd that fits",
        arguments: [
            ("1.20.2", "3.4.23 3.5.30", "1.20.2 3.4.23"), ("1.20.2 1.34.3", "3.4.23 3.5.30", "1.34.3 3.5.30"),
            ("1.34.3 1.35.0-rc.1 1.99.0", "3.5.26 3.5.30", "1.34.3 3.5.26"),
            ("1.34.3", "3.4.23 3.8.0", "1.34.3 3.5.26"),
            ("", "", "1.20.2 3.4.23"),
        ]
    )
    func listed(kubernetes: String, etcd: String, expected: String) async throws {
        #expect(try await chosen(kubernetes: kubernetes, etcd: etcd) == expected)
    }

    @Test(arguments: [" --container-runtime docker", " --etcd-version 3.4.23"])
    func theListedReleaseFitsTheOptions(options: String) async throws {
        #expect(try await chosen(kubernetes: "1.20.2 1.34.3", etcd: "3.4.23 3.5.30", options) == "1.20.2 3.4.23")
    }

    /// The releases of a new cluster whose repository lists these.
    private func chosen(kubernetes: String, etcd: String, _ options: String = "") async throws -> String {
        let directory = NSTemporaryDirectory() + "repository-\(UUID())"
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var paths: [String] = kubernetes.split(separator: " ").map { "v\($0)/bin/linux/amd64/kubelet" }
        for version in etcd.split(separator: " ") { paths.append("binaries/etcd/v\(version)/etcd.tar.gz") }
        let entries: [[String: String]] = paths.map { ["name": "a", "path": $0, "sha256": "", "kind": "file"] }
        try JSONEncoder().encode(["assets": entries]).write(to: URL(fileURLWithPath: "\(directory)/assets.lock.json"))
        let bench = Bench()
        try await bench.succeed("create cluster demo.example.com --file-repository file://\(directory)" + options)
        let versions = ClusterVersions(try await bench.repository.resolved("demo.example.com"))
        return "\(versions.kubernetes) \(versions.etcd)"
    }

    @Test("a local cluster with a server of its own keeps the release that scripts expect there") func ownServer()
        async throws
    {
        let bench = Bench()
        try await bench.succeed("create cluster demo.example.com --file-repository \(RepositoryHTTP.url)")
        let versions = ClusterVersions(try await bench.repository.resolved("demo.example.com"))
        #expect("\(versions.kubernetes) \(versions.etcd)" == "1.20.2 3.4.23")
    }

    /// A store with the specs of a cluster that name no etcd release.
    private func silent(lacking: [String] = []) async throws -> Bench {
        var bench = Bench()
        bench.fileRepository.lacking = lacking
        let text = try await bench.succeed(
            "create cluster demo.example.com --kubernetes-version 1.34.3 --dry-run -o yaml --file-repository"
                + " \(RepositoryHTTP.url)"
        )
        let lines = text.split(separator: "\n").filter { !$0.hasSuffix(" version: 3.5.26") }
        bench.files["cluster.yaml"] = lines.joined(separator: "\n") + "\n"
        try await bench.succeed("create -f cluster.yaml")
        return bench
    }

    @Test(arguments: [
        ([], "3.6.18"), (["/v3.6."], "3.5.37"), (["/v3.6.", "/v3.5.37"], "3.5.35"), (["/v3.6.", "/v3.5.3"], "3.5.26"),
    ])
    func aNewClusterFromAFileGetsWhatItsRepositoryHas(lacking: [String], expected: String) async throws {
        let bench = try await silent(lacking: lacking)
        try await bench.succeed(update)
        #expect(try await bench.repository.resolved("demo.example.com").etcd.version == expected)
    }

    @Test func dataWithoutAGenerationKeepsItsMinor() async throws {
        let bench = try await silent()
        _ = try await bench.repository.keyringPlace(of: "demo.example.com").create(now: bench.now)
        let chunk = try ClusterLayout(clusterName: "demo.example.com").backup(
            "20270101T000000Z-000002",
            "0",
            of: "main"
        )
        try await bench.repository.store.write([1], to: chunk, when: .always)
        try await bench.succeed(update)
        #expect(try await bench.repository.resolved("demo.example.com").etcd.version == "3.5.26")
    }

    @Test("a running cluster without an etcd release is updated and upgraded with the same one")
    func runningFromFile() async throws {
        var bench = try await silent(lacking: ["/v3.6.", "/v3.5.3"])
        try await bench.succeed(update)
        bench.fileRepository.lacking = []
        try await bench.succeed(update, "upgrade cluster demo.example.com --yes")
        let cluster = try await bench.repository.resolved("demo.example.com")
        #expect(cluster.isEtcdImplied && cluster.etcd.version == "3.5.26" && cluster.kubernetesVersion.minor == 35)
    }

    @Test("a published etcd release does not change because the spec names none") func unasked() async throws {
        var bench = Bench()
        try await bench.succeed(
            "create cluster demo.example.com --kubernetes-version 1.33.1 --etcd-version 3.5.21 --yes --file-repository"
                + " \(RepositoryHTTP.url)"
        )
        try await bench.edit("all", "    version: 3.5.21\n", "")
        let result = await bench.run(update)
        #expect(result.code == 1 && result.notes.contains("set version: 3.5.21"), "\(result.text)")
    }
}
