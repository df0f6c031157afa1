// SPDX-License-Identifier: Apache-2.0
import ClusterState

/// The fields that have another path in kops' internal API, which its `--set` takes, than in its files.
///
/// - Source: kops v1.36.2 `pkg/apis/kops` and `v1alpha2`: each field whose JSON name differs, and each that `conversion.go` moves.
enum InternalPaths {
    /// Below `spec`: the internal path, that in a file, and `not` if the one is the opposite of the other.
    static let rows: [[Substring]] = """
        api.access kubernetesApiAccess
        api.additionalSANs additionalSans
        api.loadBalancer.subnets[*].allocationID api.loadBalancer.subnets[*].allocationId
        api.loadBalancer.useForInternalAPI api.loadBalancer.useForInternalApi
        api.publicName masterPublicName
        associatePublicIP associatePublicIp
        authentication.oidc.clientID kubeAPIServer.oidcClientID
        authentication.oidc.groupsClaims kubeAPIServer.oidcGroupsClaim
        authentication.oidc.groupsPrefix kubeAPIServer.oidcGroupsPrefix
        authentication.oidc.issuerURL kubeAPIServer.oidcIssuerURL
        authentication.oidc.requiredClaims kubeAPIServer.oidcRequiredClaim
        authentication.oidc.usernameClaim kubeAPIServer.oidcUsernameClaim
        authentication.oidc.usernamePrefix kubeAPIServer.oidcUsernamePrefix
        cloudProvider.aws.disableSecurityGroupIngress cloudConfig.disableSecurityGroupIngress
        cloudProvider.aws.ebsCSIDriver cloudConfig.awsEBSCSIDriver
        cloudProvider.aws.elbSecurityGroup cloudConfig.elbSecurityGroup
        cloudProvider.aws.loadBalancerController awsLoadBalancerController
        cloudProvider.aws.nlbSecurityGroupMode cloudConfig.nlbSecurityGroupMode
        cloudProvider.aws.nodeIPFamilies cloudConfig.nodeIPFamilies
        cloudProvider.aws.nodeTerminationHandler nodeTerminationHandler
        cloudProvider.aws.podIdentityWebhook podIdentityWebhook
        cloudProvider.aws.spotinstOrientation cloudConfig.spotinstOrientation
        cloudProvider.aws.spotinstProduct cloudConfig.spotinstProduct
        cloudProvider.aws.warmPool warmPool
        cloudProvider.azure cloudConfig.azure
        cloudProvider.azure.subscriptionID cloudConfig.azure.subscriptionId
        cloudProvider.azure.tenantID cloudConfig.azure.tenantId
        cloudProvider.gce.multizone cloudConfig.multizone
        cloudProvider.gce.nodeInstancePrefix cloudConfig.nodeInstancePrefix
        cloudProvider.gce.nodeTags cloudConfig.nodeTags
        cloudProvider.gce.pdCSIDriver cloudConfig.gcpPDCSIDriver
        cloudProvider.gce.project project
        cloudProvider.gce.serviceAccount cloudConfig.gceServiceAccount
        cloudProvider.gce.useStartupScript cloudConfig.gceUseStartupScript
        cloudProvider.openstack cloudConfig.openstack
        configStore.base configBase
        configStore.keypairs keyStore
        configStore.secrets secretStore
        controlPlaneKubelet masterKubelet
        controlPlaneKubelet.authenticationTokenWebhookCacheTTL masterKubelet.authenticationTokenWebhookCacheTtl
        controlPlaneKubelet.clientCAFile masterKubelet.clientCaFile
        etcdClusters[*].etcdMembers[*].kmsKeyID etcdClusters[*].etcdMembers[*].kmsKeyId
        etcdClusters[*].etcdMembers[*].volumeIOPS etcdClusters[*].etcdMembers[*].volumeIops
        externalDNS externalDns
        externalLoadBalancers[*].targetGroupARN externalLoadBalancers[*].targetGroupArn
        hooks[*].enabled hooks[*].disabled not
        karpenter.logFormat karpenter.logEncoding
        kubeAPIServer.authorizationRBACSuperUser kubeAPIServer.authorizationRbacSuperUser
        kubeAPIServer.authorizationWebhookCacheAuthorizedTTL kubeAPIServer.authorizationWebhookCacheAuthorizedTtl
        kubeAPIServer.authorizationWebhookCacheUnauthorizedTTL kubeAPIServer.authorizationWebhookCacheUnauthorizedTtl
        kubeAPIServer.etcdCAFile kubeAPIServer.etcdCaFile
        kubeControllerManager.concurrentRCSyncs kubeControllerManager.concurrentRcSyncs
        kubeProxy.ipvsExcludeCIDRs kubeProxy.ipvsExcludeCidrs
        kubelet.authenticationTokenWebhookCacheTTL kubelet.authenticationTokenWebhookCacheTtl
        kubelet.clientCAFile kubelet.clientCaFile
        networking.additionalNetworkCIDRs additionalNetworkCIDRs
        networking.amazonVPC networking.amazonvpc
        networking.amazonVPC.image networking.amazonvpc.imageName
        networking.amazonVPC.initImage networking.amazonvpc.initImageName
        networking.canal.flanneldIptablesForwardRules networking.canal.disableFlannelForwardRules not
        networking.cilium.installIptablesRules networking.cilium.IPTablesRulesNoinstall not
        networking.cilium.masquerade networking.cilium.disableMasquerade not
        networking.cilium.toFQDNsDNSRejectResponseCode networking.cilium.toFqdnsDnsRejectResponseCode
        networking.cilium.toFQDNsEnablePoller networking.cilium.toFqdnsEnablePoller
        networking.egressProxy egressProxy
        networking.gcp networking.gce
        networking.isolateControlPlane isolateMasters
        networking.kubeRouter networking.kuberouter
        networking.networkCIDR networkCIDR
        networking.networkID networkID
        networking.nonMasqueradeCIDR nonMasqueradeCIDR
        networking.podCIDR podCIDR
        networking.serviceClusterIPRange serviceClusterIPRange
        networking.subnets subnets
        networking.tagSubnets DisableSubnetTags not
        networking.topology topology
        networking.topology.bastion.publicName topology.bastion.bastionPublicName
        networking.topology.dns topology.dns.type
        rootVolume.encryption rootVolumeEncryption
        rootVolume.encryptionKey rootVolumeEncryptionKey
        rootVolume.iops rootVolumeIops
        rootVolume.optimization rootVolumeOptimization
        rootVolume.size rootVolumeSize
        rootVolume.throughput rootVolumeThroughput
        rootVolume.type rootVolumeType
        """.split(separator: "\n").map { $0.split(separator: " ") }

