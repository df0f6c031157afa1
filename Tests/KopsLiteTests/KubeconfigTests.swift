// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("kubeconfig and delete")
struct KubeconfigTests {
    private func withFolder<Result>(_ body: (String) async throws -> Result) async throws -> Result {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("kopslite-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        return try await body(folder)
    }

    private static let others = """
        # mine
        apiVersion: v1
        kind: Config
        current-context: work
        preferences: {}
        clusters:
        - name: work
          cluster: {server: "https://work", insecure-skip-tls-verify: true}
        contexts:
        - name: work
          context: {cluster: work, user: me, namespace: "1"}
        users:
        - name: me
          user:
            exec: {apiVersion: client.authentication.k8s.io/v1, command: login, args: ["no", "1.0"]}

        """

    private func mode(_ path: String) throws -> Int {
        try #require(FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int)
    }

    @Test("a new kubeconfig contains only the cluster, and only its owner can read it")
    func new() async throws {
        try await withFolder { folder in
            var bench = try await Bench.withCluster()
            bench.environment["HOME"] = folder
            let result = await bench.run("export kubeconfig demo.example.com --admin").exited(0)
            #expect(result.output == "kopslite has set your kubectl context to demo.example.com\n")
            let path = folder + "/.kube/config"
            try expectGolden(String(contentsOfFile: path, encoding: .utf8), "kubeconfig-new.yaml")
            #expect(try mode(path) == 0o600)
            #expect(try mode(folder + "/.kube") == 0o700)
        }
    }

    @Test("update --admin writes a kubeconfig only with --yes, once the cluster has an address")
    func update() async throws {
        try await withFolder { folder in
            var bench = try await Bench.withGeneration()
            let path = folder + "/config"
            let update = "update cluster demo.example.com --admin=1h --kubeconfig \(path)"
            #expect(await bench.run(update).code == 0)
            bench.hasEndpoint = { false }
            let published = await bench.run(update, "--yes --target store")
            #expect(published.code == 0 && published.notes.contains("no kubeconfig was written"))
            #expect(await bench.run(update, "--yes").code == 1)
            #expect(!FileManager.default.fileExists(atPath: path))

            let attempts = Bench.Recorder()
            bench.hasEndpoint = {
                attempts.add("")
                return attempts.all.count == 3
            }
            let result = await bench.run(update, "--yes")
            #expect(result.code == 0 && result.notes.contains("waiting to write the kubeconfig"), "\(result.text)")
            #expect(try String(contentsOfFile: path, encoding: .utf8).contains("current-context: demo.example.com"))
        }
    }

    @Test("validate takes the cluster of kubectl's context unless one is named, and update never does")
    func currentContext() async throws {
        try await withFolder { folder in
            var bench = try await Bench.withGeneration()
            bench.environment["HOME"] = folder
            await bench.refuse("validate cluster", saying: "no cluster given")
            #expect(await bench.run("export kubeconfig demo.example.com --admin").code == 0)
            let result = await bench.run("validate cluster").exited(2)
            #expect(result.output.hasPrefix("Validating cluster demo.example.com\n"), "\(result.text)")
            #expect(result.notes.contains("Using cluster from kubectl context: demo.example.com"))
            #expect(await bench.run("validate cluster other.example.com").exited(1).output.isEmpty)
            await bench.refuse("update cluster --yes", saying: "no cluster given")
        }
    }

    @Test("a validity of zero is refused")
    func noValidity() async throws {
        let bench = try await Bench.withCluster()
        let result = await bench.run("export kubeconfig demo.example.com --admin --validity 0s --kubeconfig /dev/null")
        #expect(result.code != 0 && result.text.contains("--validity must be more than zero"), "\(result.text)")
    }

    @Test("several API servers are reached at one address, once any of them has published its own", arguments: [1, 3])
    func server(count: Int) async throws {
        let bench = Bench()
        let lines = [
            "create cluster demo.example.com --control-plane-count \(count) --file-repository \(RepositoryHTTP.url)",
            "update cluster demo.example.com --yes",
        ]
        for line in lines {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(result.text)")
        }
        let repository = ClusterRepository(store: bench.store)
        let cluster = try await repository.resolved("demo.example.com")
        let now = Date(timeIntervalSince1970: 1_700_000_000)
        let access = ControlPlaneAccess(repository: repository, cluster: cluster, now: now, author: "ann")
        let early = await #expect(throws: Failure.self) { try await access.credentials(lifetime: .seconds(3600)) }
        #expect(early?.code == "no-api-endpoint")
        let endpoints = try APIEndpoints(store: bench.store, layout: ClusterLayout(clusterName: cluster.name))
        let (key, machine) = (
            try await repository.currentKeyring(of: cluster.name).key(of: .controlPlane), "control-plane-local-a-1"
        )
        try await endpoints.publish(
            key.signing(EndpointRecord(address: "10.64.0.10", port: 443, updated: now), of: machine),
            of: machine
        )
        try await endpoints.publish(EndpointRecord(address: "6.6.6.6", port: 1234, updated: now), of: "../forged")
        #expect(
            await bench.run("validate cluster \(cluster.name)").exited(2).text.contains("without a valid signature")
        )
        let credentials = try await access.credentials(lifetime: .seconds(3600))
        #expect(credentials.server == "https://10.64.0.\(count == 1 ? 10 : 254):443")
        #expect(credentials.serverName == "api.internal.demo.example.com")
        let until = try CertificateInspector.inspect(pem: credentials.certificate).notAfter
        #expect(
            until == now.addingTimeInterval(3600),
            "exact to the second, because the certificate makes its holder an administrator"
        )
    }

    @Test("other entries are kept, exporting twice changes nothing, and delete removes only its own entries")
    func merge() async throws {
        try await withFolder { folder in
            var bench = try await Bench.withCluster()
            let path = folder + "/config"
            try Self.others.write(toFile: path, atomically: true, encoding: .utf8)
            bench.environment["KUBECONFIG"] = "\(folder)/missing:\(path)"
            #expect(await bench.run("export kubeconfig demo.example.com --admin").code == 0)
            let once = try String(contentsOfFile: path, encoding: .utf8)
            try expectGolden(once, "kubeconfig-merged.yaml")
            #expect(await bench.run("export kubeconfig demo.example.com --admin").code == 0)
            #expect(try String(contentsOfFile: path, encoding: .utf8) == once)
            #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == ["config"])

            #expect(await bench.run("delete cluster demo.example.com --yes").code == 0)
            var expected = try #require(try YamlDocument.all(in: Self.others, file: "f").first?.value)
            let found = try #require(
                try YamlDocument.all(in: String(contentsOfFile: path, encoding: .utf8), file: "f").first?.value
            )
            expected["current-context"] = ""
            #expect(found == expected)
        }
    }

    @Test(
        "a file that is not a kubeconfig stays unchanged",
        arguments: ["[]", "text", "clusters: {}\n", "a: [", "a: 1\n---\nb: 2\n"]
    )
    func damaged(text: String) async throws {
        try await withFolder { folder in
            let bench = try await Bench.withCluster()
            let path = folder + "/config"
            try text.write(toFile: path, atomically: true, encoding: .utf8)
            #expect(await bench.run("export kubeconfig demo.example.com --admin --kubeconfig \(path)").code == 1)
            #expect(try String(contentsOfFile: path, encoding: .utf8) == text)
        }
    }

    @Test("a symbolic link is kept")
    func link() async throws {
        try await withFolder { folder in
            let bench = try await Bench.withCluster()
            try FileManager.default.createDirectory(atPath: folder + "/real", withIntermediateDirectories: false)
            try Self.others.write(toFile: folder + "/real/config", atomically: true, encoding: .utf8)
            try FileManager.default.createSymbolicLink(
                atPath: folder + "/link",
                withDestinationPath: folder + "/real/config"
            )
            #expect(await bench.run("export kubeconfig demo.example.com --admin --kubeconfig \(folder)/link").code == 0)
            #expect(
                try FileManager.default.destinationOfSymbolicLink(atPath: folder + "/link") == folder + "/real/config"
            )
            #expect(try String(contentsOfFile: folder + "/real/config", encoding: .utf8).contains("demo.example.com"))
        }
    }

    @Test("delete shows what it would delete, then deletes everything, and can be repeated")
    func delete() async throws {
        var bench = try await Bench.withCluster()
        bench.cloud = TestCloud(machines: [
            CloudInventory.Machine(
                name: "nodes-1",
                instanceGroup: "nodes",
                role: .node,
                zone: "local-a",
                address: "10.64.0.3",
                state: "running"
            )
        ])
        try await bench.report(.sample("nodes-1", .converged))
        let preview = await bench.run("delete cluster demo.example.com")
        let first = await bench.run("delete cluster demo.example.com --yes")
        let second = await bench.run("delete cluster demo.example.com --yes")
        try expectGolden(preview.text + first.text + second.text, "delete.txt")
        #expect(await bench.store.keys.isEmpty)
        #expect(await bench.cloud.deleted == ["demo.example.com"])
    }

    @Test("valid durations", arguments: [("10m", 600), ("1h30m", 5400), ("90s", 90), ("0s", 0), ("0", 0)])
    func durations(text: String, seconds: Int) {
        #expect(DurationArgument(argument: text)?.duration == .seconds(seconds))
    }

    @Test("invalid durations", arguments: ["", "10", "m", "10x", "-1m", "99999999999999999999s"])
    func badDurations(text: String) { #expect(DurationArgument(argument: text) == nil) }

    @Test("tables have kops' layout, and cells cannot break it")
    func tables() {
        let table = Table(
            ["NAME", "CLOUD", "ZONES"],
            rows: [["minimal.example.com", "aws", "a\n\tb"], ["a", "b", ""]]
        )
        #expect(table.text == "NAME\t\t\tCLOUD\tZONES\na\t\t\tb\t\nminimal.example.com\taws\ta  b\n")
    }
}
