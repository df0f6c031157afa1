// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI
import Core

/// The images and instance types of a cluster's groups, looked up once, so that a plan is applied as it was shown.
actor AWSOffers {
    struct Image: Sendable {
        let id: String
        let rootDevice: String
    }

    private var images: [String: Image] = [:]
    private var hasCheckedTypes = false

    /// The image of each group, by its name in the spec.
    ///
    /// - Throws: `Failure` `aws-not-offered` if AWS lacks an image, or has no usable instance type in the zone.
    func images(of cluster: ResolvedCluster, _ client: AWSClient) async throws -> [String: Image] {
        if !hasCheckedTypes { try await checkTypes(of: cluster, client) }
        hasCheckedTypes = true
        for group in cluster.groups {
            guard let name = group.spec.image, images[name] == nil else { continue }
            let parts = name.split(separator: "/", maxSplits: 1).map(String.init)
            var query = Self.filters([
                parts.count == 2 ? "name" : "image-id": parts.suffix(1), "architecture": ["x86_64"],
            ])
            if parts.count == 2 { query["Owner"] = [.string(parts[0])] }
            let found = try await client.list("imagesSet", .ec2, "DescribeImages", query)
            guard let newest = found.max(by: { $0["creationDate"] < $1["creationDate"] }) else {
                throw Self.refusal(group, "image", "\(client.region) has no image \(name) for x86_64")
            }
            images[name] = Image(id: newest["imageId"], rootDevice: newest["rootDeviceName"])
        }
        return images
    }

    private func checkTypes(of cluster: ResolvedCluster, _ client: AWSClient) async throws {
        let zone = cluster.cluster.spec.subnets[0].zone
        let names = Set(cluster.groups.compactMap(\.spec.machineType)).sorted()
        var inZone = Self.filters(["location": [zone], "instance-type": names])
        inZone["LocationType"] = "availability-zone"
        let offered = try await client.list("instanceTypeOfferingSet", .ec2, "DescribeInstanceTypeOfferings", inZone)
        let types = try await client.list(
            "instanceTypeSet",
            .ec2,
            "DescribeInstanceTypes",
            Self.filters(["instance-type": names])
        )
        for group in cluster.groups {
            let name = group.spec.machineType ?? ""
            guard offered.contains(where: { $0["instanceType"] == name }),
                let type = types.first(where: { $0["instanceType"] == name })
            else { throw Self.refusal(group, "machineType", "zone \(zone) has no instance type \(name)") }
            guard type.list("processorInfo", "supportedArchitectures").contains(where: { $0.text == "x86_64" }) else {
                throw Self.refusal(group, "machineType", "\(name) is not for x86_64")
            }
            if group.spec.role.role == .controlPlane, type["ebsInfo", "nvmeSupport"] == "unsupported" {
                throw Self.refusal(group, "machineType", "\(name) lacks NVMe, by which etcd's volumes are found")
            }
        }
    }

    private static func filters(_ filters: [String: [String]]) -> JSONValue {
        ["Filter": .array(filters.map { ["Name": .string($0), "Value": .array($1.map(JSONValue.string))] })]
    }

    private static func refusal(_ group: InstanceGroup, _ field: String, _ reason: String) -> Failure {
        Failure(
            .permanent,
            code: "aws-not-offered",
            "InstanceGroup \(group.metadata.name): spec.\(field): \(reason)",
            hint: "choose another one, or remove the field for the default"
        )
    }
}
