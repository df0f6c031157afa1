// SPDX-License-Identifier: Apache-2.0

/// The fields of instance groups and of SSH keys; ``Schema/Field`` has the notation.
enum GroupFields {
    static let rows = """
        warmPool
            additionalImages texts harmless: a warm machine loads only the cluster's own images
            enableLifecycleHook bool = `false` # Makes the cloud wait for nodeup before it stops a machine or puts it into service.
            lifecycleHookTimeout int
            maxSize int = the group's maxSize # Limits the pool and the group's machines together; 0 turns the pool off.
            minSize int = `0` # Sets the fewest stopped machines that the pool has.
        instanceGroup
            additionalSecurityGroups texts for=cloud shown # Adds existing security groups to the group's machines.
            additionalUserData list # Gives cloud-init further things to do on each new machine.
            associatePublicIp bool for=cloud = true in a public subnet # With false, gives the machines no public address.
            autoscale bool for=cloud = `true` # With false, keeps cluster-autoscaler from resizing this group of workers.
            autoscalePriority int for=cloud = `0` # Ranks the group for cluster-autoscaler's expander priority, which prefers higher numbers.
            capacityRebalance bool for=cloud = `false` # Has the cloud replace spot machines that are likely to be taken away.
            cloudLabels map shown = the cluster's # Puts these tags or labels on the group's machines, over the cluster's.
            compressUserData bool = `false` # Compresses the script that starts nodeup, which leaves more room for additionalUserData.
            containerd object = the cluster's # Configures containerd on the group's machines, over the cluster's settings.
            cpuCredits text for=cloud shown = the machine type's own # Says whether burstable machines may use more CPU time than they have earned.
            detailedInstanceMonitoring bool for=cloud = `false` # Has the cloud collect the machines' metrics every minute.
            externalLoadBalancers list:externalLoadBalancer for=cloud # Registers the machines with load balancers that you manage.
            fileAssets list:fileAsset # Writes these files on the group's machines, besides the cluster's.
            gcpProvisioningModel text for=cloud = `STANDARD` # With SPOT, launches cheaper machines that the cloud may stop.
            guestAccelerators list:guestAccelerator
            hooks list:hook noop=[] # Runs these units or containers on the group's machines, and replaces the cluster's of the same name.
            iam object:instanceProfile for=cloud noop={} = the role that the cluster creates # Gives the machines an identity that you manage.
            image text shown = Debian, where the cloud has a standard image # Chooses the operating system of new machines.
            instanceInterruptionBehavior text for=cloud shown = `terminate` # States that an interrupted spot machine is deleted, which is all that a group can do.
            instanceMetadata object for=cloud # Configures the machines' access to the metadata service.
            instanceProtection bool for=cloud = `false` # Keeps the cloud from deleting the machines when the group shrinks.
            kubelet object = the cluster's # Configures kubelet on the group's machines, over the cluster's settings.
            machineType text shown = a type with 2 CPUs and 4 GiB, or a smaller one for a bastion # Chooses the size of the machines, as the cloud names it.
            manager text = `CloudGroup` # States that the machines are not launched by Karpenter, which is not supported.
            maxInstanceLifetime duration for=cloud = no limit # Has the cloud replace machines that are older than this.
            maxPrice text for=cloud shown = machines on demand # Launches spot machines for at most so many dollars an hour.
            maxSize int = minSize, but at least 2 for workers and 1 otherwise # Sets the most machines that the group may have; 0 parks a control plane.
            minSize int = 2 for workers and 1 otherwise, but at most maxSize # Sets the fewest machines that the group has.
            mixedInstancesPolicy object for=cloud # Mixes several machine types, and spot machines with those on demand.
            nodeLabels map shown # Puts these labels on the group's Nodes.
            packages texts shown # Installs these packages on the group's machines, besides the cluster's.
            repair object = dead workers stay # Has dead workers replaced where the cloud launches successors, and reported elsewhere.
            role text shown = required # Says whether the machines are control planes, workers (Node) or bastions.
            rollingUpdate object = the cluster's # Sets the pace of the group's rolling updates.
            rootVolumeDeleteOnTermination bool noop=true harmless: a machine's own disk is always deleted with it
            rootVolumeEncryption bool for=cloud = `true` # Encrypts each machine's own disk.
            rootVolumeEncryptionKey text for=cloud shown = the account's default key # Names the key that encrypts each machine's own disk.
            rootVolumeIops int for=cloud = the least that the type has # Sets the operations per second of each machine's own disk.
            rootVolumeOptimization bool for=cloud = the machine type's own # Reserves bandwidth for the machines' volumes.
            rootVolumeSize int = 128 for workers, 64 for control planes and 32 for bastions, unless the machine type or the template has a disk # Sets the size of each machine's own disk in GiB.
            rootVolumeThroughput int for=cloud = 125 for gp3 # Sets the throughput of each machine's own disk in MiB/s.
            rootVolumeType text for=cloud shown = gp3 where the cloud has it, or else a type that suits the machine # Chooses the type of each machine's own disk.
            securityGroupOverride text for=cloud shown = the security group of the role # Gives the machines an existing security group instead of the cluster's.
            spotDurationInMinutes int
            subnets texts shown = all subnets in the group's zones, except those for utilities # Names the subnets over which the machines are spread.
            suspendProcesses texts for=cloud shown # Suspends these processes of the cloud's autoscaling group.
            sysctlParameters texts shown=sysctl # Sets kernel parameters on the group's machines, over the cluster's.
            taints texts shown # Puts these taints on the group's Nodes, each written as key=value:Effect.
            tasks anys shown=tasks # Runs these tasks of nodeup on the group's machines, besides the cluster's.
            tenancy text for=cloud shown = the network's own # With dedicated, runs the machines on hardware that no other account uses.
            updatePolicy text shown = the cluster's # Says whether the group's machines install security updates daily, or leave that to you.
            volumeMounts list:volumeMount # Formats blank disks, and mounts them before the container runtime starts.
            volumes list:volume for=cloud # Attaches further volumes to each machine.
            warmPool object for=cloud = the cluster's, for workers # Keeps stopped machines ready, so that the group grows faster.
            zones texts shown = the zones of the subnets # Names the zones over which the machines are spread.
        additionalUserData
            content text = required # Holds the script or the configuration for cloud-init.
            name text shown = required # Names the part; scripts run in the order of their names.
            type text shown = required # Gives the part's MIME type, such as text/cloud-config.
        externalLoadBalancer
            loadBalancerName text # Names a classic load balancer that gets the machines.
            targetGroupArn text # Names a target group that gets the machines.
        guestAccelerator
            acceleratorCount int
            acceleratorType text
        volumeMount
            device text shown = required # Gives the path of the disk's device.
            filesystem text shown = required # Chooses ext4 or xfs for a blank disk.
            formatOptions texts harmless: a file system is made with its defaults, as in kops
            mountOptions texts # Lists the options with which the disk is mounted.
            path text shown = required # Sets where the disk is mounted.
        volume
            deleteOnTermination bool = `true` # Deletes the volume with its machine.
            device text shown = required # Sets the device as which the volume is attached.
            encrypted bool = `true` # Encrypts the volume.
            iops int = the least that the type has # Sets the volume's operations per second.
            key text = the account's default key # Names the key that encrypts the volume.
            size int = required # Sets the volume's size in GiB.
            throughput int = 125 for gp3 # Sets the volume's throughput in MiB/s.
            type text shown = `gp3` # Chooses the volume's type.
        instanceProfile
            profile text shown = the role that the cluster creates # Names an existing instance profile for the machines.
        instanceMetadata
            httpPutResponseHopLimit int = `1` # Sets how many hops a token may travel; more than 1 lets pods use the machine's role.
            httpTokens text shown = `required` # Says whether requests to the metadata service need a token.
        mixedInstancesPolicy
            instanceRequirements object
            instances texts shown = machineType alone # Lists the machine types that the group may launch, the preferred one first.
            onDemandAboveBase int = `100` # Sets the percentage of machines on demand beyond onDemandBase; the rest are spot machines.
            onDemandAllocationStrategy text shown = `prioritized` # Says how the types of machines on demand are chosen.
            onDemandBase int = `0` # Sets how many machines are always on demand.
            spotAllocationStrategy text shown = `lowest-price` # Says how the types of spot machines are chosen.
            spotInstancePools int = `2` # Sets over how many of the cheapest pools the strategy lowest-price spreads spot machines.
        instanceRequirements
            cpu object:range
            excludedInstanceTypes texts
            memory object:range
        range
            max quantity
            min quantity
        repair
            after duration = `10m` # Sets for how long a worker has to be dead before it is replaced.
        sshCredential
            publicKey text = required # Holds the key that may log in to new machines, as one line of authorized_keys.
        """
}
