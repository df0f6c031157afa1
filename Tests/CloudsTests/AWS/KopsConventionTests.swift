// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import Testing

@testable import AWSProvider
@testable import CommandTesting

/// The tags and the names in Terraform of a cluster that was created as kops; the names are from kops' own tests.
struct KopsConventionTests {
    private func makeModel(_ options: String, conventions: String = "kops") async throws -> AWSModel {
        let result = await Bench().run("create cluster a.example.com --zones us-east-1a --dry-run -o json \(options)")
        try #require(result.code == 0, "\(result.text)")
        let objects = try #require(JSONValue(parsing: Array(result.output.utf8)).array)
        var cluster = objects[0]
        cluster["metadata"] = .object([
            "name": .string("a.example.com"), "annotations": .object(["kopslite.io/conventions": .string(conventions)]),
        ])
        return try ClusterOutput(cluster, Array(objects.dropFirst())).awsModel()
    }

    @Test func resourcesHaveKopsNamesAndEveryReferenceLeadsToOne() async throws {
        let model = try await makeModel("--topology private --networking calico --bastion --ssh-access 10.0.0.0/8")
        let resources = try model.resources()
        var module = TerraformModule(awsIn: model.region, for: model.spec)
        module.resources = resources.flatMap { $0.terraform(in: model.region) }
        module.outputs = TerraformOutputs(of: model, among: resources).values
        KopsTerraformNames(of: model, among: resources).apply(to: &module)
        let text = try module.text(mark: "")
        let declared = Set(text.matches(of: /resource "(\w+)" "([\w-]+)"/).map { "\($0.output.1).\($0.output.2)" })
        let expected: Set = [
            "aws_lb.api-a-example-com", "aws_lb.bastion-a-example-com", "aws_lb_listener.api-a-example-com-443",
            "aws_route.route-0-0-0-0--0", "aws_route.route-private-us-east-1a-0-0-0-0--0",
            "aws_route_table_association.private-us-east-1a-a-example-com",
            "aws_security_group_rule.https-elb-to-master", "aws_security_group_rule.icmp-pmtu-api-elb-0-0-0-0--0",
            "aws_security_group_rule.from-nodes-a-example-com-egress-all-0to0-0-0-0-0--0",
            "aws_security_group_rule.from-10-0-0-0--8-ingress-tcp-22to22-bastion-elb-a-example-com",
        ]
        #expect(expected.subtracting(declared) == [])
        let referred = Set(text.matches(of: /[ \[](aws_\w+\.[\w-]+)/).map { String($0.output.1) })
        #expect(referred.contains("aws_lb.api-a-example-com"))
        #expect(referred.subtracting(declared) == [])
        let places = ["\nlocals {", "\noutput ", "\nprovider ", "\nresource ", "\nterraform {"].compactMap {
            text.firstRange(of: $0)?.lowerBound
        }
        #expect(places.count == 5 && places == places.sorted())
    }

    @Test(arguments: ["kops", "kopslite"])
    func onlyKopsConventionsAddKopsTags(conventions: String) async throws {
        let resources = try await makeModel("", conventions: conventions).resources()
        let subnet = try #require(resources.compactMap { $0 as? Subnet }.first)
        let volume = try #require(resources.compactMap { $0 as? EBSVolume }.first)
        let template = try #require(
            resources.compactMap { $0 as? LaunchTemplate }.first { $0.name.contains("masters") }
        )
        let value: String? = conventions == "kops" ? "1" : nil
        #expect(subnet.tags.values["kubernetes.io/role/elb"] == "1")
        #expect(subnet.tags.values["kubernetes.io/role/internal-elb"] == value)
        #expect(volume.tags.values["k8s.io/role/control-plane"] == value)
        #expect(template.tags.values["k8s.io/role/control-plane"] == value)
    }
}
