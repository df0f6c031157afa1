// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

@testable import ClusterState
@testable import CommandTesting

/// Well-formed values for ``SurfaceTests``, what they need beside them, and the fields that it cannot prove.
struct SurfaceExamples {
    let cloud: any CloudRules

    /// Fields that can only state what is so anyway, or what the rest of the cluster decides; other values are refused.
    var fixed: Set<String> {
        let all: Set<String> = [
            "api.loadBalancer.class",
            "etcdClusters.[].enableEtcdTLS",
            "etcdClusters.[].enableTLSAuth", "etcdClusters.[].etcdMembers.[].instanceGroup", "etcdClusters.[].name",
            "etcdClusters.[].provider", "iam.legacy", "manager", "role",
        ]
        return cloud.name == "aws"
            ? all.union(AddonExamples.fixed)
            : all.union(AddonExamples.fixed).union(["subnets.[].cidr"]).union(CloudSurface.of(cloud).fixed)
    }

    /// Fields that are accepted although ``ClusterOutput`` shows no change.
    var invisible: Set<String> {
        // These have no value but `{}`, which chooses the default.
        var names: Set<String> = ["api.dns", "authorization.rbac", "networking.kubenet"]
        // Another place only gets a warning.
        names.formUnion(["configBase", "keyStore", "secretStore", "etcdClusters.[].backups.backupStore"])
        if cloud.registries.isEmpty { names.formUnion(["iam.allowContainerRegistry"]) }
        // Its other values are refused.
        names.formUnion(["kubelet.podManifestPath", "masterKubelet.podManifestPath"])
        // These steer commands that need servers, so the tests of those commands have to show their effect.
        names.formUnion(["addons.[].manifest", "assets.fileRepository", "assets.mirrors", "channel"])
        names.formUnion(["assets.bundleKeys", "assets.registryFallback"])
        names.formUnion(["deletionProtection"] + (cloud.name == "aws" ? ["DisableSubnetTags"] : []))
        names.formUnion(AddonExamples.invisible)
        names.formUnion(["rollingUpdate.maxSurge", "rollingUpdate.maxUnavailable", "rollingUpdate.drainAndTerminate"])
        // They only get a warning if the subnets say otherwise.
        names.formUnion(["topology.masters", "topology.nodes"])
        if let own = CloudSurface.all[cloud.name] { return names.union(own.invisible) }
        // A hosted zone is looked up in the account.
        if cloud.name == "aws" { return names.union(["dnsZone", "topology.bastion.bastionPublicName"]) }
        // Groups refer to a subnet by its name. Without autoscaling, `maxSize` only limits `minSize` and enrollment.
        names.formUnion(["subnets.[].name", "maxSize"])
        // Enrolled machines are where they are, and a local image is looked up on the host.
        return names.union(cloud.name == "metal" ? ["subnets.[].zone", "subnets", "zones"] : ["image"])
    }

    var otherZone: JSONValue {
        .string(
            cloud.name == "aws"
                ? "us-east-1b"
                : cloud.defaults.zones.dropFirst().first ?? (cloud.hasZone("b") ? "b" : cloud.defaults.zones[0])
        )
    }

    func values(of field: SurfaceTests.Field) -> [JSONValue] {
        if let value = CloudSurface.of(cloud).values[field.name] { return [value] }
        if let values = AddonExamples(cloud: cloud).values(of: field) { return values }
        switch field.name {
        case "cloudProvider": return [.string(cloud.name == "metal" ? "local" : "metal")]
        case "image": return [.string(cloud.name == "aws" ? "ami-0123456789abcdef0" : "bookworm")]
        case "etcdClusters.[].manager.listenMetricsURLs": return [["http://0.0.0.0:2381"]]
        case "subnets.[].zone": return [otherZone]
        case "zones": return [.array([otherZone])]
        default: break
        }
        if let value = Self.byName[field.name] { return [value] }
        if let value = field.setting.flatMap(ComponentExamples.special) { return [value] }
        return field.values
    }

