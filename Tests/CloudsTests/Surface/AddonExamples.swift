// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting

/// What ``SurfaceExamples`` has to know of the fields of add-ons, most of which the catalogue tells.
struct AddonExamples {
    let cloud: any CloudRules

    /// These are refused in some clouds for what they would do there.
    static let fixed: Set<String> = {
        let kindnet = Catalogue.standard.entries.filter { $0.name == "kindnet" }.flatMap(\.defaults.keys).map {
            "networking.kindnet.\($0)"
        }
        return Set(
            kindnet + [
                "networking.kindnet", "networking.calico.crossSubnet", "networking.calico.ipipMode",
                "networking.calico.vxlanMode", "networking.cilium.ipam",
            ]
        )
    }()

    /// Those with a single value, those that only get a warning, and those that only say which add-on is meant.
    static let invisible: Set<String> = [
        // A chart is only rendered by an update.
        "addons.[].chart", "addons.[].name", "addons.[].namespace", "addons.[].repository", "addons.[].skipHooks",
        "addons.[].values", "addons.[].version",
        "addonOverrides.[].name", "cloudControllerManager.cloudProvider", "etcdClusters.[].manager.image",
        "etcdClusters.[].manager.env.[].name", "etcdClusters.[].manager.env.[].value",
        "etcdClusters.[].manager.logLevel", "externalDns.disable", "externalDns.provider",
        "networking.calico.majorVersion",
        "networking.cilium.enableRemoteNodeIdentity",
        "networking.cilium.identityAllocationMode",
        "networking.flannel.backend", "nodeTerminationHandler.enableSQSTerminationDraining",
    ]

    private static let values: [String: JSONValue] = [
        "addonOverrides.[].name": "kube-proxy", "addonOverrides.[].version": "1.16.19",
        "addonOverrides.[].patches": [["target": ["kind": "Service"], "patch": [:]]],
        "addonOverrides.[].values": ["a": "b"], "addons.[].repository": "https://example.com/other",
        "iam.serviceAccountExternalPermissions.[].aws.inlinePolicy":
            #"[{"Effect": "Allow", "Action": "*", "Resource": "*"}]"#,
        "iam.serviceAccountExternalPermissions.[].aws.policyARNs": ["arn:aws:iam::123456789012:policy/b"],
        "kubeDNS.provider": "KubeDNS", "kubeDNS.memoryRequest": "80Mi", "networking.calico.ipipMode": "CrossSubnet",
        "networking.calico.vxlanMode": "CrossSubnet", "networking.cilium.tunnel": "geneve",
        "networking.calico.version": "v3.29.7",
        "authentication.aws.cpuLimit": "1", "authentication.aws.cpuRequest": "20m",
        "cloudConfig.elbSecurityGroup": "sg-0123456789abcdef0", "cloudConfig.nlbSecurityGroupMode": "Managed",
        "cloudConfig.nodeIPFamilies": ["ipv4"], "metalLB.addresses": ["192.0.2.16/28"],
    ]

    /// By the start of a field's name.
    private static let needs: [String: [String: JSONValue]] = [
        "addonOverrides.": ["networking.cilium": [:], "addonOverrides": [["name": "cilium"]]],
        "addonOverrides.[].enabled": ["addonOverrides": [["name": "metrics-server"]]],
        "authentication.aws.identityMappings": ["authentication.aws.backendMode": "CRD"],
        "metalLB.": ["metalLB.addresses": ["192.0.2.0/28"]],
        "clusterAutoscaler.c": ["clusterAutoscaler.expander": "priority"],
        "networking.calico.typhaPrometheus": ["networking.calico.typhaReplicas": 1],
        "networking.calico.vxlanMode": ["networking.calico.encapsulationMode": "vxlan"],
        "networking.cilium.enableBPFMasquerade": ["networking.cilium.enableNodePort": true],
        "networking.cilium.enableEncryption": ["networking.cilium.encryptionType": "wireguard"],
    ]

    /// By cloud, the fields below `cloudConfig` that only its controller reads.
    private static let ofController = [
        "aws": ["disableSecurityGroupIngress", "elbSecurityGroup", "nlbSecurityGroupMode", "nodeIPFamilies"],
        "openstack": ["enableIngressHostname", "ingressHostnameSuffix", "manageSecurityGroups"],
    ]

    private static let issuer: [String: JSONValue] = [
        "serviceAccountIssuerDiscovery": ["discoveryStore": "s3://keys/a", "enableAWSOIDCProvider": true]
    ]

    private func entry(of field: SurfaceTests.Field) -> CatalogueEntry? {
        Catalogue.standard.entries.first { entry in
            let isRefused =
                entry.field == "clusterAutoscaler" && cloud.facts.launching.way != .byGroups
                || entry.name == "kindnet" && cloud.facts.podRouting == .tunnel && cloud.name != "aws"
            return field.name.hasPrefix(entry.field + ".") && entry.suits(cloud: cloud.name) && !isRefused
        }
    }

    func values(of field: SurfaceTests.Field) -> [JSONValue]? {
        if let value = Self.values[field.name] { return [value] }
        return entry(of: field).flatMap {
            $0.document["choices"]?[String(field.name.dropFirst($0.field.count + 1))]?.array
        }
    }

    /// The document with the field's add-on switched on.
    func preparing(_ document: JSONValue, for field: SurfaceTests.Field) -> JSONValue {
        var steps = Self.needs.filter { field.name.hasPrefix($0.key) }.sorted { $0.key < $1.key }.map(\.value)
        if entry(of: field) == nil, !field.name.hasPrefix("addonOverrides") { steps = [] }
        if field.name.hasPrefix("addons."), field.name != "addons.[].manifest" {
            steps = [["addons": [["chart": "a", "repository": "https://example.com/charts", "version": "1.0.0"]]]]
        }
        if let entry = entry(of: field) {
            steps.insert([entry.field: entry.defaults["enabled"] == nil ? [:] : ["enabled": true]], at: 0)
        }
        if Self.ofController[cloud.name]?.contains(where: field.name.hasSuffix) == true {
            steps.append(["cloudControllerManager.logLevel": 2])
        }
        if cloud.name == "digitalocean", field.name.hasPrefix("networking.calico.") {
            steps.append(["networking.calico.encapsulationMode": "vxlan"])
        }
        if cloud.name == "aws",
            ["iam.serviceAccount", "iam.useServiceAccount", "podIdentityWebhook"].contains(where: field.name.hasPrefix)
        {
            let account: JSONValue = [
                "name": "a", "namespace": "b", "aws": ["policyARNs": ["arn:aws:iam::123456789012:policy/a"]],
            ]
            steps += [Self.issuer, ["iam.serviceAccountExternalPermissions": [account]]]
        }
        guard !steps.isEmpty || ["cloudConfig.manageStorageClasses", "networking.kuberouter"].contains(field.name)
        else { return document }
        return (steps + [["kubernetesVersion": "1.34.3"]]).reduce(document) { CloudSurface.setting($1, in: $0) }
    }
}
