// SPDX-License-Identifier: Apache-2.0

extension Schema {
    /// The types for instance groups and SSH keys.
    static let groupTypes = """
        instanceGroup
            texts additionalSecurityGroups packages subnets suspendProcesses sysctlParameters taints zones
            list additionalUserData: externalLoadBalancers:externalLoadBalancer
                fileAssets:fileAsset guestAccelerators:guestAccelerator hooks:hook volumeMounts:volumeMount
                volumes:volume
            bool associatePublicIp autoscale capacityRebalance compressUserData detailedInstanceMonitoring
                instanceProtection rootVolumeDeleteOnTermination rootVolumeEncryption rootVolumeOptimization
            int autoscalePriority maxSize minSize rootVolumeIops rootVolumeSize rootVolumeThroughput
                spotDurationInMinutes
            map cloudLabels nodeLabels
            object containerd: iam:instanceProfile instanceMetadata:
                kubelet: mixedInstancesPolicy: repair: rollingUpdate:
                warmPool:
            text cpuCredits gcpProvisioningModel image instanceInterruptionBehavior machineType manager maxPrice
                role rootVolumeEncryptionKey rootVolumeType securityGroupOverride tenancy updatePolicy
            duration maxInstanceLifetime
            anys tasks
        additionalUserData
            text content name type
        externalLoadBalancer
            text loadBalancerName targetGroupArn
        guestAccelerator
            int acceleratorCount
            text acceleratorType
        volumeMount
            text device filesystem path
            texts formatOptions mountOptions
        volume
            bool deleteOnTermination encrypted
            text device key type
            int iops size throughput
        instanceProfile
            text profile
        instanceMetadata
            int httpPutResponseHopLimit
            text httpTokens
        mixedInstancesPolicy
            object instanceRequirements:
            texts instances
            int onDemandAboveBase onDemandBase spotInstancePools
            text onDemandAllocationStrategy spotAllocationStrategy
        instanceRequirements
            object cpu:range memory:range
            texts excludedInstanceTypes
        range
            quantity max min
        repair
            duration after
        sshCredential
            text publicKey
        """
}
