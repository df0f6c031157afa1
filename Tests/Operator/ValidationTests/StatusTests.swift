// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import KubeAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords
@testable import TurnTesting
@testable import Validation

/// What `status` shows.
struct StatusTests {
    private static let name = "demo.example.com"
    private static let status = "status \(name)"

    private static let database: JSONValue = [
        "metadata": ["name": "database-0", "namespace": "shop"], "spec": [:],
        "status": [
            "phase": "Pending",
            "conditions": [
                [
                    "type": "PodScheduled", "status": "False",
                    "message":
                        "0/2 nodes are available: 1 node(s) were unschedulable. preemption: 0/2 nodes are available",
                ]
            ],
        ],
    ]

    /// The first Node is the worker's.
    private func site() async throws -> Bench {
        let bench = try await ValidateTests().healthy(Bench.withGeneration())
        bench.kube.pods = []
        bench.kube.nodes = bench.kube.nodes.map {
            $0.merged(with: ["status": ["nodeInfo": ["kubeletVersion": "v1.20.2"]]])
        }
        bench.kube.hooks.proxy = { path in
            guard path.hasSuffix("/stats/summary") else { return ["items": []] }
            return ["node": ["fs": ["availableBytes": .int(10 << 30), "capacityBytes": .int(40 << 30)]]]
        }
        return bench
    }

    /// The screen with single spaces, and the document; both have to end as `validate` does.
    private func shown(by bench: Bench) async throws -> (code: Int32, lines: [String], json: JSONValue) {
        let code = await bench.run("validate \(Self.name)").code
        let lines = await bench.run(Self.status).exited(code).output.components(separatedBy: "\n").dropLast()
        #expect(lines.count <= 24 && lines.allSatisfy { $0.count <= 100 }, "\(lines)")
        let json = await bench.run(Self.status, "-o json").exited(code).output
        return (
            code, lines.map { $0.split(separator: " ").joined(separator: " ") },
            try JSONValue(parsing: Array(json.utf8))
        )
    }

    @Test func aSiteThatWorks() async throws {
        let (code, lines, json) = try await shown(by: site())
        #expect(code == 0 && lines.first == "Your cluster \(Self.name) is ready")
        for line in [
            "nodes-1 node ready 1.20.2 no 10.0 GiB (25%)", "Change none is under way", "Pods none waits",
            "Backup none is proven",
        ] {
            #expect(lines.contains(line), "\(lines)")
        }
        #expect(json["verdict"] == "ready" && json["addons"]?.array?.isEmpty == false)
        #expect(json["machines"]?[1]?["disk"]?["freeBytes"] == .int(10 << 30))
    }

    @Test func aCordonAndThePodThatWaitsForItAreNamed() async throws {
        let bench = try await site()
        bench.kube.nodes[0]["spec"] = ["unschedulable": true]
        bench.kube.pods = [Self.database]
        let (code, lines, json) = try await shown(by: bench)
        #expect(code == 0 && lines[3].hasPrefix("nodes-1 node ready 1.20.2 yes"), "\(lines)")
        #expect(lines.contains("Pods shop/database-0 waits: 0/2 nodes are available: 1 node(s) were unschedulable"))
        #expect(json["next"] == "nodes-1: to end that, run kubectl uncordon nodes-1")
        #expect(try await bench.succeed("validate \(Self.name)").contains("describe pod database-0 --namespace shop"))
    }

    @Test func withoutTheAPIItShowsWhatTheStoreKnows() async throws {
        var bench = try await site()
        var report = AgentStatus.sample("nodes-1", .converged)
        report.kubernetesVersion = "1.20.2"
        try await bench.report(report)
        bench.kubeFailure = "connection refused"
        let (code, lines, json) = try await shown(by: bench)
        #expect(code == 2)
        for line in ["nodes-1 node unknown (converged) 1.20.2 unknown unknown", "Add-ons unknown", "Pods unknown"] {
            #expect(lines.contains(line), "\(lines)")
        }
        #expect(json.object?["waitingPods"] == .some(.null) && json.object?["addons"] == .some(.null))
    }

    @Test(arguments: [("etcd", "Backup unknown"), ("rollout", "Change unknown"), ("status", "Change unknown")])
    func whatTheStoreDoesNotGiveIsUnknown(folder: String, line: String) async throws {
        let bench = try await site()
        await bench.store.hook(before: {
            guard $0.key.parts.dropFirst().first == folder else { return }
            throw StoreError.unavailable(url: "memory://store", reason: "it is throttled")
        })
        #expect(try await shown(by: bench).lines.contains(line))
    }

