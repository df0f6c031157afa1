// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Policies
import Testing

/// `PolicyPacketTests` holds the meaning of the rules.
@Suite struct PolicyPublicationTests {
    private func pod(_ name: String, in namespace: String = "shop", on node: String, at address: String) -> JSONValue {
        [
            "metadata": [
                "name": .string(name), "namespace": .string(namespace), "uid": "\(address)-uid",
                "labels": ["app": .string(name)], "creationTimestamp": "2027-01-01T00:00:00Z",
            ],
            "spec": ["nodeName": .string(node)], "status": ["podIP": .string(address)],
        ]
    }

    private func policy(_ name: String, for app: String, from peers: [JSONValue]) -> JSONValue {
        [
            "metadata": ["name": .string(name), "namespace": "shop"],
            "spec": [
                "podSelector": ["matchLabels": ["app": .string(app)]], "policyTypes": ["Ingress"],
                "ingress": [["from": .array(peers)]],
            ],
        ]
    }

    private var pods: [JSONValue] {
        [
            pod("database", on: "n1", at: "10.1.1.2"), pod("client", on: "n2", at: "10.1.2.2"),
            pod("other", in: "blog", on: "n3", at: "10.1.3.2"),
        ]
    }
    private var admission: JSONValue {
        policy("clients", for: "database", from: [["podSelector": ["matchLabels": ["app": "client"]]]])
    }

    private func publish(_ pods: [JSONValue], under policies: [JSONValue]? = nil) throws -> PolicyPublication {
        try PolicyPublication(
            PolicyResolver(policies: policies ?? [admission], pods: pods, namespaces: []),
            sizeLimit: 2000
        )
    }

    private func machine(_ node: String, in publication: PolicyPublication) throws -> MachinePolicies {
        let text = try #require(publication.machines[PolicyConfigMaps.name(for: node)])
        return try PolicyConfigMaps.content(of: ["data": ["v1": .string(text)]])
    }

    @Test func aChangeOfOnePodReachesOnlyTheMachinesThatItConcerns() throws {
        let before = try publish(pods)
        func changed(by pod: JSONValue) throws -> [String] {
            let after = try publish(pods + [pod])
            return ["n1", "n2", "n3", "n4"].filter { node in
                after.machines[PolicyConfigMaps.name(for: node)] != before.machines[PolicyConfigMaps.name(for: node)]
            }
        }
        #expect(try changed(by: pod("more", in: "blog", on: "n1", at: "10.1.1.3")) == [])
        #expect(try changed(by: pod("more", on: "n4", at: "10.1.4.3")) == ["n4"])
        var client = pod("client", on: "n4", at: "10.1.4.3")
        client["metadata"]?["name"] = "second"
        #expect(try changed(by: client) == ["n1", "n4"])
    }

    @Test func policiesShareTheAddressesOfASelector() throws {
        let client: JSONValue = ["podSelector": ["matchLabels": ["app": "client"]]]
        let wider = policy("wider", for: "database", from: [client, ["ipBlock": ["cidr": "192.0.2.1/32"]]])
        #expect(try machine("n1", in: publish(pods, under: [admission, wider])).peers == ["10.1.2.2", "192.0.2.1"])
    }

    @Test func noNameIsPublished() throws {
        let publication = try publish(pods)
        let texts = publication.machines.flatMap { [$0, $1] } + publication.namespaces.keys
        #expect(publication.machines.count == 2)
        #expect(!texts.contains { text in ["shop", "database", "client", "-uid"].contains { text.contains($0) } })
    }

    @Test(arguments: [
        "status.phase=Succeeded", "status.phase=Failed", "metadata.deletionTimestamp=x",
        "metadata.creationTimestamp=2026",
    ])
    func aPodThatStillShowsItsFormerAddressAdmitsNoSuccessor(mark: String) throws {
        let words = mark.split { ".=".contains($0) }.map(String.init)
        var pods = pods + [pod("successor", on: "n2", at: "10.1.2.2")]
        pods[1][words[0]]?[words[1]] = .string(words[2])
        #expect(try machine("n1", in: publish(pods)).peers == [""])
        #expect(try machine("n1", in: publish(self.pods)).peers == ["10.1.2.2"])
    }

    @Test func aStaticPodHasTheUIDThatKubeletKnows() throws {
        var pods = pods
        pods[0]["metadata"]?["annotations"] = ["kubernetes.io/config.mirror": "hash"]
        #expect(try machine("n1", in: publish(pods)).pods.map(\.uid) == [MachinePolicies.digest(of: "hash")])
    }

    @Test func anExceptionThatCannotBeReadClosesItsBlock() throws {
        let block = policy(
            "block",
            for: "database",
            from: [["ipBlock": ["cidr": "0.0.0.0/0", "except": ["010.0.0.0/8"]]]]
        )
        #expect(try machine("n1", in: publish(pods, under: [block])).permissions == [[]])
    }

    @Test func theNamespaceThatFillsAMachinePaysForIt() throws {
        func blocks(_ third: Int, _ count: Int) -> [JSONValue] {
            (0..<count).map { ["ipBlock": ["cidr": "10.\(third).\($0).1/32"]] }
        }
        var own = policy("own", for: "other", from: blocks(99, 40))
        own["metadata"]?["namespace"] = "blog"
        let many = (10..<20).map { policy("p\($0)", for: "database", from: blocks($0, 20)) }
        let oversized = try publish(pods + [pod("other", in: "blog", on: "n1", at: "10.1.1.9")], under: many + [own])
            .oversized
        #expect(!oversized.isEmpty && oversized.allSatisfy { $0.hasPrefix("shop/") })
    }

    @Test func aPolicyThatIsTooLargeIsolatesAndStopsNoOther() throws {
        let blocks = (0..<250).map { number -> JSONValue in ["ipBlock": ["cidr": "10.9.\(number).1/32"]] }
        let large = ["database", "client"].map { policy("large-\($0)", for: $0, from: blocks) }
        let publication = try publish(pods, under: large + [admission])
        #expect(publication.oversized == ["shop/large-client", "shop/large-database"])
        #expect(try machine("n1", in: publication).peers == ["10.1.2.2"])
        let client = try machine("n2", in: publication)
        #expect(client.pods.map(\.ingress) == [0] && client.permissions == [[]])
    }
}
