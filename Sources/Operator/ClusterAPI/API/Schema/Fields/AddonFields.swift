// SPDX-License-Identifier: Apache-2.0

/// The fields of the cluster DNS and of the add-ons, without the pod networks; ``Schema/Field`` has the notation.
enum AddonFields {
    private static let controller = "the cloud's controller needs no such setting"

    static let rows = """
        awsLoadBalancerController certManager clusterAutoscaler localPathProvisioner metricsServer nodeExporter nodeLocalDNS nodeProblemDetector podIdentityWebhook snapshotController traefik
            enabled bool = `false` # Installs the add-on.
        certManager cloudControllerManager clusterAutoscaler metricsServer nodeExporter nodeLocalDNS nodeProblemDetector
            image text shown = the catalogue's # Replaces the image of the add-on's main container.
        awsLoadBalancerController nodeProblemDetector
            cpuRequest quantity = the add-on's own # Sets the CPU time that is reserved for each of its pods.
            memoryRequest quantity = the add-on's own # Sets the memory that is reserved for each of its pods.
        authentication
            aws object # Installs the authenticator with which identities of IAM log in to the API.
            kopeio any
        aws
            backendMode text = `MountedFile` # Says where the authenticator looks up who an identity is.
            clusterID text = the cluster's name, or the ID in the mounted file # Sets the ID for which tokens have to be made.
            cpuLimit quantity = the add-on's own # Limits the authenticator's CPU time.
            cpuRequest quantity = `10m` # Sets the CPU time that is reserved for the authenticator.
            identityMappings list:identityMapping # Maps identities of IAM to users and groups, if backendMode has CRD.
            image text shown = the catalogue's # Replaces the authenticator's image.
            memoryLimit quantity = `50Mi` # Limits the authenticator's memory.
            memoryRequest quantity = `20Mi` # Sets the memory that is reserved for the authenticator.
        identityMapping
            arn text # Names the user or the role of IAM.
            groups texts # Lists the identity's groups in Kubernetes.
            username text # Sets the identity's name in Kubernetes.
        kubeDNS
            affinity any = replicas keep apart # Replaces the affinity of the DNS server's pods.
            cacheMaxConcurrent int = dnsmasq's own # Limits the queries that the provider KubeDNS forwards at once.
            cacheMaxSize int = `1000` # Sets how many answers the provider KubeDNS caches.
            coreDNSImage text = the one for the Kubernetes release # Replaces the image of CoreDNS.
            cpaImage text harmless: the number of replicas is that of spec.kubeDNS.replicas
            cpuRequest quantity = `100m` # Sets the CPU time that is reserved for each replica.
            domain text shown = clusterDNSDomain # Repeats the DNS domain of Services.
            externalCoreFile text = the built-in Corefile # Replaces the whole Corefile.
            image text shown = the built-in one # Replaces the image of the provider KubeDNS.
            memoryLimit quantity = `170Mi` # Limits the memory of each replica.
            memoryRequest quantity = `70Mi` # Sets the memory that is reserved for each replica.
            nodeLocalDNS object for=addon # Configures a cache of DNS answers on every node.
            podAnnotations map # Puts these annotations on the DNS server's pods.
            provider text shown = `CoreDNS` # Chooses the program that serves the cluster's names.
            replicas int = `2` # Sets how many pods serve the cluster's names.
            serverIP text shown = the tenth address of serviceClusterIPRange # Sets the address of the DNS server's Service.
            stubDomains lists # Lists, by domain, the name servers that are asked for it.
            tolerations anys # Adds tolerations to the DNS server's pods.
            upstreamNameservers texts shown = those of the machine # Lists the servers that resolve names outside of the cluster.
        nodeLocalDNS
            additionalConfig text
            cpuRequest quantity = the add-on's own # Sets the CPU time that is reserved for each cache.
            externalCoreFile text
            forwardToKubeDNS bool = false, unless there are upstreamNameservers # Sends queries for outside names to the cluster's DNS server too.
            localIP text = `169.254.20.10` # Sets the address at which the cache listens on every node.
            memoryRequest quantity = the add-on's own # Sets the memory that is reserved for each cache.
            podAnnotations map # Puts these annotations on the caches' pods.
        cloudControllerManager
            allocateNodeCIDRs bool harmless: kube-controller-manager gives nodes their ranges
            allowUntaggedCloud bool = the controller's own # Lets the controller run although the cloud's objects lack the cluster's tag.
            azureNodeManagerImage text harmless: \(controller)
            cidrAllocatorType text harmless: kube-controller-manager gives nodes their ranges
            cloudProvider text shown = the cluster's cloud # States the controller's cloud, which has to be the cluster's.
            clusterCIDR text harmless: kube-controller-manager gives nodes their ranges
            clusterName text shown = the cluster's name, where the controller needs one # Sets the name with which the controller marks what it creates.
            concurrentNodeSyncs int = the controller's own # Sets how many Nodes the controller works on at once.
            configureCloudRoutes bool harmless: no pod network here needs the cloud's routes
            controllers texts shown harmless: only a patch in spec.addonOverrides changes which of them run
            cpuRequest quantity = the add-on's own # Sets the CPU time that is reserved for the controller.
            enableLeaderMigration bool harmless: \(controller)
            leaderElection object # Tunes how the controller's replicas choose the one that works.
            logLevel int = `2` # Sets how much the controller logs.
            master text harmless: \(controller)
            nodeStatusUpdateFrequency duration = the controller's own # Sets how often the controller refreshes the addresses of Nodes.
            useServiceAccountCredentials bool harmless: \(controller)
        awsLoadBalancerController
            cpuLimit quantity = the add-on's own # Limits the controller's CPU time.
            defaultLoadBalancerScheme text = `internal` # Says whether a load balancer that names no scheme is internal or internet-facing.
            enableShield bool = `false` # Lets the controller protect load balancers with Shield.
            enableWAF bool = `false` # Lets the controller attach the rules of WAF Classic to load balancers.
            enableWAFv2 bool = `false` # Lets the controller attach the rules of WAFv2 to load balancers.
            memoryLimit quantity = the add-on's own # Limits the controller's memory.
            version text shown = the catalogue's # Sets the tag of the controller's image.
        certManager
            defaultIssuer text # Names the ClusterIssuer for Ingresses that name none.
            cainjectorFeatureGates map shown # Turns features of cert-manager's injector on or off.
            webhookFeatureGates map shown # Turns features of cert-manager's webhook on or off.
            featureGates map shown # Turns features of cert-manager on or off.
            hostedZoneIDs texts # Lets cert-manager answer DNS challenges in these zones of Route 53.
            managed bool = `true` # With false, leaves cert-manager's objects in the cluster to you.
            nameservers texts = the pod's own # Lists the name servers with which DNS challenges are checked.
        clusterAutoscaler = cluster-autoscaler's own
            awsUseStaticInstanceList bool # Uses the built-in list of machine types, instead of asking the cloud.
            balanceSimilarNodeGroups bool # Keeps groups with like machines at like sizes.
            cordonNodeBeforeTerminating bool # Cordons a node before it is drained and removed.
            cpuRequest quantity = `100m` # Sets the CPU time that is reserved for the autoscaler.
            createPriorityExpanderConfig bool = `true` # Writes the ConfigMap that the expander priority reads.
            customPriorityExpanderConfig lists = the groups' autoscalePriority # Lists patterns of group names by their priority.
            emitPerNodegroupMetrics bool # Serves metrics for each group.
            expander text = `random` # Says how the group that grows is chosen.
            ignoreDaemonSetsUtilization bool # Leaves the pods of DaemonSets out when a node's use is computed.
            maxNodeProvisionTime text # Sets how long the autoscaler waits for a new machine to become a node.
            memoryRequest quantity = `300Mi` # Sets the memory that is reserved for the autoscaler.
            newPodScaleUpDelay text # Sets how old a pending pod has to be before a group grows for it.
            podAnnotations map = none # Puts these annotations on the autoscaler's pod.
            scaleDownDelayAfterAdd text # Sets how long nothing shrinks after a group has grown.
            scaleDownUnneededTime text # Sets how long a node has to be unneeded before it is removed.
            scaleDownUnreadyTime text # Sets how long an unready node has to be unneeded before it is removed.
            scaleDownUtilizationThreshold text # Sets the share of a node's resources below which it counts as unneeded.
            skipNodesWithCustomControllerPods bool # Keeps nodes whose pods belong to controllers that Kubernetes does not have.
            skipNodesWithLocalStorage bool # Keeps nodes whose pods have data on the node.
            skipNodesWithSystemPods bool # Keeps nodes that run pods of kube-system, apart from those of DaemonSets.
        externalDns
            disable bool = `false` # With true, installs no external-dns.
            priorityClassName text = `system-cluster-critical` # Sets the priority class of its pod.
            provider text shown = `external-dns` # Names the program; external-dns also runs for dns-controller, and none installs nothing.
            watchIngress bool = `true` # Publishes the host names of Ingresses too.
            watchNamespace text = every namespace # Limits it to the objects of one namespace.
        karpenter
            cpuRequest quantity
            enabled bool
            featureGates text shown
            image text shown
            logEncoding text
            logLevel text shown
            memoryLimit quantity
            memoryRequest quantity
        metricsServer
            insecure bool = `false` # Accepts any certificate from kubelets.
        localPathProvisioner
            defaultClass bool = `true` # Makes its StorageClass the one for claims that name none.
            helperImage text shown = `docker.io/library/busybox:1.37.0` # Names the image that creates and removes the folders.
        metalLB
            addresses texts shown = required # Lists unused addresses of the machines' network, as ranges or networks.
        nodeLoadBalancer
            enabled bool = `false` # Lets protokube give out the nodes' enrolled addresses, for ports that nothing else uses.
        networkPolicies
            enabled bool = on for kubenet, unless a running cluster has idle policies # Enforces NetworkPolicies: by the machines on kubenet, and by an add-on elsewhere.
            failOpen bool = `true` # Lets traffic pass after a crash of flannel's add-on, as it always does before its start and after an orderly stop.
        nodeProblemDetector
            cpuLimit quantity = cpuRequest, or else the add-on's own # Limits the CPU time of each of its pods.
            memoryLimit quantity = memoryRequest, or else the add-on's own # Limits the memory of each of its pods.
        podIdentityWebhook
            replicas int = `2` # Sets how many pods serve the webhook.
        snapshotController
            installDefaultClass bool = `false` # Creates a default VolumeSnapshotClass for the cloud's storage driver.
        """
}
