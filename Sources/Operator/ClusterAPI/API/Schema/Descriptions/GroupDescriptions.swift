// SPDX-License-Identifier: Apache-2.0

/// The fields of instance groups, of their container runtime and of SSH keys.
enum GroupDescriptions {
    static let rows = """
        instanceGroup
            additionalSecurityGroups # Adds existing security groups to the group's machines.
            additionalUserData # Gives cloud-init further things to do on each new machine.
            associatePublicIp = true in a public subnet # With false, gives the machines no public address.
            autoscale = `true` # With false, keeps cluster-autoscaler from resizing this group of workers.
            autoscalePriority = `0` # Ranks the group for cluster-autoscaler's expander priority, which prefers higher numbers.
            capacityRebalance = `false` # Has the cloud replace spot machines that are likely to be taken away.
            cloudLabels = the cluster's # Puts these tags or labels on the group's machines, over the cluster's.
            compressUserData = `false` # Compresses the script that starts nodeup, which leaves more room for additionalUserData.
            containerd = the cluster's # Configures containerd on the group's machines, over the cluster's settings.
            cpuCredits = the machine type's own # Says whether burstable machines may use more CPU time than they have earned.
            detailedInstanceMonitoring = `false` # Has the cloud collect the machines' metrics every minute.
            externalLoadBalancers # Registers the machines with load balancers that you manage.
            fileAssets # Writes these files on the group's machines, besides the cluster's.
            gcpProvisioningModel = `STANDARD` # With SPOT, launches cheaper machines that the cloud may stop.
            hooks # Runs these units or containers on the group's machines, and replaces the cluster's of the same name.
            iam = the role that the cluster creates # Gives the machines an identity that you manage.
            image = Debian, where the cloud has a standard image # Chooses the operating system of new machines.
            instanceInterruptionBehavior = `terminate` # States that an interrupted spot machine is deleted, which is all that a group can do.
            instanceMetadata # Configures the machines' access to the metadata service.
            instanceProtection = `false` # Keeps the cloud from deleting the machines when the group shrinks.
            kubelet = the cluster's # Configures kubelet on the group's machines, over the cluster's settings.
            machineType = a type with 2 CPUs and 4 GiB, or a smaller one for a bastion # Chooses the size of the machines, as the cloud names it.
            manager = `CloudGroup` # States that the machines are not launched by Karpenter, which is not supported.
            maxInstanceLifetime = no limit # Has the cloud replace machines that are older than this.
            maxPrice = machines on demand # Launches spot machines for at most so many dollars an hour.
            maxSize = minSize, but at least 2 for workers and 1 otherwise # Sets the most machines that the group may have; 0 parks a control plane.
            minSize = 2 for workers and 1 otherwise, but at most maxSize # Sets the fewest machines that the group has.
            mixedInstancesPolicy # Mixes several machine types, and spot machines with those on demand.
            nodeLabels # Puts these labels on the group's Nodes.
            packages # Installs these packages on the group's machines, besides the cluster's.
            repair = dead workers stay # Has dead workers replaced where the cloud launches successors, and reported elsewhere.
            role = required # Says whether the machines are control planes, workers (Node) or bastions.
            rollingUpdate = the cluster's # Sets the pace of the group's rolling updates.
            rootVolumeEncryption = `true` # Encrypts each machine's own disk.
            rootVolumeEncryptionKey = the account's default key # Names the key that encrypts each machine's own disk.
            rootVolumeIops = the least that the type has # Sets the operations per second of each machine's own disk.
            rootVolumeOptimization = the machine type's own # Reserves bandwidth for the machines' volumes.
            rootVolumeSize = 128 for workers, 64 for control planes and 32 for bastions, unless the machine type or the template has a disk # Sets the size of each machine's own disk in GiB.
            rootVolumeThroughput = 125 for gp3 # Sets the throughput of each machine's own disk in MiB/s.
            rootVolumeType = gp3 where the cloud has it, or else a type that suits the machine # Chooses the type of each machine's own disk.
            securityGroupOverride = the security group of the role # Gives the machines an existing security group instead of the cluster's.
            subnets = all subnets in the group's zones, except those for utilities # Names the subnets over which the machines are spread.
            suspendProcesses # Suspends these processes of the cloud's autoscaling group.
            sysctlParameters # Sets kernel parameters on the group's machines, over the cluster's.
            taints # Puts these taints on the group's Nodes, each written as key=value:Effect.
            tasks # Runs these tasks of nodeup on the group's machines, besides the cluster's.
            tenancy = the network's own # With dedicated, runs the machines on hardware that no other account uses.
            updatePolicy = the cluster's # Says whether the group's machines install security updates daily, or leave that to you.
            volumeMounts # Formats blank disks, and mounts them before the container runtime starts.
            volumes # Attaches further volumes to each machine.
            warmPool = the cluster's, for workers # Keeps stopped machines ready, so that the group grows faster.
            zones = the zones of the subnets # Names the zones over which the machines are spread.
        additionalUserData
            content = required # Holds the script or the configuration for cloud-init.
            name = required # Names the part; scripts run in the order of their names.
            type = required # Gives the part's MIME type, such as text/cloud-config.
        externalLoadBalancer
            loadBalancerName # Names a classic load balancer that gets the machines.
            targetGroupArn # Names a target group that gets the machines.
        instanceProfile
            profile = the role that the cluster creates # Names an existing instance profile for the machines.
        instanceMetadata
            httpPutResponseHopLimit = `1` # Sets how many hops a token may travel; more than 1 lets pods use the machine's role.
            httpTokens = `required` # Says whether requests to the metadata service need a token.
        mixedInstancesPolicy
            instances = machineType alone # Lists the machine types that the group may launch, the preferred one first.
            onDemandAboveBase = `100` # Sets the percentage of machines on demand beyond onDemandBase; the rest are spot machines.
            onDemandAllocationStrategy = `prioritized` # Says how the types of machines on demand are chosen.
            onDemandBase = `0` # Sets how many machines are always on demand.
            spotAllocationStrategy = `lowest-price` # Says how the types of spot machines are chosen.
            spotInstancePools = `2` # Sets over how many of the cheapest pools the strategy lowest-price spreads spot machines.
        repair
            after = `10m` # Sets for how long a worker has to be dead before it is replaced.
        volumeMount
            device = required # Gives the path of the disk's device.
            filesystem = required # Chooses ext4 or xfs for a blank disk.
            mountOptions # Lists the options with which the disk is mounted.
            path = required # Sets where the disk is mounted.
        volume
            deleteOnTermination = `true` # Deletes the volume with its machine.
            device = required # Sets the device as which the volume is attached.
            encrypted = `true` # Encrypts the volume.
            iops = the least that the type has # Sets the volume's operations per second.
            key = the account's default key # Names the key that encrypts the volume.
            size = required # Sets the volume's size in GiB.
            throughput = 125 for gp3 # Sets the volume's throughput in MiB/s.
            type = `gp3` # Chooses the volume's type.
        warmPool
            enableLifecycleHook = `false` # Makes the cloud wait for nodeup before it stops a machine or puts it into service.
            maxSize = the group's maxSize # Limits the pool and the group's machines together; 0 turns the pool off.
            minSize = `0` # Sets the fewest stopped machines that the pool has.
        containerd
            configAdditions # Sets further values of config.toml, by their dotted keys.
            configOverride = the file that nodeup writes # Replaces the whole text of config.toml.
            logLevel = containerd's own # Sets the least severity that containerd logs.
            nri = containerd's own # Configures the Node Resource Interface, through which plugins adjust containers.
            packages # Installs containerd from archives that you name.
            registryMirrors # Lists, by a registry's host, the URLs that are tried before it; * stands for all other registries.
            runc # Chooses the runc that containerd uses.
            sandboxImage = the pause image of the Kubernetes release # Names the image of the pods' sandboxes.
            selinuxEnabled = `false` # Gives containers SELinux labels.
            skipInstall = `false` # Uses the containerd and the unit that the machines' image already has.
            useECRCredentialsForMirrors = `false` # Pulls from mirrors with the machine's credentials for its cloud's registry.
            version = the distribution's # Sets the release of containerd.
        nri
            enabled = true once nri is set # Lets plugins connect to containerd.
            pluginRegistrationTimeout = containerd's own # Sets how long a plugin may take to register.
            pluginRequestTimeout = containerd's own # Sets how long a plugin may take to answer.
        packages
            hashAmd64 # Gives the SHA-256 of the file at urlAmd64.
            hashArm64 # Gives the SHA-256 of the file at urlArm64.
            urlAmd64 # Gives the URL from which amd64 machines download the program.
            urlArm64 # Gives the URL from which arm64 machines download the program.
        runc
            packages # Installs runc from files that you name.
            version = the distribution's # Sets the release of runc.
        sshCredential
            publicKey = required # Holds the key that may log in to new machines, as one line of authorized_keys.
        """
}
