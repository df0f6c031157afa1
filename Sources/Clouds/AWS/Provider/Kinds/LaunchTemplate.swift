// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core
import FoundationEssentials

/// What a group's next machines are launched with; every change is a new version.
struct LaunchTemplate: AWSObject, Tagged {
    static let kind = "launch-template"

    enum Option: String, CaseIterable {
        case metadataEndpoint = "MetadataOptions.HttpEndpoint"
        case metadataTokens = "MetadataOptions.HttpTokens"
        case metadataHops = "MetadataOptions.HttpPutResponseHopLimit"
        case metadataTags = "MetadataOptions.InstanceMetadataTags"
        case ebsOptimization = "EbsOptimized"
        case monitoring = "Monitoring.Enabled"
        case tenancy = "Placement.Tenancy"
        case cpuCredits = "CreditSpecification.CpuCredits"
        case market = "InstanceMarketOptions.MarketType"
        case maxPrice = "InstanceMarketOptions.SpotOptions.MaxPrice"
        case interruption = "InstanceMarketOptions.SpotOptions.InstanceInterruptionBehavior"
    }

    enum DiskOption: String, CaseIterable {
        case size = "VolumeSize"
        case type = "VolumeType"
        case iops = "Iops"
        case throughput = "Throughput"
        case encryption = "Encrypted"
        case key = "KmsKeyId"
        case deletion = "DeleteOnTermination"
    }

    let name: String
    let image: String
    let instanceType: String
    /// By device.
    let disks: [String: Options<DiskOption>]
    /// That of somebody else is known by its ARN.
    let profile: Link<InstanceProfile>?
    /// That of somebody else is known by its name.
    let keyPair: Link<KeyPair>?
    let securityGroups: Links<SecurityGroup>
    let hasPublicAddress: Bool
    let hasIPv6Address: Bool
    let options: Options<Option>
    let userData: [UInt8]
    /// Also those of its machines' own disks.
    var tags: Tags
    var id = ""
    /// The tags of the machines' disks, if they were found to differ.
    var diskTags: Tags?
    /// Whether it was found with a network interface that would outlive its machine.
    var keepsInterface = false
    var interfaceIndex = "0"

    /// Whether the user-data depends on what the update has yet to publish.
    var awaitsUserData = false

    var attributes: [String: AttributeValue] {
        [
            "image": .text(image), "instance-type": .text(instanceType), "disks": .map(disks.mapValues(\.attribute)),
            "profile": profile?.attribute ?? .text("none"), "key-pair": keyPair?.attribute ?? .text("none"),
            "security-groups": securityGroups.attribute, "public-address": .text("\(hasPublicAddress)"),
            "options": allOptions,
            "user-data": awaitsUserData
                ? .pending : .text("\(userData.count) bytes, SHA-256 \(userData.sha256.prefix(16))"),
            "tags": tags.attribute, "disk-tags": (diskTags ?? tags).attribute,
        ]
    }

    /// With those that are a part of the network interface.
    private var allOptions: AttributeValue {
        guard case .map(var values) = options.attribute else { return options.attribute }
        if hasIPv6Address { values["Ipv6AddressCount"] = .text("1") }
        if interfaceIndex != "0" { values["DeviceIndex"] = .text(interfaceIndex) }
        if keepsInterface { values["DeleteOnTermination"] = .text("false") }
        return .map(values)
    }

    /// The part of the data that calls and CloudFormation spell alike.
    var commonData: JSONValue {
        var data = options.document
        data["ImageId"] = .string(image)
        data["InstanceType"] = .string(instanceType)
        if !userData.isEmpty { data["UserData"] = .string(Data(userData).base64EncodedString()) }
        if case .shared(let arn) = profile { data["IamInstanceProfile"] = ["Arn": .string(arn)] }
        return data
    }

    var diskMappings: JSONValue {
        .array(disks.sorted { $0.key < $1.key }.map { ["DeviceName": .string($0.key), "Ebs": $0.value.document] })
    }

    static func all(in account: AWSAccount) async throws -> [Self] { try await matching([:], in: account) }

    func current(in account: AWSAccount) async throws -> Self? {
        try await Self.matching(["launch-template-name": [name]], in: account).first { $0.name == name }
    }

