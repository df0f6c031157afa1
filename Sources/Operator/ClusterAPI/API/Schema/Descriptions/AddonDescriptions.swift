// SPDX-License-Identifier: Apache-2.0

/// The fields of the cluster DNS and of the add-ons of the catalogue, without the pod networks.
enum AddonDescriptions {
    static let rows = """
        cluster
            authentication # Adds a way for operators to log in to the API.
            awsLoadBalancerController # Configures the controller that creates load balancers for Ingresses and Services.
            certManager # Configures cert-manager, which issues certificates in the cluster.
            cloudControllerManager # Configures the cloud's controller, which creates the load balancers of Services.
            clusterAutoscaler # Configures cluster-autoscaler, which resizes groups of workers to fit the pods.
            externalDns # Installs external-dns, which publishes the names of Services and Ingresses.
            localPathProvisioner # Configures the provisioner that serves claims from folders on the nodes.
            metalLB # Installs MetalLB, which gives Services of the type LoadBalancer addresses in the machines' network.
            metricsServer # Configures metrics-server, which serves kubectl top and the pods' autoscalers.
            networkPolicies # Configures the add-on that enforces NetworkPolicies for a pod network that does not.
            nodeExporter # Configures node-exporter, which serves the machines' metrics to Prometheus.
            nodeLoadBalancer # Gives Services of the type LoadBalancer the addresses of the nodes themselves, on bare metal.
            nodeProblemDetector # Configures node-problem-detector, which reports faults of machines on their Nodes.
            podIdentityWebhook # Configures the webhook that hands pods the credentials of their service account's role.
            snapshotController # Configures the controller that takes snapshots of volumes.
            traefik # Configures Traefik, which serves Ingresses.
        awsLoadBalancerController certManager clusterAutoscaler localPathProvisioner metricsServer networkPolicies nodeExporter nodeLocalDNS nodeProblemDetector podIdentityWebhook snapshotController traefik
            enabled = `false` # Installs the add-on.
        certManager cloudControllerManager clusterAutoscaler metricsServer nodeExporter nodeLocalDNS nodeProblemDetector
            image = the catalogue's # Replaces the image of the add-on's main container.
        awsLoadBalancerController nodeProblemDetector
            cpuRequest = the add-on's own # Sets the CPU time that is reserved for each of its pods.
            memoryRequest = the add-on's own # Sets the memory that is reserved for each of its pods.
        authentication
            aws # Installs the authenticator with which identities of IAM log in to the API.
        aws
            backendMode = `MountedFile` # Says where the authenticator looks up who an identity is.
            clusterID = the cluster's name, or the ID in the mounted file # Sets the ID for which tokens have to be made.
            cpuLimit = the add-on's own # Limits the authenticator's CPU time.
            cpuRequest = `10m` # Sets the CPU time that is reserved for the authenticator.
            identityMappings # Maps identities of IAM to users and groups, if backendMode has CRD.
            image = the catalogue's # Replaces the authenticator's image.
            memoryLimit = `50Mi` # Limits the authenticator's memory.
            memoryRequest = `20Mi` # Sets the memory that is reserved for the authenticator.
        identityMapping
            arn # Names the user or the role of IAM.
            groups # Lists the identity's groups in Kubernetes.
            username # Sets the identity's name in Kubernetes.
        awsLoadBalancerController
            cpuLimit = the add-on's own # Limits the controller's CPU time.
            enableShield = `false` # Lets the controller protect load balancers with Shield.
            enableWAF = `false` # Lets the controller attach the rules of WAF Classic to load balancers.
            enableWAFv2 = `false` # Lets the controller attach the rules of WAFv2 to load balancers.
            memoryLimit = the add-on's own # Limits the controller's memory.
            version = the catalogue's # Sets the tag of the controller's image.
        certManager
            defaultIssuer # Names the ClusterIssuer for Ingresses that name none.
            featureGates # Turns features of cert-manager on or off.
            hostedZoneIDs # Lets cert-manager answer DNS challenges in these zones of Route 53.
            managed = `true` # With false, leaves cert-manager's objects in the cluster to you.
            nameservers = the pod's own # Lists the name servers with which DNS challenges are checked.
        cloudControllerManager
            allowUntaggedCloud = the controller's own # Lets the controller run although the cloud's objects lack the cluster's tag.
            cloudProvider = the cluster's cloud # States the controller's cloud, which has to be the cluster's.
            clusterName = the cluster's name, where the controller needs one # Sets the name with which the controller marks what it creates.
            concurrentNodeSyncs = the controller's own # Sets how many Nodes the controller works on at once.
            cpuRequest = the add-on's own # Sets the CPU time that is reserved for the controller.
            leaderElection # Tunes how the controller's replicas choose the one that works.
            logLevel = `2` # Sets how much the controller logs.
            nodeStatusUpdateFrequency = the controller's own # Sets how often the controller refreshes the addresses of Nodes.
        clusterAutoscaler = cluster-autoscaler's own
            awsUseStaticInstanceList # Uses the built-in list of machine types, instead of asking the cloud.
            balanceSimilarNodeGroups # Keeps groups with like machines at like sizes.
            cordonNodeBeforeTerminating # Cordons a node before it is drained and removed.
            cpuRequest = `100m` # Sets the CPU time that is reserved for the autoscaler.
            createPriorityExpanderConfig = `true` # Writes the ConfigMap that the expander priority reads.
            customPriorityExpanderConfig = the groups' autoscalePriority # Lists patterns of group names by their priority.
            emitPerNodegroupMetrics # Serves metrics for each group.
            expander = `random` # Says how the group that grows is chosen.
            ignoreDaemonSetsUtilization # Leaves the pods of DaemonSets out when a node's use is computed.
            maxNodeProvisionTime # Sets how long the autoscaler waits for a new machine to become a node.
            memoryRequest = `300Mi` # Sets the memory that is reserved for the autoscaler.
            newPodScaleUpDelay # Sets how old a pending pod has to be before a group grows for it.
            podAnnotations = none # Puts these annotations on the autoscaler's pod.
            scaleDownDelayAfterAdd # Sets how long nothing shrinks after a group has grown.
            scaleDownUnneededTime # Sets how long a node has to be unneeded before it is removed.
            scaleDownUnreadyTime # Sets how long an unready node has to be unneeded before it is removed.
            scaleDownUtilizationThreshold # Sets the share of a node's resources below which it counts as unneeded.
            skipNodesWithCustomControllerPods # Keeps nodes whose pods belong to controllers that Kubernetes does not have.
            skipNodesWithLocalStorage # Keeps nodes whose pods have data on the node.
            skipNodesWithSystemPods # Keeps nodes that run pods of kube-system, apart from those of DaemonSets.
        externalDns
            disable = `false` # With true, installs no external-dns.
            priorityClassName = `system-cluster-critical` # Sets the priority class of its pod.
            provider = `external-dns` # Names the program; external-dns also runs for dns-controller, and none installs nothing.
            watchIngress = `true` # Publishes the host names of Ingresses too.
            watchNamespace = every namespace # Limits it to the objects of one namespace.
        kubeDNS
            affinity = replicas keep apart # Replaces the affinity of the DNS server's pods.
            cacheMaxConcurrent = dnsmasq's own # Limits the queries that the provider KubeDNS forwards at once.
            cacheMaxSize = `1000` # Sets how many answers the provider KubeDNS caches.
            coreDNSImage = the one for the Kubernetes release # Replaces the image of CoreDNS.
            cpuRequest = `100m` # Sets the CPU time that is reserved for each replica.
            domain = clusterDNSDomain # Repeats the DNS domain of Services.
            externalCoreFile = the built-in Corefile # Replaces the whole Corefile.
            image = the built-in one # Replaces the image of the provider KubeDNS.
            memoryLimit = `170Mi` # Limits the memory of each replica.
            memoryRequest = `70Mi` # Sets the memory that is reserved for each replica.
            nodeLocalDNS # Configures a cache of DNS answers on every node.
            podAnnotations # Puts these annotations on the DNS server's pods.
            provider = `CoreDNS` # Chooses the program that serves the cluster's names.
            replicas = `2` # Sets how many pods serve the cluster's names.
            serverIP = the tenth address of serviceClusterIPRange # Sets the address of the DNS server's Service.
            stubDomains # Lists, by domain, the name servers that are asked for it.
            tolerations # Adds tolerations to the DNS server's pods.
            upstreamNameservers = those of the machine # Lists the servers that resolve names outside of the cluster.
        nodeLocalDNS
            cpuRequest = the add-on's own # Sets the CPU time that is reserved for each cache.
            forwardToKubeDNS = false, unless there are upstreamNameservers # Sends queries for outside names to the cluster's DNS server too.
            localIP = `169.254.20.10` # Sets the address at which the cache listens on every node.
            memoryRequest = the add-on's own # Sets the memory that is reserved for each cache.
            podAnnotations # Puts these annotations on the caches' pods.
        localPathProvisioner
            defaultClass = `true` # Makes its StorageClass the one for claims that name none.
            helperImage = `docker.io/library/busybox:1.37.0` # Names the image that creates and removes the folders.
        metalLB
            addresses = required # Lists unused addresses of the machines' network, as ranges or networks.
        nodeLoadBalancer
            enabled = `false` # Lets protokube give out the nodes' enrolled addresses, for ports that nothing else uses.
        metricsServer
            insecure = `false` # Accepts any certificate from kubelets.
        networkPolicies
            failOpen = `true` # Lets traffic pass while the add-on's pod on a node is down.
        nodeProblemDetector
            cpuLimit = cpuRequest, or else the add-on's own # Limits the CPU time of each of its pods.
            memoryLimit = memoryRequest, or else the add-on's own # Limits the memory of each of its pods.
        podIdentityWebhook
            replicas = `2` # Sets how many pods serve the webhook.
        snapshotController
            installDefaultClass = `false` # Creates a default VolumeSnapshotClass for the cloud's storage driver.
        """
}