    @Test func aDeadWorkerComesFirstAndIsNotAsked() async throws {
        let bench = try await site()
        bench.kube.nodes[0]["status"]?["conditions"] = [["type": "Ready", "status": "Unknown"]]
        bench.kube.hooks.before = { #expect(!$0.path.contains("nodes-1/proxy")) }
        let (code, lines, json) = try await shown(by: bench)
        #expect(code == 2 && lines[3] == "nodes-1 node not-ready 1.20.2 no unknown", "\(lines)")
        #expect(json["next"]?.string?.hasPrefix("nodes-1: for kubelet's log") == true)
    }

    @Test func aSilentKubeletIsNeitherWaitedForNorCalledReady() async throws {
        var bench = try await site()
        bench.kube["leases"] = [
            [
                "metadata": ["name": "nodes-1", "namespace": "kube-node-lease"],
                "spec": ["renewTime": "2023-11-14T22:13:20.000000Z"],
            ]
        ]
        bench.kube.hooks.kubelet = { _ in false }
        bench.clock = TestClock { _ in Issue.record("it waits") }
        let result = await bench.run(Self.status)
        result.expectRefusal("not known whether", "kopslite validate cluster")
        #expect(result.output.contains("Node nodes-1: the API server does not reach its kubelet"), "\(result.text)")
    }

    @Test func aGenerationOnItsWayIsShown() async throws {
        let bench = try await site()
        try await bench.succeed("set cluster \(Self.name) spec.kubelet.maxPods=50")
        var cloudless = bench
        cloudless.cloud = TestCloud()
        try await cloudless.succeed("update \(Self.name) --yes")
        let (_, lines, json) = try await shown(by: bench)
        #expect(lines.contains("Change generation 2: 0 done, 2 waiting, 0 rolled back (cluster: kubelet.maxPods)"))
        #expect(json["next"]?.string?.contains("kopslite watch cluster") == true)
    }

    @Test func aLargeClusterIsSummarised() async throws {
        let bench = try await site()
        let names = (2...60).map { "nodes-\($0)" }
        bench.kube.nodes += names.map(TestKube.readyNode)
        for name in names { try await bench.report(.sample(name, .converged)) }
        let failure = AgentFailure(
            code: "unit-failed",
            message: "it\nfails",
            hint: String(repeating: "do this; ", count: 90)
        )
        try await bench.report(.sample("nodes-9", .failed, failure: failure))
        let (_, lines, json) = try await shown(by: bench)
        #expect(
            lines[3].hasPrefix("nodes-9 ") && lines.contains { $0.wholeMatch(of: /and (\d+) more: \1 ready/) != nil }
        )
        #expect(lines.last?.hasSuffix("cluster \(Self.name)") == true, "\(lines)")
        #expect(json["machines"]?.array?.count == 61)
    }

    @Test func theCopyOfTheLastProvenBackupIsLookedFor() async throws {
        let bench = try await site()
        try await bench.succeed("set cluster \(Self.name) spec.etcdClusters[0].backups.backupStore=file:///second")
        let cluster = try await bench.repository.resolved(Self.name)
        let (old, new) = (BackupName(taken: bench.now - 900, revision: 7), BackupName(taken: bench.now, revision: 8))
        var observation = ClusterObservation(taken: bench.now)
        let proof = BackupProof(tried: bench.now, etcdRelease: "3.4.23", record: "", comparedHash: true, damage: nil)
        let all = [StoredBackup(name: old, record: nil, proof: proof), StoredBackup(name: new, record: nil)]
        let health = BackupHealth(of: all, begun: nil, now: bench.now)
        observation.backups = [.init(etcdCluster: "main", health: health, text: "", all: all)]
        func status(_ copies: BackupStatus.Copies) -> BackupStatus? {
            let validation = ClusterValidation(cluster: cluster, observation: observation)
            return BackupStatus(of: validation, beside: bench.store.url, copies: copies)
        }
        #expect(status(.success([old]))?.proven?.name == old.description)
        #expect(status(.success([old]))?.copy == .whole && status(.success([new]))?.copy == .missing)
        await bench.secondStore.hook(before: { _ in throw StoreError.unavailable(url: "file:///second", reason: "lost")
        })
        let unread = await BackupStatus.copies(of: cluster, in: bench.repository, within: .seconds(2), bench)
        guard case .unknown(let reason)? = status(unread)?.copy else { throw CommandFailure("it is not unknown") }
        #expect(reason.contains("lost"))
    }

    /// Loses every packet.
    private struct Network: HTTPClient {
        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            try await Task.sleep(for: .seconds(3600))
            return HTTPResponse(status: 200)
        }
    }

    @Test func aSilentAPIServerIsGivenUp() async throws {
        let client = KubeClient(
            endpoint: "https://api",
            address: "10.0.0.1",
            identity: .init(authorities: ""),
            http: Network()
        )
        await #expect(throws: FetchError.self) {
            _ = try await LiveKubeAPI(clients: [client, client]).withoutSilentAddress(within: .milliseconds(10))
        }
    }
}
