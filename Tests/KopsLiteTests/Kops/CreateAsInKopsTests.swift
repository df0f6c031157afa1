// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Specs

struct CreateAsInKopsTests {
    private static let create = "create cluster demo.example.com --zones us-east-1a --dry-run"

    /// The last word of each row is a part of the specs in JSON, which they lack without the first option.
    @Test(
        .tier(.integration),
        arguments: [
            #"--api-public-name=k.example.com "masterPublicName":"k.example.com""#,
            #"--master-public-name=k.example.com "masterPublicName":"k.example.com""#,
            #"--api-ssl-certificate=arn:aws:acm:us-east-1:123456789012:certificate/a "sslCertificate":"arn"#,
            #"--bastion-image=ami-0123456789abcdef0 --bastion -t private "image":"ami-0123456789abcdef0","maxSize":1,"minSize":1,"role":"Bastion""#,
            #"--control-plane-volume-type=gp2 "role":"ControlPlane","rootVolumeType":"gp2""#,
            #"--node-volume-type=gp2 "role":"Node","rootVolumeType":"gp2""#,
            #"--discovery-store=s3://a-b/c/ {"discoveryStore":"s3://a-b/c/demo.example.com","enableAWSOIDCProvider":true}"#,
            #"--etcd-clusters=main --etcd-version=3.5.26 "main","version":"3.5.26"}]"#,
            #"--kubernetes-feature-gates=+A,-B "kubeScheduler":{"featureGates":{"A":"true","B":"false"}}"#,
            #"--set=spec.networking.networkCIDR=10.1.0.0/16 "cidr":"10.1.32.0/19""#,
            #"--networking=cilium-eni "ipam":"eni""#,
            #"--networking=amazon-vpc-routed-eni "amazonvpc":{}"#,
            #"--node-size=m5.large,m6i.large "instances":["m5.large","m6i.large"]"#,
            #"--network-cidr=10.1.0.0/16,10.2.0.0/16 "additionalNetworkCIDRs":["10.2.0.0/16"]"#,
            #"--override=cluster.spec.kubelet.maxPods=7,spec.api.additionalSANs=a.b,c.d "additionalSans":["a.b","c.d"]"#,
            #"--set=spec.networking.subnets[0].cidr=172.20.8.0/22 "cidr":"172.20.8.0/22""#,
            #"--set=spec.networking.cilium.masquerade=False --networking=cilium "disableMasquerade":true"#,
            #"--set=spec.networking.amazonVPC.env=A=1,B=2 --networking=amazonvpc [{"name":"A","value":"1"},{"name":"B","value":"2"}]"#,
            #"--set=spec.containerd.registryMirrors=docker.io=https://a.b {"docker.io":["https://a.b"]}"#,
            #"--set=spec.containerd.configAdditions=a.b=1 {"a.b":1}"#,
        ]
    )
    func anOptionReachesTheSpecs(row: String) async throws {
        let words = row.split(separator: " ")
        for skipped in 0...1 {
            let specs = try await Bench().json(
                of: "\(Self.create) \(words.dropLast().dropFirst(skipped).joined(separator: " "))"
            )
            let text = String(decoding: try specs.encoded(pretty: false), as: UTF8.self)
            #expect(text.contains(words[words.count - 1]) == (skipped == 0), "\(text)")
        }
    }

    @Test func everyInternalPathLeadsToAField() throws {
        #expect(InternalPaths.rows.map { $0[0] } == InternalPaths.rows.map { $0[0] }.sorted())
        for row in InternalPaths.rows {
            let typed = try #require(FieldPath("spec." + row[0].replacing("*", with: "1")))
            #expect(
                InternalPaths.resolve(typed.steps).steps == FieldPath("spec." + row[1].replacing("*", with: "1"))?.steps
            )
            var fields = ["cluster", "instanceGroup"].map { Schema.kops.types[$0] }
            for name in row[1].replacing("[*]", with: "").split(separator: ".") {
                // Below a field that the schema does not describe, any name is right.
                fields = fields.flatMap { known in
                    known == nil ? [nil] : known?[String(name)].map { [Schema.kops.types[$0.type]] } ?? []
                }
            }
            #expect(!fields.isEmpty, "\(row)")
        }
    }

    @Test func aMistypedInternalPathGetsItsNeighbours() {
        let failure = #expect(throws: CommandFailure.self) { try FieldEdit(setting: "spec.rootVolume.sze=1") }
        #expect(failure?.description.contains("optimization, size") == true)
    }

    @Test func twoPathsOfOneFieldHaveToAgree() async throws {
        let both = "\(Self.create) -o json --set spec.api.publicName=a.b --set spec.masterPublicName="
        await Bench().refuse(both + "c.d", saying: "are one field, but get different values")
        try await Bench().output(
            of: both + "a.b --set spec.api.access=10.0.0.0/8 --set spec.kubernetesApiAccess=11.0.0.0/8"
        )
    }

    /// The subnets are those that kops 1.36.2 gives.
    @Test(arguments: [
        ("", "cilium", "172.20.0.0/16", "control-plane-us-east-1a 1 nodes-us-east-1a 1"),
        (
            "--zones us-east-1b,us-east-1c --node-count 4 --topology private --networking calico --bastion", "calico",
            "172.20.64.0/18 172.20.128.0/18 172.20.192.0/18 172.20.0.0/21 172.20.8.0/21 172.20.16.0/21",
            "control-plane-us-east-1a 1 nodes-us-east-1a 2 nodes-us-east-1b 1 nodes-us-east-1c 1 bastions 1"
        ),
    ])
    func calledKopsItHasKopsDefaults(options: String, network: String, subnets: String, groups: String) async throws {
        let objects = try #require(await Bench().asKops.json(of: "\(Self.create) \(options)").array)
        let spec = try #require(objects[0]["spec"])
        #expect(spec["networking"]?.object?.keys.sorted() == [network])
        #expect((spec.member(at: "kubeProxy.enabled") == false) == (network == "cilium"))
        #expect(spec["subnets"]?.array?.compactMap { $0["cidr"]?.string }.joined(separator: " ") == subnets)
        #expect(spec["sshAccess"] == ["0.0.0.0/0", "::/0"] && spec["kubernetesApiAccess"] == spec["sshAccess"])
        #expect(spec.member(at: "api.loadBalancer.type") == "Public" && spec.member(at: "topology.dns.type") == "None")
        #expect(spec.member(at: "iam.allowContainerRegistry") == true)
        let sizes = objects.dropFirst().flatMap { group in
            ["metadata.name", "spec.minSize"].compactMap { group.member(at: $0)?.scalarText }
        }
        #expect(sizes.joined(separator: " ") == groups)
    }

    @Test func unknownFieldsOnlyWarnAsKops() async throws {
        var bench = Bench()
        bench.files["a"] = try await bench.output(of: "\(Self.create) -o yaml").replacing(
            "  channel:",
            with: "  bogus: 1\n  channel:"
        )
        #expect(await bench.run("create -f a").code == 1)
        #expect(await bench.asKops.run("create -f a --validate=strict").code == 1)
        let result = await bench.asKops.run("create -f a")
        #expect(result.code == 0 && result.notes.contains("spec.bogus"))
    }

    @Test func aZoneChoosesAGroupsSubnets() async throws {
        let bench = try await Bench.withCluster("--zones local-a,local-b")
        let group = try await bench.json(of: "create ig more --name demo.example.com --zone local-b --dry-run")
        #expect(group.member(at: "spec.subnets") == ["local-b"])
    }
}
