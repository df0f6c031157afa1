// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Testing

@testable import CommandTesting
@testable import Machines

/// Only what a machine cannot change in place replaces it.
struct FieldCostTests {
    /// What a cloud gives a machine at its launch, and never again.
    private static let launchFields: Set<String> = [
        "additionalSecurityGroups", "additionalUserData", "associatePublicIp", "cpuCredits",
        "detailedInstanceMonitoring", "gcpProvisioningModel", "guestAccelerators", "iam",
        "instanceInterruptionBehavior", "instanceMetadata", "machineType", "maxPrice", "mixedInstancesPolicy",
        "rootVolumeDeleteOnTermination", "rootVolumeEncryption", "rootVolumeEncryptionKey", "rootVolumeIops",
        "rootVolumeOptimization", "rootVolumeSize", "rootVolumeThroughput", "rootVolumeType", "securityGroupOverride",
        "spotDurationInMinutes", "tenancy", "volumes",
    ]

    @Test func everyFieldOfAGroupHasItsCost() throws {
        let fields = try #require(Schema.kops.types["instanceGroup"]).keys
        #expect(Set(fields.filter { LaunchSettings.part(ofGroupField: $0) != nil }) == Self.launchFields)
    }

    @Test(arguments: [
        ("aws", []), ("digitalocean", []), ("gce", ["gceServiceAccount", "gceUseStartupScript"]), ("openstack", []),
        ("vsphere", ["vSphereFolder", "vSphereNetwork", "vSphereResourcePool"]),
    ])
    func everyFieldOfCloudConfigHasItsCost(cloud: String, launchFields: [String]) throws {
        let fields = try #require(Schema.kops.types["cloudConfig"]).keys
        var spec = ClusterSpec()
        spec.cloudSettings.values["cloudConfig"] = .object(Dictionary(uniqueKeysWithValues: fields.map { ($0, "x") }))
        let rules = try #require(Bench().repository.providers.named(cloud))
        #expect(Set(rules.launchSettings(of: spec).keys) == Set(launchFields))
    }
}
