// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdRecords
import HTTP
import KubeAPI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import Validation

/// `validate` names what blocks a cluster, and says what it could not check.
@Suite struct BlockerTests {
    private struct Addresses: HTTPClient {
        func send(_ request: HTTPRequest) throws -> HTTPResponse {
            guard request.address != "10.0.0.254" else { throw FetchError(.transient, code: "timeout", "no route") }
            return HTTPResponse(status: 200, body: Array("{}".utf8))
        }
    }

    private static let webhook: JSONValue = [
        "metadata": ["name": "policy"],
        "webhooks": [["name": "check.example.com", "clientConfig": ["service": ["namespace": "n", "name": "s"]]]],
    ]

    /// Nothing may be written meanwhile.
    private func find(
        in kube: TestKube,
        refusal: String? = nil,
        forbidden: String = "nothing"
    ) async throws -> Findings {
        kube.hooks.before = { request in
            if request.path.contains(forbidden) { throw request.refusal(403, "Forbidden", "forbidden") }
            guard request.method != "GET" else { return }
            #expect(request.method != "DELETE" && request.path.contains("dryRun=All"))
            if let refusal { throw KubeError(code: 500, reason: "InternalError", message: refusal) }
        }
        return try await ClusterBlockers(cluster: "c", api: kube, nodes: [["metadata": ["name": "a"]]]).find()
    }

    @Test(arguments: [
        ("validatingwebhookconfiguration", #"failed calling webhook "check.example.com": no endpoints"#),
        ("mutatingwebhookconfiguration", #"admission webhook "check.example.com" denied the request"#),
        ("validatingadmissionpolicybinding", "ValidatingAdmissionPolicy 'p' with binding 'policy' denied request"),
    ])
    func whatRefusesTheClustersOwnWritesIsAProblem(kind: String, refusal: String) async throws {
        let kube = TestKube()
        kube[kind + "s"] = [Self.webhook]
        let found = try await find(in: kube, refusal: refusal)
        #expect(found.problems.count == 1 && found.warnings == [])
        #expect(
            found.problems.first?.message.hasSuffix(
                "run kubectl delete \(kind) policy; the API server says: \(refusal)"
            ) == true
        )
    }

    @Test func whatBlocksLessIsAWarningAndAFailedListHidesNothingElse() async throws {
        let api: JSONValue = [
            "metadata": ["name": "v1.x"], "status": ["conditions": [["type": "Available", "status": "False"]]],
        ]
        let (kube, metadata): (TestKube, JSONValue) = (TestKube(), ["name": "q", "namespace": "kube-system"])
        kube["validatingwebhookconfigurations"] = [Self.webhook]
        kube["apiservices"] = [api]
        kube["resourcequotas"] = [["metadata": metadata]]
        let message: JSONValue = "pods is forbidden: exceeded quota: q, requested: pods=1"
        kube["events"] = [["metadata": metadata, "reason": "FailedCreate", "message": message]]
        #expect(try await find(in: kube).warnings.map(\.name) == ["policy", "v1.x", "q"])
        #expect(try await find(in: kube).problems == [])
        let partial = try await find(in: kube, forbidden: "admissionregistration")
        #expect(partial.problems.map(\.name) == ["c"] && partial.warnings.map(\.name) == ["v1.x", "q"])
    }

    @Test(arguments: ["10.0.0.254", "10.0.0.253"]) func theKubeconfigsAddressIsTriedByItself(
        shared: String
    ) async throws {
        let clients = [shared, "10.0.0.2"].map {
            KubeClient(endpoint: "https://api", address: $0, identity: TLSIdentity(authorities: ""), http: Addresses())
        }
        let silent = try await LiveKubeAPI(clients: clients).withoutSilentAddress()
        #expect(silent?.address == (shared == "10.0.0.254" ? shared : nil))
    }

    @Test(.tier(.integration)) func aFailedReadEndsNoAudit() async throws {
        let name = "demo.example.com"
        let layout = ClusterLayout(clusterName: name)
        let bench = try await Bench.withGeneration()
        for pods in [50, 60] {
            try await bench.succeed("set cluster \(name) spec.kubelet.maxPods=\(pods)")
            try await bench.succeed("update cluster \(name) --yes")
        }
        try await bench.store.write([], to: layout.object("nodes/nodes.json", in: 2), when: .always)
        let (unreadable, silence) = (
            try layout.manifest(1), StoreError.unavailable(url: bench.store.url, reason: "no answer")
        )
        let store = HookedStore(base: bench.store, before: { if $0.key == unreadable { throw silence } })
        let repository = ClusterRepository(store: store, keyringDirectory: nil)
        let audit = StoreAudit(of: try await bench.repository.resolved(name), in: repository, isWhole: true)
        let text = try await audit.findings(beside: ClusterObservation(taken: bench.now)).problems.joined()
        #expect(text.contains("machines no longer need it"), "\(text)")
        #expect(text.contains("the history before generation 2 could not be checked"), "\(text)")
    }

    @Test(arguments: [false, true]) func aMemberThatIsCutOffDoesNotCountForTheQuorum(saysSo: Bool) async throws {
        let scene = try await EtcdScene()
        let registers = scene.place("main").registers
        for member in saysSo ? ["c"] : ["a", "b"] {
            let held = try #require(await registers.read(.report(of: member)))
            var report = held.value
            if saysSo { report.isLeaderless = true } else { report.unhealthyPeers = ["c"] }
            try await registers.write(report, to: .report(of: member), replacing: held.version)
        }
        let refused = await scene.bench.run("delete instance control-plane-local-a-1 --name demo.example.com --yes")
        #expect(refused.code == 1 && refused.notes.contains("would have no quorum"), "\(refused.text)")
        #expect(
            await scene.bench.run("delete instance control-plane-local-c-1 --name demo.example.com --yes").code == 0
        )
    }
}