    /// The path that a field has in a file.
    static func resolve(_ steps: [FieldPath.Step]) -> (steps: [FieldPath.Step], isOpposite: Bool) {
        // The rows are sorted, so the last match is the longest.
        for row in rows.reversed() where steps.count > 1 && steps[1] == .key(String(row[0].prefix(while: \.isLetter))) {
            guard let old = FieldPath("spec." + row[0])?.steps, let new = FieldPath("spec." + row[1])?.steps,
                steps.starts(with: old, by: { $0 == $1 || $1 == .each })
            else { continue }
            return (new.indices.map { new[$0] == .each ? steps[$0] : new[$0] } + steps[old.count...], row.count > 2)
        }
        return (steps, false)
    }

    /// Names the right step of a mistyped path below an object that only the internal API has.
    static func refuseUnknownField(in steps: [FieldPath.Step]) throws {
        for parent in ["authentication.oidc", "cloudProvider.aws", "cloudProvider.gce", "rootVolume"] {
            guard let start = FieldPath("spec.\(parent)")?.steps, steps.starts(with: start),
                case .key(let name)? = steps.dropFirst(start.count).first
            else { continue }
            let known = rows.filter { $0[0].hasPrefix(parent + ".") }.map { String($0[0].dropFirst(parent.count + 1)) }
            throw CommandFailure(
                "spec.\(parent).\(name): unknown field",
                remedy: "use one of \(known.joined(separator: ", "))"
            )
        }
    }
}
