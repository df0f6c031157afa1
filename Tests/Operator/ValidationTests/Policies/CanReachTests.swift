// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import Testing

@testable import CommandTesting
@testable import TurnTesting

/// `toolbox can-reach`, where `shop/db` admits the TCP port `sql` of `shop/web`, which may reach only pods.
struct CanReachTests {
    private func pod(_ name: String, at address: String?, on node: Int, _ more: JSONValue = [:]) -> JSONValue {
        var pod: JSONValue = [
            "metadata": ["name": .string(name), "namespace": "shop", "labels": ["app": .string(name)]],
            "spec": [
                "nodeName": .string("nodes-\(node)"),
                "containers": [["ports": [["name": "sql", "containerPort": 5432]]]],
            ],
            "status": ["phase": "Running"],
        ]
        pod["status"]?["podIP"] = address.map(JSONValue.string)
        return pod.merged(with: more)
    }

    private func scene(enforces: Bool = true) async throws -> PolicyScene {
        let scene = try await PolicyScene(enforces: enforces)
        let web: JSONValue = ["matchLabels": ["app": "web"]]
        scene.bench.kube.pods = [
            pod("web", at: "100.96.1.5", on: 1), pod("db", at: "100.96.2.5", on: 2),
            pod("other", at: "100.96.2.6", on: 2), pod("new", at: nil, on: 1),
            pod("job", at: "100.96.1.5", on: 1, ["status": ["phase": "Succeeded"]]),
            pod("host1", at: "10.64.0.1", on: 1, ["spec": ["hostNetwork": true]]),
            pod("host2", at: "10.64.0.2", on: 2, ["spec": ["hostNetwork": true]]),
        ]
        scene.bench.kube["networkpolicies"] = [
            PolicyScene.policy("deny-all"),
            PolicyScene.policy("sql", ["ingress": [["from": [["podSelector": web]], "ports": [["port": "sql"]]]]]),
            PolicyScene.policy(
                "out",
                ["podSelector": web, "policyTypes": ["Egress"], "egress": [["to": [["podSelector": [:]]]]]]
            ),
        ]
        return scene
    }

    private func ask(_ scene: PolicyScene, _ words: String = "shop/web shop/db --port 5432") async -> Bench.Result {
        await scene.bench.run("toolbox can-reach \(words)")
    }

    @Test func itNamesThePoliciesThatDecide() async throws {
        let scene = try await scene()
        let expected = """
            Allowed: shop/web to shop/db on 5432/tcp
              Egress of shop/web: isolated by shop/out; admitted by shop/out
              Ingress of shop/db: isolated by shop/deny-all, shop/sql; admitted by shop/sql
            [exit 0]

            """
        #expect(await ask(scene).text == expected)
        let printed = await ask(scene, "shop/other shop/db --port 5432 --output json").exited(2).output
        let answer = try JSONValue(parsing: Array(printed.utf8))
        #expect(answer["allowed"] == false)
        #expect(answer["ingress"] == ["isolating": ["shop/deny-all", "shop/sql"], "admitting": []])
    }

    @Test func theStatusTellsAllowedFromDenied() async throws {
        let scene = try await scene()
        let allowed = [
            "100.96.1.5 100.96.2.5 --port 5432/TCP", "shop/db shop/db --port 80", "shop/host2 shop/db --port 80",
            "100.96.2.1 shop/db --port 80", "shop/web 10.64.0.1 --port 80", "shop/db 192.0.2.1 --port 80",
            "shop/host1 shop/host2 --port 80",
        ]
        let denied = [
            "shop/web shop/db --port 5432/udp", "shop/web shop/db --port 80", "shop/host1 shop/db --port 5432",
            "shop/web shop/host2 --port 80", "shop/web 192.0.2.1 --port 80", "192.0.2.1 shop/db --port 5432",
        ]
        for words in allowed { #expect(await ask(scene, words).code == 0, "\(words)") }
        for words in denied { #expect(await ask(scene, words).code == 2, "\(words)") }
    }

    @Test func whatHasNoAnswerIsAnError() async throws {
        let scene = try await scene()
        for (words, reason) in [
            "shop/web shop/gone --port 80": "there is no pod", "shop/job shop/db --port 80": "has ended",
            "shop/new shop/db --port 80": "no address yet", "web shop/db --port 80": "NAMESPACE/POD",
            "shop/web 100.64.0.10 --port 53": "address of a Service", "192.0.2.1 192.0.2.2 --port 80": "no pod has",
            "shop/web shop/db --port 0": "not a port", "shop/web shop/db --port 80/icmp": "not a port",
        ] {
            #expect(await ask(scene, words).exited(1).notes.contains(reason), "\(words)")
        }
    }

    @Test func aNodePortOrALoadBalancerLeadsToAnotherPod() async throws {
        let scene = try await scene()
        let node = try #require(scene.bench.kube.nodes[0].member(at: "status.addresses")?[0]?["address"]?.string)
        scene.bench.kube["services"] = [
            [
                "metadata": ["namespace": "shop", "name": "db"],
                "spec": ["ports": [["protocol": "TCP", "port": 80, "nodePort": 31000]]],
                "status": ["loadBalancer": ["ingress": [["ip": "192.0.2.9"]]]],
            ]
        ]
        for (target, isOfService) in [
            "\(node) --port 31000": true, "192.0.2.9 --port 80": true, "\(node) --port 80": false,
            "\(node) --port 31000/udp": false,
        ] {
            #expect(await ask(scene, "shop/web \(target)").notes.contains("of a Service") == isOfService, "\(target)")
        }
    }

    @Test func anOversizedPolicyAdmitsNothing() async throws {
        let scene = try await scene()
        scene.listAsOversized("shop/sql")
        #expect(await ask(scene).exited(2).notes.contains("shop/sql is too large"))
    }

    @Test func itSaysIfNothingEnforcesTheAnswer() async throws {
        #expect(try await ask(scene(enforces: false)).exited(0).notes.contains("the machines do not enforce this"))
        let scene = try await scene()
        scene.bench.kube.nodes[1] = PolicyScene.node(2, says: "idle")
        #expect(await ask(scene).notes.contains("nodes-2 does not report that it enforces ingress"))
    }
}
