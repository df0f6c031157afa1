// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import SystemPackage
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterState
@testable import KopsLite

/// The projects' own manifests beside `KOPS_CORPUS`, and any further files in the folder `ADDON_FILES`.
enum AddonCorpus {
    private static let environment = ProcessInfo.processInfo.environment
    static let folder = environment["KOPS_CORPUS"].map { "\($0)/../manifests" }
    static let further = environment["ADDON_FILES"]
    static let helm = "\(TestPaths.cache.string)/conda/helm/bin/helm"
    static let hasHelm = FileManager.default.isExecutableFile(atPath: helm)

    /// Their paths by their digests, and by their names for the files whose digest the catalogue does not know.
    private static let paths: [String: String] = [folder, further].compactMap(\.self).reduce(
        into: [:]) { paths, root in
            for name in (try? FileManager.default.subpathsOfDirectory(atPath: root)) ?? [] {
                guard let data = FileManager.default.contents(atPath: "\(root)/\(name)") else { continue }
                for key in [[UInt8](data).sha256, name] { paths[key] = "\(root)/\(name)" }
            }
        }

    static func path(of file: AddonFile) -> String? { paths[file.sha256 ?? file.name] }

    /// The add-ons of which no release is at hand.
    static var missing: [String] {
        Catalogue.standard.entries.filter { !$0.allFiles.contains { path(of: $0) != nil } }.map(\.name)
    }

    /// Runs a test with the URL of a file repository that has all files that are at hand.
    static func withRepository<Value>(_ body: (String) async throws -> Value) async throws -> Value {
        let root = URL(fileURLWithPath: NSTemporaryDirectory() + "addons-\(UUID())")
        defer { try? FileManager.default.removeItem(at: root) }
        for file in Catalogue.standard.entries.flatMap(\.allFiles) {
            guard let path = path(of: file) else { continue }
            let link = root.appending(path: file.path)
            try FileManager.default.createDirectory(
                at: link.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try FileManager.default.createSymbolicLink(atPath: link.path, withDestinationPath: path)
        }
        return try await body("file://\(root.path)")
    }
}

extension SampleSpecs {
    /// A cluster with some fields of its own and of its workers, which are given as the inside of a map in YAML.
    static func resolved(
        _ fields: String,
        workers: String = "",
        in cloud: String = "local",
        kubernetes: String = "1.34.3"
    ) throws -> ResolvedCluster {
        let rules = try #require(KnownClouds.supported.named(cloud))
        var (cluster, groups) = (base(in: rules), groups)
        cluster["spec"]?["kubernetesVersion"] = .string(kubernetes)
        if rules.has(.regionalSubnets) {
            cluster["spec"]?["subnets"] = [
                ["name": "a", "region": .string(rules.region(ofZone: rules.defaults.zones[0]) ?? "")]
            ]
            groups = groups.map { setting(["spec", "zones"], to: [.string(rules.defaults.zones[0])], in: $0) }
        }
        if rules.support.cluster["project"] != nil { cluster["spec"]?["project"] = "demo-project" }
        for (name, value) in try YamlDocument.all(in: "{\(fields)}", file: "fields").first?.value.object ?? [:] {
            cluster["spec"]?[name] = value
        }
        for (name, value) in try YamlDocument.all(in: "{\(workers)}", file: "workers").first?.value.object ?? [:] {
            groups[1]["spec"]?[name] = value
        }
        for option in (rules as? any CloudProvider)?.options ?? [] where option.variable != nil {
            cluster = setting(option.field.split(separator: ".").map(String.init), to: "a", in: cluster)
        }
        if rules.facts.launching.way == .withTickets {
            groups = groups.map { setting(["spec", "image"], to: "a", in: $0) }
        }
        return try ResolvedCluster(
            Cluster(document: cluster),
            groups: groups.map { try InstanceGroup(document: $0) },
            store: nil
        )
    }
}

extension CatalogueEntry {
    var allFiles: [AddonFile] { releases.flatMap(files) }
}