    /// The document with what a field needs beside it, so that only the field itself makes the difference.
    func preparing(_ document: JSONValue, for field: SurfaceTests.Field) -> JSONValue {
        var needs = Self.needs.merging(CloudSurface.of(cloud).needs) { $1 }
        if cloud.name == "aws" { needs.merge(Self.needsOnAWS) { first, _ in first } }
        if cloud.name == "metal" { needs["cloudProvider"] = ["subnets.[].zone": "local-a"] }
        var result = AddonExamples(cloud: cloud).preparing(document, for: field)
        if document["kind"] == "Cluster", let setting = field.setting, setting.takesEffect {
            if !setting.minors.contains(20) { result["spec"]?["kubernetesVersion"] = "1.34.3" }
            if setting.namesFile {
                result["spec"]?["fileAssets"] = [["name": "a", "path": "/srv/a.yaml", "content": "x"]]
            }
        }
        for (prefix, settings) in needs.sorted(by: { $0.key < $1.key }) where field.name.hasPrefix(prefix) {
            for (name, value) in settings {
                let path: [String] = ["spec"] + name.split(separator: ".").map { String($0) }
                result = SampleSpecs.setting(path, to: value, in: result)
            }
        }
        return result
    }

    private static let byName: [String: JSONValue] = [
        "additionalNetworkCIDRs": ["10.65.0.0/16"], "addons.[].manifest": "https://example.com/addon.yaml",
        "additionalPolicies": ["node": #"[{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}]"#],
        "additionalSecurityGroups": ["sg-0123456789abcdef0"], "api.loadBalancer.type": "Internal",
        "api.loadBalancer.additionalSecurityGroups": ["sg-0123456789abcdef0"], "cpuCredits": "unlimited",
        "additionalTrustBundle": .string(SampleSpecs.authority),
        "egressProxy.excludes": "example.org", "egressProxy.httpProxy.host": "proxy.example.org",
        "containerd.logLevel": "warn", "containerd.registryMirrors": ["docker.io": ["https://mirror.example.com"]],
        "etcdClusters.[].etcdMembers.[].kmsKeyId": "arn:aws:kms:us-east-1:123456789012:key/a",
        "etcdClusters.[].etcdMembers.[].volumeIops": 4000, "etcdClusters.[].etcdMembers.[].volumeThroughput": 200,
        "etcdClusters.[].etcdMembers.[].volumeType": "gp2",
        "externalLoadBalancers.[].targetGroupArn": "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/a",
        "externalPolicies": ["node": ["arn:aws:iam::123456789012:policy/a"]],
        "iam.permissionsBoundary": "arn:aws:iam::123456789012:policy/a",
        "iam.profile": "arn:aws:iam::123456789012:instance-profile/a",
        "instanceMetadata.httpTokens": "optional", "karpenter.featureGates": "A=true",
        "kubernetesApiAccess": ["192.0.2.0/24"],
        "maxInstanceLifetime": "48h", "maxPrice": "0.1", "minSize": 0, "networkID": "vpc-0123456789abcdef0",
        "networking.cilium.containerRuntime": ["containerd"],
        "nodePortAccess": ["192.0.2.0/24"], "rootVolumeEncryptionKey": "arn:aws:kms:us-east-1:123456789012:key/a",
        "rootVolumeIops": 4000, "rootVolumeSize": 50, "rootVolumeThroughput": 200, "rootVolumeType": "gp2",
        "api.loadBalancer.securityGroupOverride": "sg-0123456789abcdef0",
        "api.loadBalancer.accessLog.bucket": "logs", "api.loadBalancer.subnets.[].name": "a",
        "api.loadBalancer.sslCertificate": "arn:aws:acm:us-east-1:123456789012:certificate/a",
        "api.loadBalancer.subnets.[].allocationId": "eipalloc-0123456789abcdef0",
        "api.loadBalancer.subnets.[].privateIPv4Address": "10.64.0.40",
        "securityGroupOverride": "sg-0123456789abcdef0",
        "serviceAccountIssuerDiscovery.discoveryStore": "s3://keys/b",
        "sshAccess": ["192.0.2.0/24"], "subnets.[].cidr": "10.64.0.128/26",
        "subnets.[].additionalRoutes.[].cidr": "198.51.100.0/24", "subnets.[].additionalRoutes.[].target": "pcx-1",
        "subnets.[].ipv6CIDR": "/64#1", "suspendProcesses": ["AZRebalance"], "tenancy": "dedicated",
        "dnsZone": "example.com", "etcdClusters.[].cpuRequest": "300m", "instanceInterruptionBehavior": "terminate",
        "mixedInstancesPolicy.onDemandAllocationStrategy": "lowest-price",
        "mixedInstancesPolicy.spotAllocationStrategy": "capacity-optimized", "subnets": ["b"],
        "subnets.[].egress": "External", "subnets.[].id": "subnet-0123456789abcdef0", "subnets.[].type": "Private",
        "topology.bastion.bastionPublicName": "bastion.example.com",
        "topology.bastion.loadBalancer.additionalSecurityGroups": ["sg-0123456789abcdef0"],
        "topology.bastion.loadBalancer.type": "Internal", "topology.dns.type": "Private",
        "topology.masters": "private", "topology.nodes": "private", "volumes.[].device": "/dev/xvde",
        "volumes.[].iops": 4000, "volumes.[].key": "arn:aws:kms:us-east-1:123456789012:key/a",
        "target.terraform.providerExtraConfig": ["max_retries": "10"],
        "volumes.[].throughput": 200,
        "containerd.version": "1.7.28", "containerd.runc.version": "1.3.0", "updatePolicy": "external",
        "containerd.packages.urlAmd64": "https://example.com/b",
        "containerd.packages.urlArm64": "https://example.com/b",
        "containerd.runc.packages.urlAmd64": "https://example.com/b",
        "containerd.runc.packages.urlArm64": "https://example.com/b",
        "containerd.packages.hashAmd64": .string(String(repeating: "b", count: 64)),
        "containerd.packages.hashArm64": .string(String(repeating: "b", count: 64)),
        "containerd.runc.packages.hashAmd64": .string(String(repeating: "b", count: 64)),
        "containerd.runc.packages.hashArm64": .string(String(repeating: "b", count: 64)),
        "tasks": [["directory": ["path": "/srv/a"]]], "hooks.[].roles": ["Master"],
        "hooks.[].manifest": "ExecStart=/bin/false",
        "volumeMounts.[].device": "/dev/xvde", "volumeMounts.[].filesystem": "xfs", "volumeMounts.[].path": "/srv/b",
        "kubeDNS.stubDomains": ["example.org": ["10.0.0.2"]], "kubeDNS.externalCoreFile": ". {\n  whoami\n}\n",
        "kubeDNS.affinity": ["nodeAffinity": [:]], "kubeDNS.tolerations": [["operator": "Exists"]],
        "volumes.[].type": "gp2", "reboots.days": ["Mon"], "reboots.hours": "01:00-03:00",
        "reboots.timeZone": "Europe/Berlin", "repair.after": "5m",
        "drain.connectionDelay": "2m", "drain.deregistrationDelay": "1m", "drain.registrationDelay": "1m",
    ]

    private static let archive: JSONValue = [
        "urlAmd64": "https://example.com/a", "hashAmd64": .string(String(repeating: "a", count: 64)),
        "urlArm64": "https://example.com/a", "hashArm64": .string(String(repeating: "a", count: 64)),
    ]

    /// By the start of a field's name.
    private static let needs: [String: [String: JSONValue]] = [
        "egressProxy.": ["egressProxy.httpProxy.host": "10.0.0.3"],
        "kubeAPIServer.additionalServiceAccountIssuers": ["kubernetesVersion": "1.22.17"],
        "kubeAPIServer.serviceAccountIssuer": ["kubernetesVersion": "1.22.17"],
        "kubeAPIServer.authorizationMode": [
            "kubeAPIServer.authorizationWebhookConfigFile": "/srv/b.yaml",
            "kubeAPIServer.authorizationMode": "Node,Webhook",
        ],
        "kubeAPIServer.authorizationWebhookConfigFile": [
            "kubeAPIServer.authorizationWebhookConfigFile": "/srv/b.yaml", "kubeAPIServer.authorizationMode": "Webhook",
        ],
        "kubelet.shutdownGracePeriodCritical": ["kubelet.shutdownGracePeriod": "1m"],
        "masterKubelet.shutdownGracePeriodCritical": ["masterKubelet.shutdownGracePeriod": "1m"],
        "kubeDNS.cacheMax": ["kubeDNS.provider": "KubeDNS"], "kubeDNS.image": ["kubeDNS.provider": "KubeDNS"],
        "containerd.packages.": ["containerd.packages": archive],
        "containerd.runc.packages.": ["containerd.runc.packages": archive],
        "hooks.": ["hooks": [["name": "a", "manifest": "ExecStart=/bin/true"]]],
        "hooks.[].useRawManifest": ["hooks": [["name": "a", "manifest": "[Service]\nExecStart=/bin/true"]]],
        "hooks.[].execContainer.": ["hooks": [["name": "a", "execContainer": ["image": "a"]]]],
        "volumeMounts.": ["volumeMounts": [["device": "/dev/xvdd", "filesystem": "ext4", "path": "/srv/a"]]],
        "kubeAPIServer.oidc": [
            "kubeAPIServer.oidcIssuerURL": "https://a.example.com", "kubeAPIServer.oidcClientID": "a",
        ],
        "reboots.": ["reboots.hours": "22:00-04:00"],
        "kubeProxy.enabled": ["networking.cni": [:]],
        "kubelet.evictionSoft": ["kubelet.evictionSoftGracePeriod": "pid.available=2s"],
        "masterKubelet.evictionSoft": ["masterKubelet.evictionSoftGracePeriod": "pid.available=2s"],
    ]

    private static let needsOnAWS: [String: [String: JSONValue]] = [
        "api.loadBalancer.accessLog.bucketPrefix": ["api.loadBalancer.accessLog.bucket": "logs"],
        "api.loadBalancer.accessLog.interval": ["api.loadBalancer.accessLog.bucket": "logs"],
        "api.loadBalancer.sslPolicy": ["api.loadBalancer.sslCertificate": "arn:aws:acm:us-east-1:1:certificate/a"],
        "api.loadBalancer.subnets.[].allocationId": ["api.loadBalancer.subnets.[].name": "a"],
        "api.loadBalancer.subnets.[].name": ["subnets": subnets(first: "Public")],
        "api.loadBalancer.subnets.[].privateIPv4Address": [
            "api.loadBalancer.subnets.[].name": "a", "api.loadBalancer.type": "Internal",
        ],
        "api.loadBalancer.": ["api.loadBalancer.class": "Network"], "dnsZone": ["api.loadBalancer.type": "Public"],
        "instanceInterruptionBehavior": ["maxPrice": "0.1"], "mixedInstancesPolicy.": ["mixedInstancesPolicy": [:]],
        "nodeTerminationHandler.": ["nodeTerminationHandler.enabled": true],
        "serviceAccountIssuerDiscovery.": [
            "kubernetesVersion": "1.22.17", "serviceAccountIssuerDiscovery.discoveryStore": "s3://keys/a",
        ],
        "serviceAccountIssuerDiscovery.additionalAudiences": [
            "serviceAccountIssuerDiscovery.enableAWSOIDCProvider": true
        ],
        "subnets.[].additionalRoutes": [
            "subnets": subnets(first: "Private", routes: [["cidr": "192.0.2.0/24", "target": "tgw-1"]])
        ],
        "subnets.[].egress": ["subnets": subnets(first: "Private")],
        "subnets.[].id": ["networkID": "vpc-0123456789abcdef0"],
        "subnets.[].type": ["subnets": subnets(first: "Public")],
        "topology.bastion.": ["topology.bastion.loadBalancer.type": "Public"],
        "topology.bastion.bastionPublicName": ["api.loadBalancer.type": "Public", "dnsZone": "example.com"],
        "topology.dns.type": ["api.loadBalancer.type": "Public", "dnsZone": "example.com"],
        "volumes.": ["volumes": [["device": "/dev/xvdd", "size": 20]]],
    ]

    private static func subnets(first type: JSONValue, routes: JSONValue = []) -> JSONValue {
        [
            ["name": "a", "zone": "us-east-1a", "type": type, "additionalRoutes": routes],
            ["name": "u", "zone": "us-east-1a", "type": "Utility", "cidr": "10.64.0.0/27"],
        ]
    }
}
