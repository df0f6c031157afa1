// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

@testable import CommandTesting

/// What ``SurfaceTests`` has to know of a cloud besides the common examples.
struct CloudSurface: Sendable {
    /// By the names of the clouds.
    static let all: [String: CloudSurface] = [
        "gce": .gce, "openstack": .openStack, "digitalocean": .digitalOcean, "vsphere": .vSphere,
    ]

    /// The values that make the sample cluster, and each of its groups, valid; by the names of their fields.
    var cluster: [String: JSONValue] = [:]
    var group: [String: JSONValue] = [:]
    /// As in ``SurfaceExamples``.
    var values: [String: JSONValue] = [:]
    var needs: [String: [String: JSONValue]] = [:]
    var fixed: Set<String> = []
    var invisible: Set<String> = []
    /// What the cloud would create for a cluster, given the user-data of each group.
    var resources: (@Sendable (ResolvedCluster, [String: String]) throws -> [String])?

    static func of(_ cloud: any CloudRules) -> Self { all[cloud.name] ?? Self() }

    static func setting(_ values: [String: JSONValue], in document: JSONValue) -> JSONValue {
        values.reduce(document) {
            SampleSpecs.setting(["spec"] + $1.key.split(separator: ".").map(String.init), to: $1.value, in: $0)
        }
    }

    /// The sample cluster in a cloud.
    static func cluster(in cloud: any CloudRules) -> JSONValue {
        setting(of(cloud).cluster, in: SampleSpecs.base(in: cloud))
    }

    static func groups(in cloud: any CloudRules) -> [JSONValue] {
        SampleSpecs.groups.map { setting(of(cloud).group, in: $0) }
    }
}
