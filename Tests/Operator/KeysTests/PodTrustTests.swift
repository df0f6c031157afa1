// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Key rotations wait for pods as well as for machines.
@Suite("pods during a key rotation") struct PodTrustTests {
    private static let name = "--name demo.example.com"
    private static let update = "update cluster demo.example.com --yes"

    /// A cluster whose machines have applied a second keypair of a keyset.
    private func bench(_ keyset: String) async throws -> (Bench, Keyset) {
        let bench = try await Bench.withGeneration()
        try await follow(bench)
        for line in ["create keypair \(keyset) \(Self.name)", Self.update] {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(result.text)")
        }
        try await follow(bench)
        let secrets = try await ClusterRepository(store: bench.store).secrets(of: "demo.example.com")
        return (bench, try await secrets.keyset(keyset).keyset)
    }

    private func follow(_ bench: Bench) async throws {
        let head = try await ClusterRepository(store: bench.store).generations(of: "demo.example.com").head()
        for machine in ["control-plane-local-a-1", "nodes-1"] {
            var status = AgentStatus.sample(machine, .converged)
            status.generation = head?.head.generation
            try await bench.report(status)
            guard machine.hasPrefix("control") else { continue }
            status.agent = "protokube"
            try await bench.report(status)
        }
    }

    private func pod(_ name: String, _ owner: JSONValue, started: String, container: String) -> JSONValue {
        let mount: JSONValue = ["mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"]
        return [
            "metadata": [
                "namespace": "web", "name": .string(name), "ownerReferences": [owner],
                "labels": name.hasPrefix("page-") ? ["pod-template-hash": "7d9f"] : [:],
            ],
            "spec": [
                "containers": [["volumeMounts": [mount]]],
                "volumes": [["projected": ["sources": [["serviceAccountToken": [:]]]]]],
            ],
            "status": [
                "startTime": .string(started),
                "containerStatuses": [["state": ["running": ["startedAt": .string(container)]]]],
            ],
        ]
    }

    private func map(_ certificates: String) -> JSONValue {
        [
            "metadata": [
                "namespace": "web", "name": "kube-root-ca.crt", "managedFields": [["time": "2023-11-14T10:00:00Z"]],
            ],
            "data": ["ca.crt": .string(certificates)],
        ]
    }

    @Test("a new Kubernetes CA signs only once every pod trusts it")
    func promoted() async throws {
        let (bench, keyset) = try await bench(KeysetName.kubernetes)
        let promote = "promote keypair kubernetes-ca \(Self.name)"
        bench.kube["namespaces"] = [["metadata": ["name": "web"]]]
        bench.kube["configmaps"] = [map(keyset.pairs[0].certificate)]
        var refused = await bench.run(promote)
        #expect(
            refused.code == 1 && refused.notes.contains("pods in web do not have the certificate of keypair"),
            "\(refused.text)"
        )

        bench.kube["configmaps"] = [map(keyset.bundle)]
        let (old, new) = ("2023-11-14T09:00:00Z", "2023-11-14T11:00:00Z")
        bench.kube.pods = [
            pod("page-7d9f-x", ["kind": "ReplicaSet", "name": "page-7d9f"], started: old, container: old),
            pod("agent-x", ["kind": "DaemonSet", "name": "agent"], started: old, container: "2023-11-14T10:01:00Z"),
            pod("lone", .null, started: old, container: old),
            pod("set-x", ["kind": "ReplicaSet", "name": "set"], started: old, container: old),
            pod("fresh", .null, started: new, container: new),
            pod("begun-anew", .null, started: old, container: new),
        ]
        refused = await bench.run(promote).exited(1)
        let commands = refused.notes.split(separator: "\n").compactMap { line in
            line.firstRange(of: "kubectl").map { String(line[$0.lowerBound...]) }
        }
        #expect(
            commands == [
                "kubectl -n web delete pod set-x",
                "kubectl -n web get pod lone -o yaml | kubectl replace --force -f -",
                "kubectl -n web rollout restart daemonset/agent", "kubectl -n web rollout restart deployment/page",
            ],
            "\(refused.text)"
        )
        bench.kube.pods.removeFirst(4)
        let promoted = await bench.run(promote)
        #expect(promoted.code == 0, "\(promoted.text)")
        #expect(Remedy.commands(in: promoted.output).first == "export kubeconfig demo.example.com --admin")
    }

    @Test("a service account keypair is distrusted only once its tokens are no longer used")
    func distrusted() async throws {
        let (bench, keyset) = try await bench(KeysetName.serviceAccount)
        let old = keyset.pairs[0]
        for line in ["promote keypair service-account \(Self.name)", Self.update] {
            let result = await bench.run(line)
            try #require(result.code == 0, "\(result.text)")
        }
        try await follow(bench)
        let distrust = "distrust keypair service-account \(old.id) \(Self.name)"
        bench.kube["secrets"] = [secret("former", by: old), secret("renewed", by: keyset.pairs[1])]
        var refused = await bench.run(distrust)
        #expect(refused.code == 1 && refused.notes.contains("kubectl -n web patch secret former --type=json"))
        #expect(!refused.notes.contains("renewed --type"), "\(refused.text)")

        bench.kube["secrets"] = []
        let time = "2023-11-14T09:00:00Z"
        bench.kube.pods = [pod("page", .null, started: time, container: time)]
        refused = await bench.run(distrust).exited(1)
        #expect(refused.notes.contains("renewed all of them"), "\(refused.text)")
        #expect(refused.notes.contains("until 2023-11-14T23:13:20Z"), "\(refused.text)")
        #expect(refused.notes.contains("    kubectl -n web get pod page -o yaml | kubectl replace"), "\(refused.text)")

        // Started after the new keypair was published, but before the last API server signs with it.
        var server = pod("kube-apiserver-a", .null, started: "2023-11-14T22:15:00Z", container: "2023-11-14T22:15:00Z")
        server["metadata"]?["labels"] = ["component": "kube-apiserver"]
        server["spec"]?["volumes"] = []
        let early = "2023-11-14T22:14:00Z"
        bench.kube.pods = [server, pod("page", .null, started: early, container: early)]
        await bench.refuse(distrust, saying: "get pod page")
        let late = "2023-11-14T22:16:00Z"
        bench.kube.pods = [server, pod("page", .null, started: late, container: late)]
        let done = await bench.run(distrust)
        #expect(done.code == 0, "\(done.text)")
    }

    /// A Secret whose token contains the keypair's ID.
    private func secret(_ name: String, by pair: Keyset.Pair) -> JSONValue {
        let head = Data("{\"alg\":\"ES256\",\"kid\":\"\(pair.tokenKeyID ?? "")\"}".utf8).base64EncodedString()
        let token = Data("\(head.prefix { $0 != "=" }).e30.c2ln".utf8).base64EncodedString()
        return [
            "metadata": ["namespace": "web", "name": .string(name)], "type": "kubernetes.io/service-account-token",
            "data": ["token": .string(token)],
        ]
    }
}
