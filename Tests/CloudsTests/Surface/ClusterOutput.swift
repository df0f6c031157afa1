// SPDX-License-Identifier: Apache-2.0
import Catalogue
import CloudObjects
import Core
import Foundation

@testable import AWSMachine
@testable import AWSProvider
@testable import Assets
@testable import Clouds
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import NodeAPI
@testable import Update

/// Everything that machines and the cloud get from a cluster's specs, found without any server.
struct ClusterOutput {
    private(set) var resolved: ResolvedCluster
    private let addons: [CatalogueAddon]

    init(_ cluster: JSONValue, _ groups: [JSONValue]) throws {
        resolved = try ResolvedCluster(
            Cluster(document: cluster),
            groups: groups.map { try InstanceGroup(document: $0) },
            store: "file:///store"
        )
        addons = Catalogue.standard.addons(of: resolved) { _ in true }
        resolved.addonNeeds = addons.map(\.needs)
        // The files for arm64 take effect only where such machines are.
        for group in resolved.groups {
            let containerd = group.spec.containerd ?? resolved.cluster.spec.containerd
            guard containerd?.downloads.values.contains(where: { $0.packages?.urlArm64 != nil }) == true else {
                continue
            }
            resolved.foundArchitectures[group.metadata.name] = Architecture.allCases
        }
    }

    func lines() throws -> [String] {
        let objects = try GenerationRenderer(
            cluster: resolved,
            declared: [:],
            keys: PublishedKeys(),
            lock: AssetLock(
                assets: resolved.groups.flatMap {
                    try RuntimeDownloads(of: resolved).runtimeFiles(of: $0, on: .amd64).values
                }.map {
                    $0.entry(sha256: "", at: "\($0)")
                }
            )
        ).objects()
        var lines = objects.map { "\($0.key) \(String(decoding: $0.value, as: UTF8.self))" }.sorted()
        lines += try addons.map { "\($0.isManaged) " + String(decoding: try $0.recipe.encoded(), as: UTF8.self) }
        if resolved.rules.name == "aws" { return try lines + awsResources() + [terraformPreamble()] }
        if let resources = CloudSurface.of(resolved.rules).resources {
            return try lines
                + resources(resolved, resolved.groups.reduce(into: [:]) { $0[$1.metadata.name] = userData(of: $1) })
        }
        lines.append("\(resolved.networkCIDR)")
        return lines + (resolved.facts.launching.way == .byEnrollment ? resolved.incompleteGroups : localObjects())
    }

    /// Terraform's file without any resource.
    func terraformPreamble() throws -> String {
        try TerraformModule(awsIn: "us-east-1", for: resolved.cluster.spec).text(mark: "")
    }

    private func localObjects() -> [String] {
        var lines = resolved.groups.map { userData(of: $0) }
        for machine in resolved.machines {
            lines.append("\(machine) \(resolved.cloudLabels(of: machine.group).sorted(by: <))")
        }
        for volume in DesiredVolumes(cluster: resolved).all { lines.append("\(volume.name) \(volume.size)") }
        return lines
    }

    /// The attributes that a plan compares.
    private func awsResources() throws -> [String] {
        try awsModel().resources().map { "\($0.name) \(AttributeValue.map($0.attributes))" }
    }

    func awsModel() -> AWSModel {
        var scripts: [String: String] = [:]
        var images: [String: AWSOffers.Image] = [:]
        for group in resolved.groups {
            let image = group.spec.image ?? ""
            scripts[group.metadata.name] = userData(of: group)
            images[image] = AWSOffers.Image(id: image, rootDevice: "/dev/xvda")
        }
        return AWSModel(
            declaration: GroupLaunch(cluster: resolved, userData: scripts, keys: nil),
            images: images,
            region: "us-east-1",
            target: .direct,
            store: nil,
            sharedResources: SharedResources()
        )
    }

    private func userData(of group: InstanceGroup) -> String {
        UserData.combining("", with: group.spec.additionalUserData, compressing: group.spec.compressUserData)
    }
}
