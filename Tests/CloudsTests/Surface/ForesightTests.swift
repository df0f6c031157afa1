// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import HTTP
import Testing

@testable import Clouds
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import KopsLite
@testable import NodeAPI

/// What can be known of a cloud without asking it is said, or made right.
struct ForesightTests {
    private func resolved(in name: String, workers: [String: JSONValue] = [:]) throws -> ResolvedCluster {
        let cloud = try #require(KnownClouds.supported.named(name))
        let groups = CloudSurface.groups(in: cloud).map {
            $0["spec"]?["role"] == "Node" ? CloudSurface.setting(workers, in: $0) : $0
        }
        return try ClusterOutput(CloudSurface.cluster(in: cloud), groups).resolved
    }

    @Test(arguments: [
        ("aws", "099720109477/ubuntu/images/hvm-ssd/ubuntu-focal-20.04-amd64-server-20230502", true),
        ("aws", "099720109477/ubuntu/images/hvm-ssd/ubuntu-jammy-22.04-amd64-server-20230502", false),
        ("gce", "ubuntu-os-cloud/family/ubuntu-2004-lts", true), ("digitalocean", "rockylinux-9-x64", true),
        ("openstack", "Debian 11", true), ("vsphere", "templates/cosmos", false),
    ])
    func anImageOnWhichNodeupCannotRunIsNamed(cloud: String, image: String, isNamed: Bool) throws {
        #expect(
            try UnsupportedImage.warnings(for: resolved(in: cloud, workers: ["image": .string(image)])).isEmpty
                != isNamed
        )
    }

    @Test(arguments: [("10.0.0.0/28", true), ("10.0.0.0/24", false)])
    func aRangeWithoutRoomForTheMachinesIsNamed(range: String, isNamed: Bool) throws {
        let cloud = try #require(KnownClouds.supported.named("digitalocean"))
        let cluster = CloudSurface.setting(["networkCIDR": .string(range)], in: CloudSurface.cluster(in: cloud))
        let groups = try resolved(in: cloud.name, workers: ["minSize": 12, "maxSize": 12]).groups
        let warnings = ClusterCheck(cluster: try Cluster(document: cluster), groups: groups, store: "s3://a").warnings()
        #expect(warnings.contains { $0.message.contains("too few addresses") } == isNamed)
    }

    @Test func aTemplateSuitsAGPUAndShowsAnEmptyGroupToTheAutoscaler() throws {
        let workers: [String: JSONValue] = [
            "machineType": "g2-standard-4", "nodeLabels": ["a": "b"], "taints": ["gpu:NoSchedule"],
        ]
        let objects = try CloudSurface.gceObjects(of: resolved(in: "gce", workers: workers), [:])
        let template = try #require(objects.first { $0.attributes["machine_type"] == .text("g2-standard-4") })
            .attributes
        #expect(
            template["scheduling.on_host_maintenance"] == .text("TERMINATE")
                && template["can_ip_forward"] == .flag(false)
        )
        #expect(template["metadata"]?.description.contains(/node_labels=.*a=b.*;node_taints=gpu=:NoSchedule/) == true)
    }

    @Test(arguments: [
        (
            403,
            #"{"message": "off", "details": [{"reason": "SERVICE_DISABLED", "metadata": {"consumer": "projects/theirs"}}]}"#,
            "--project theirs"
        ),
        (
            412, #"{"message": "It violates constraints/iam.allowedPolicyMemberDomains."}"#,
            "exempted from constraints/iam.allowedPolicyMemberDomains"
        ),
    ])
    func aLastingRefusalOfGoogleNamesItsRemedy(status: Int, error: String, remedy: String) {
        let response = HTTPResponse(status: status, body: Array(#"{"error": \#(error)}"#.utf8))
        let failure = GoogleError(.success(response), of: "a call", .compute, project: "ours").failure
        #expect(failure.kind == .permanent && failure.hint?.hasSuffix(remedy) == true, "\(failure)")
    }

    @Test(arguments: KnownClouds.supported.all.filter { $0.has(.machineTypes) }.map(\.name))
    func adviceNamesNoCommandThatNeedsAWayIntoAMachine(cloud: String) throws {
        let advice = try resolved(in: cloud).advice
        #expect(advice.running("nodeup plan", on: "a") == "nodeup plan on a")
        #expect(advice.starting("a").hasPrefix("start it in the cloud, or replace it with kopslite rolling-update "))
        #expect(!advice.starting("a").contains("toolbox"))
    }
}
