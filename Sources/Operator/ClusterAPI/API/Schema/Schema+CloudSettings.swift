// SPDX-License-Identifier: Apache-2.0

extension Schema {
    /// The names of clouds that kops supports, or that are planned here.
    package static let cloudNames = [
        "alicloud", "aws", "azure", "baremetal", "digitalocean", "gce", "hetzner", "openstack", "scaleway", "vsphere",
    ]

    /// The fields of a cluster that are ``CloudSettings``.
    static let clusterSettings = [
        "DisableSubnetTags", "additionalNetworkCIDRs", "additionalPolicies", "cloudConfig", "externalPolicies", "iam",
        "nodeTerminationHandler",
        "project", "serviceAccountIssuerDiscovery", "sshKeyName", "target", "warmPool",
    ]

    /// The fields of a cluster, of its `kubeDNS` and of its `networking` whose meaning is the catalogue's to say.
    package static let addonSettings = [
        "authentication", "awsLoadBalancerController", "certManager", "cloudControllerManager", "clusterAutoscaler",
        "externalDns",
        "localPathProvisioner", "metalLB", "metricsServer", "networkPolicies", "nodeExporter", "nodeProblemDetector",
        "podIdentityWebhook", "snapshotController", "traefik",
    ]
    static let dnsSettings = ["nodeLocalDNS"]
    static let podNetworks = ["amazonvpc", "calico", "cilium", "flannel", "kindnet", "kuberouter"]

    /// The fields of an etcd member that are ``CloudSettings``.
    static let etcdMemberSettings = ["encryptedVolume", "kmsKeyId", "volumeIops", "volumeThroughput", "volumeType"]

    /// The fields of an instance group that are ``CloudSettings``.
    static let groupSettings = [
        "autoscale", "autoscalePriority",
        "additionalSecurityGroups", "associatePublicIp", "capacityRebalance", "cpuCredits",
        "detailedInstanceMonitoring",
        "externalLoadBalancers", "gcpProvisioningModel", "iam", "instanceInterruptionBehavior", "instanceMetadata",
        "instanceProtection",
        "maxInstanceLifetime", "maxPrice", "mixedInstancesPolicy", "rootVolumeEncryption", "rootVolumeEncryptionKey",
        "rootVolumeIops",
        "rootVolumeOptimization", "rootVolumeThroughput", "rootVolumeType", "securityGroupOverride", "suspendProcesses",
        "tenancy",
        "volumes", "warmPool",
    ]
}
