// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import SystemPackage

/// kubelet's configuration file, with only the fields that its release knows: kubelet warns about an unknown field and
/// ignores it.
///
/// - Shape: KubeletConfiguration of `kubelet.config.k8s.io/v1beta1`, for all supported releases.
struct KubeletConfiguration: Sendable {
    let document: JSONValue

    init(_ context: NodeContext) throws {
        let release = context.release
        var document = Self.base(context)
        if context.isControlPlane { document["staticPodPath"] = .string(NodePaths.manifests.string) }
        if release.configuresRuntimeEndpoint {
            document["containerRuntimeEndpoint"] = .string(NodePaths.containerdSocket)
        }
        if release.configuresTaints, !context.config.taints.isEmpty {
            document["registerWithTaints"] = .array(try context.config.taints.map(Self.taint))
        }
        if release.configuresFailCgroupV1, context.facts.cgroupVersion == 1 { document["failCgroupV1"] = false }
        if release.hasSeccompDefault { document["seccompDefault"] = true }
        if let file = context.facts.resolverFile { document["resolvConf"] = .string(file) }
        if context.facts.podResolver != nil { document["resolvConf"] = .string(PodResolver.path.string) }
        if context.facts.isContainer {
            // Swap and disks belong to the host, so their free space says nothing about this machine.
            document["failSwapOn"] = false
            document["imageGCHighThresholdPercent"] = 100
            if let thresholds = Self.thresholdsInContainer(context.config) { document["evictionHard"] = thresholds }
        }
        self.document = document.overlaid(with: context.config.kubeletConfiguration ?? [:])
    }

    /// kubelet's thresholds of eviction without those for disks; `nil` if the operator's map is to stand alone.
    ///
    /// Any map replaces all of kubelet's defaults, unless `mergeDefaultEvictionSettings` asks for them.
    private static func thresholdsInContainer(_ config: NodeConfig) -> JSONValue? {
        let stated = config.kubeletConfiguration
        if stated?["evictionHard"]?.object != nil, stated?["mergeDefaultEvictionSettings"] != true { return .none }
        var thresholds: JSONValue = ["imagefs.available": "0%", "nodefs.available": "0%", "nodefs.inodesFree": "0%"]
        // The static memory manager does not start unless reservedMemory adds up with this threshold.
        if ResourceManagers(config).settings["memoryManagerPolicy"] == nil { thresholds["memory.available"] = "100Mi" }
        return thresholds
    }

    private static func base(_ context: NodeContext) -> JSONValue {
        let authentication: JSONValue = [
            "anonymous": ["enabled": false],
            "webhook": ["enabled": true],
            "x509": ["clientCAFile": .string(NodePaths.authority.string)],
        ]
        return [
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "authentication": authentication,
            "authorization": ["mode": "Webhook"],
            "cgroupDriver": .string(context.cgroupDriver),
            "clusterDNS": [.string(context.network.dnsAddress)],
            "clusterDomain": .string(context.network.dnsDomain),
            // A node that has become ready reports it within 4 s. Without changes it reports every 5 minutes, which
            // must be set explicitly because the default is the update frequency.
            "nodeStatusUpdateFrequency": "4s",
            "nodeStatusReportFrequency": "5m0s",
            "podPidsLimit": 16384,
            "protectKernelDefaults": .bool(KernelBuilder.keepsKubeletDefaults(context.config)),
            "readOnlyPort": 0,
            "rotateCertificates": true,
            "serializeImagePulls": false,
            "serverTLSBootstrap": true,
            "tlsCipherSuites": .array(APIServerPolicies.cipherSuites.map { .string($0) }),
        ]
    }

    /// Converts a taint `key=value:Effect` or `key:Effect` to a v1 Taint.
    private static func taint(_ text: String) throws -> JSONValue {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        let left = parts[0].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, !left[0].isEmpty, ["NoExecute", "NoSchedule", "PreferNoSchedule"].contains(parts[1])
        else {
            throw Failure(
                .permanent,
                code: "taint-invalid",
                "'\(text)' is not a valid taint",
                hint: "write it as key=value:NoSchedule, key=value:PreferNoSchedule or key=value:NoExecute"
            )
        }
        var taint: JSONValue = ["key": .string(String(left[0])), "effect": .string(String(parts[1]))]
        if left.count == 2, !left[1].isEmpty { taint["value"] = .string(String(left[1])) }
        return taint
    }
}
