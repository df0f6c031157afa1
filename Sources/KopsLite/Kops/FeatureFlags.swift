// SPDX-License-Identifier: Apache-2.0
import ClusterState

/// What `KOPS_FEATURE_FLAGS` turns on; only kops' dialect reads it.
///
/// - Source: kops v1.36.2 `pkg/featureflag`.
struct FeatureFlags {
    static let variable = "KOPS_FEATURE_FLAGS"
    private static let spotinst = "Spotinst is not supported; for spot instances, set spec.mixedInstancesPolicy"
    private static let cloud = "this cloud is not supported"

    /// Those that `create cluster` heeds.
    private static let effective: Set = ["AWSSingleNodesInstanceGroup"]
    /// Those that allow what needs no flag here.
    private static let needless: Set = ["ExperimentalClusterDNS", "Metal", "VPCSkipEnableDNSSupport"]
    /// Why each of the others has no effect; turning one off asks for what is the case anyway.
    private static let reasons = [
        "APIServerNodes": "API servers run only on control planes",
        "Azure": cloud,
        "AzureTerraform": cloud,
        "CacheNodeidentityInfo": "there is no kops-controller",
        "ClusterAddons": "list your manifests and charts in spec.addons",
        "ClusterAPI": "no controller of Cluster API is installed",
        "DiscoveryService": "use --discovery-store",
        "DOTerraform": "this cloud has no target terraform",
        "EnableSeparateConfigBase": "everything is in the state store",
        "EtcdEventsHTTP": "etcd always uses TLS",
        "GoogleCloudBucketAcl": "access to the bucket is granted by IAM",
        "ImageDigest": "images keep the names that their manifests give them",
        "Linode": cloud,
        "Scaleway": cloud,
        "SELinuxMount": "the storage drivers are not set up for SELinux",
        "SkipEtcdVersionCheck": "the version of etcd is always checked",
        "Spotinst": spotinst,
        "SpotinstController": spotinst,
        "SpotinstHybrid": spotinst,
        "SpotinstOcean": spotinst,
        "SpotinstOceanTemplate": spotinst,
        "TerraformManagedFiles": "update writes to the state store itself, and templates hold none of its files",
        "UseAddonOperators": "add-ons are applied without operators",
    ]

    /// Whether each flag is on; the last mention counts.
    private var states: [String: Bool] = [:]

    init(in context: CommandContext) {
        guard context.dialect == .kops else { return }
        for item in (context.world.environment[Self.variable] ?? "").split(separator: ",") {
            let word = item.filter { !$0.isWhitespace }
            let name = word.hasPrefix("+") || word.hasPrefix("-") ? String(word.dropFirst()) : String(word)
            if !name.isEmpty { states[name] = !word.hasPrefix("-") }
        }
    }

    func isOn(_ name: String) -> Bool { states[name] == true && Self.effective.contains(name) }

    var warnings: [String] {
        states.keys.sorted().compactMap { name -> String? in
            if Self.effective.contains(name) || Self.needless.contains(name) { return nil }
            guard let reason = Self.reasons[name] else {
                return "\(Self.variable): \(name) has no effect: kops 1.36 has no such flag"
            }
            return states[name] == true ? "\(Self.variable): \(name) has no effect: \(reason)" : nil
        }
    }
}
