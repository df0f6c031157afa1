// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core
import FoundationEssentials

/// What a group's next machines are launched with; every change is a new version.
struct LaunchTemplate: AWSObject {
    static let kind = "launch-template"

    let name: String
    let image: String
    let instanceType: String
    let rootDevice: String
    /// In GiB.
    let rootSize: Int
    let profile: String
    let securityGroup: String
    let userData: [UInt8]
    /// Also those of its machines' own disks.
    let tags: Tags
    /// Whether disks are encrypted, and only the machine itself reaches its metadata, and only with a token.
    var isHardened = true
    var id = ""
    /// The tags of the machines' disks, if they were found to differ.
    var diskTags: Tags?

    var attributes: [String: AttributeValue] {
        [
            "image": .text(image), "instance-type": .text(instanceType),
            "root-volume": .text("\(rootSize) GiB at \(rootDevice)"), "profile": InstanceProfile.reference(profile),
            "security-group": SecurityGroup.reference(securityGroup), "hardened": .text("\(isHardened)"),
            "user-data": .text("\(userData.count) bytes, SHA-256 \(userData.sha256.prefix(16))"),
            "tags": tags.attribute, "disk-tags": (diskTags ?? tags).attribute,
        ]
    }

    static let metadataOptions: JSONValue = [
        "HttpEndpoint": "enabled", "HttpTokens": "required", "HttpPutResponseHopLimit": 1,
    ]

    var rootDisk: JSONValue {
        let disk: JSONValue = [
            "VolumeSize": .int(rootSize), "VolumeType": "gp3", "Encrypted": true, "DeleteOnTermination": true,
        ]
        return ["DeviceName": .string(rootDevice), "Ebs": disk]
    }

    var encodedUserData: JSONValue { .string(Data(userData).base64EncodedString()) }

    /// Two calls however many there are, since versions cannot be filtered by tag.
    static func all(in account: AWSAccount) async throws -> [Self] {
        let listed = try await account.tagged(
            kind,
            "launchTemplates",
            "DescribeLaunchTemplates",
            id: "launchTemplateId"
        )
        guard !listed.isEmpty else { return [] }
        let versions = try await account.client.list(
            "launchTemplateVersionSet",
            .ec2,
            "DescribeLaunchTemplateVersions",
            ["LaunchTemplateVersion": ["$Latest"]]
        )
        var all: [Self] = []
        for (name, id, found) in listed {
            let data = (versions.first { $0["launchTemplateId"] == id } ?? found).part("launchTemplateData")
            let disk = data.list("blockDeviceMappingSet").first ?? data.part("none")
            let groups = data.list("networkInterfaceSet").flatMap { $0.list("groupSet") }.map(\.text)
            let hardening = [
                disk["ebs", "encrypted"], data["metadataOptions", "httpTokens"],
                data["metadataOptions", "httpPutResponseHopLimit"],
            ]
            all.append(
                Self(
                    name: name,
                    image: data["imageId"],
                    instanceType: data["instanceType"],
                    rootDevice: disk["deviceName"],
                    rootSize: Int(disk["ebs", "volumeSize"]) ?? 0,
                    profile: data["iamInstanceProfile", "name"],
                    securityGroup: await account.name(of: groups.joined(separator: " ")),
                    userData: Array(Data(base64Encoded: data["userData"]) ?? Data()),
                    tags: Tags(found.tags),
                    isHardened: hardening == ["true", "required", "1"],
                    id: id,
                    diskTags: Tags(
                        data.list("tagSpecificationSet").first { $0["resourceType"] == "volume" }?.tags ?? [:]
                    )
                )
            )
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let group = try await account.id(of: SecurityGroup.kind, securityGroup)
        let interface: JSONValue = [
            "DeviceIndex": 0, "AssociatePublicIpAddress": true, "DeleteOnTermination": true, "SecurityGroupId": [group],
        ]
        let data: JSONValue = [
            "ImageId": .string(image), "InstanceType": .string(instanceType), "UserData": encodedUserData,
            "IamInstanceProfile": ["Name": .string(profile)], "NetworkInterface": [interface],
            "BlockDeviceMapping": [rootDisk], "MetadataOptions": Self.metadataOptions,
            "TagSpecification": [["ResourceType": "volume", "Tag": tags.list()]],
        ]
        let parameters: JSONValue = ["LaunchTemplateName": .string(name), "LaunchTemplateData": data]
        guard let found else {
            try await account.create("launch-template", "CreateLaunchTemplate", parameters, tags: tags)
            return
        }
        try await account.retag(found.id, from: found.tags, to: tags)
        if changed != ["tags"] { try await account.ec2("CreateLaunchTemplateVersion", parameters) }
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteLaunchTemplate", ["LaunchTemplateId": .string(id)])
    }
}