    /// Two calls however many there are, since versions cannot be filtered by tag.
    private static func matching(_ filters: [String: [String]], in account: AWSAccount) async throws -> [Self] {
        let names = account.names
        let listed = try await account.client
            .tagged(names.cluster, "launchTemplates", "DescribeLaunchTemplates", where: filters)
            .map { (name: $0["launchTemplateName"], id: $0["launchTemplateId"], found: $0) }
            .filter { names.isOfGroup($0.name, tags: $0.found.tags) }
        guard !listed.isEmpty else { return [] }
        var query: JSONValue = ["LaunchTemplateVersion": ["$Latest"]]
        if listed.count == 1 { query["LaunchTemplateId"] = .string(listed[0].id) }
        var latest: [AWSAnswer]?
        // A template holds on to nothing that it names.
        if !account.isForDeletion {
            latest = try await account.client.unlessAbsent {
                try await $0.list("launchTemplateVersionSet", .ec2, "DescribeLaunchTemplateVersions", query)
            }
        }
        let versions = latest ?? []
        var all: [Self] = []
        for (name, id, found) in listed {
            await account.remember(id, as: kind, name)
            let data = (versions.first { $0["launchTemplateId"] == id } ?? found).part("launchTemplateData")
            let interfaces = data.list("networkInterfaceSet")
            let (profile, key) = (data.part("iamInstanceProfile"), data["keyName"])
            all.append(
                Self(
                    name: name,
                    image: data["imageId"],
                    instanceType: data["instanceType"],
                    disks: data.list("blockDeviceMappingSet").reduce(into: [:]) {
                        $0[$1["deviceName"]] = Options($1.part("ebs"))
                    },
                    profile: link(to: profile["name"] + profile["arn"], isOwn: profile["arn"].isEmpty),
                    keyPair: link(to: key, isOwn: key.hasPrefix(account.names.keyPairPrefix)),
                    securityGroups: await account.links(to: interfaces.flatMap { $0.list("groupSet") }.map(\.text)),
                    hasPublicAddress: interfaces.first?["associatePublicIpAddress"] == "true",
                    hasIPv6Address: interfaces.first?["ipv6AddressCount"] == "1",
                    options: Options(data),
                    userData: Array(Data(base64Encoded: data["userData"]) ?? Data()),
                    tags: Tags(found.tags),
                    id: id,
                    diskTags: Tags(
                        data.list("tagSpecificationSet").first { $0["resourceType"] == "volume" }?.tags ?? [:]
                    ),
                    keepsInterface: interfaces.first?["deleteOnTermination"] == "false",
                    interfaceIndex: interfaces.first?["deviceIndex"] ?? "0"
                )
            )
        }
        return all
    }

    private static func link<Target>(to name: String, isOwn: Bool) -> Link<Target>? {
        name.isEmpty ? nil : isOwn ? .own(name: name) : .shared(id: name)
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var interface: JSONValue = [
            "DeviceIndex": 0, "AssociatePublicIpAddress": .bool(hasPublicAddress), "DeleteOnTermination": true,
            "SecurityGroupId": .array(try await securityGroups.ids(in: account)),
        ]
        if hasIPv6Address { interface["Ipv6AddressCount"] = .int(1) }
        var data = commonData
        data["NetworkInterface"] = [interface]
        data["BlockDeviceMapping"] = diskMappings
        data["TagSpecification"] = [["ResourceType": "volume", "Tag": tags.list()]]
        data["KeyName"] = keyPair.map { .string($0.attribute.description) }
        if case .own(let name) = profile { data["IamInstanceProfile"] = ["Name": .string(name)] }
        let parameters: JSONValue = ["LaunchTemplateName": .string(name), "LaunchTemplateData": data]
        guard let found else {
            try await account.create("launch-template", "CreateLaunchTemplate", parameters, tags: tags)
            return
        }
        try await account.retag(found.id, from: found.tags, to: tags)
        if changed != ["tags"] { _ = try await account.createOnce("CreateLaunchTemplateVersion", parameters) }
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteLaunchTemplate", ["LaunchTemplateId": .string(id)])
    }
}

extension Options<LaunchTemplate.DiskOption> {
    /// A disk of a size, in GiB.
    init(_ volume: EBSSettings, size: Int?, isDeleted: Bool = true) {
        self.init()
        set(.size, size)
        set(.type, volume.type)
        set(.iops, volume.iops)
        set(.throughput, volume.throughput)
        set(.encryption, volume.isEncrypted)
        set(.key, volume.key)
        set(.deletion, isDeleted)
    }
}
