// SPDX-License-Identifier: Apache-2.0

/// The parts of a cluster that only some clouds have; ``Schema/Field`` has the notation.
enum CloudFields {
    private static let protokubeDrains = "protokube drains the machines, not a pod"
    private static let controller = "the cloud's controller needs no such setting"

    static let rows = """
        loadBalancer
            accessLog object # Logs the load balancer's TLS connections to a bucket.
            additionalSecurityGroups texts shown # Adds existing security groups that admit further clients.
            class text shown = `Network` # States that it is a network load balancer; Classic gets one too, with a warning.
            crossZoneLoadBalancing bool = `false` # Lets its address in one zone lead to control planes in the others too.
            idleTimeoutSeconds int harmless: a Network load balancer has no such setting
            securityGroupOverride text shown = a security group of the cluster's own # Gives the load balancer an existing security group instead.
            sslCertificate text shown = TLS is passed through # Names a certificate with which the load balancer ends TLS.
            sslPolicy text shown = the cloud's own # Chooses the TLS policy that goes with sslCertificate.
            subnets list:loadBalancerSubnet = one in each zone of the control planes # Chooses the load balancer's subnets and its addresses there.
            type text shown = `Public` # Says whether the API can be reached from the internet or only from the network.
            useForInternalApi bool noop=false harmless: machines reach the API servers directly
        accessLog
            bucket text shown = required # Names the existing bucket that gets the log.
            bucketPrefix text shown = the bucket's root # Sets the log's folder in the bucket.
            interval int harmless: a Network load balancer has no such setting
        loadBalancerSubnet
            allocationId text shown = an address that the cloud chooses # Gives a public load balancer an existing elastic address in this subnet.
            name text shown = required # Names one of the cluster's subnets.
            privateIPv4Address text shown = an address that the cloud chooses # Sets an internal load balancer's address in this subnet.
        iam
            allowContainerRegistry bool = `false` # Lets machines pull from the cloud's own registry with their identity, if the cloud has one.
            legacy bool noop=false = `false` # States that machines get only the permissions that they need, which cannot be changed.
            permissionsBoundary text shown # Names the policy that limits every role that the cluster creates.
            serviceAccountExternalPermissions list:serviceAccountExternalPermission noop=[] # Gives your service accounts roles in the cloud.
            useServiceAccountExternalPermissions bool noop=false = `false` # Gives add-ons roles of their own, instead of adding their permissions to the machines'.
        serviceAccountExternalPermission
            aws object:awsPermission = required # Holds the permissions of the service account's role.
            name text shown = required # Names the service account.
            namespace text = required # Names the service account's namespace, in which * stands for any text.
        awsPermission
            inlinePolicy text # Gives the role these policy statements in JSON.
            policyARNs texts # Attaches these existing policies to the role.
        serviceAccountIssuerDiscovery
            additionalAudiences texts # Adds audiences that the cloud's OIDC provider accepts.
            discoveryService object
            discoveryStore text shown=url # Names the public folder of a bucket that gets the keys, and becomes the tokens' issuer.
            enableAWSOIDCProvider bool = `false` # Registers the issuer with the cloud, so that service accounts can assume roles.
        discoveryService
            url text
        target
            terraform object # Adjusts the output of --target terraform.
        terraform
            filesProviderExtraConfig map
            providerExtraConfig map # Adds these arguments to the block of Terraform's provider.
        cloudConfig
            awsEBSCSIDriver object # Configures the driver that gives pods EBS volumes.
            azure object
            csiDriver object # Configures the driver that gives pods the cloud's volumes.
            disableSecurityGroupIngress bool = `false` # Keeps the cloud's controller from opening the machines' firewall to the Services' load balancers.
            elbSecurityGroup text = one for each load balancer # Names an existing security group for the Services' classic load balancers.
            gceServiceAccount text = an account for each role # Gives all machines one existing service account, with which workers can read etcd's backups.
            gceUseStartupScript bool = `false` # Starts nodeup by a startup script, for images without cloud-init.
            gcpPDCSIDriver object # Configures the driver that gives pods persistent disks.
            manageStorageClasses bool noop=false = `true` # With false, leaves the StorageClasses of the cloud's driver to you.
            multizone bool harmless: \(controller)
            nlbSecurityGroupMode text # Has the cloud's controller give the Services' network load balancers security groups.
            nodeInstancePrefix text harmless: \(controller)
            nodeIPFamilies texts = the controller's own # Lists the families of the addresses that the cloud's controller reports for nodes.
            nodeTags text harmless: \(controller)
            openstack object # Holds the settings of the cloud's networks, load balancers and volumes.
            spotinstOrientation text harmless: no group is handed to Spot
            spotinstProduct text harmless: no group is handed to Spot
            awsBinariesLocation text harmless: nodeup gets the registry's credentials itself
            gceBinariesLocation text harmless: nodeup gets the registry's credentials itself
            useIPBasedNodeNames bool noop=false
            vSphereCoreDNSServer text unread
            vSphereDatacenter text shown = required # Names the datacenter of the machines, which cannot be changed later.
            vSphereDatastore text shown = required # Names the datastore of the disks, which cannot be changed later.
            vSphereFolder text shown = the datacenter's own # Names the folder of the machines.
            vSphereNetwork text shown = the template's # Names the network or the port group of the machines.
            vSpherePassword text
            vSphereResourcePool text shown = required # Names the resource pool, or the cluster of hosts, that runs the machines.
            vSphereServer text shown # Gives the address of vCenter; GOVC_URL takes precedence.
            vSphereUsername text
        awsEBSCSIDriver
            enabled bool = true in a new cluster # Installs the driver.
            hostNetwork bool = `false` # Runs the driver's pods on the machines' network.
            kubeAPIBurst int
            kubeAPIQPS quantity
            managed bool = `true` # With false, leaves the driver's objects in the cluster to you.
            podAnnotations map # Puts these annotations on the driver's pods.
            version text shown = the catalogue's # Sets the tag of the driver's image.
            volumeAttachLimit int = what the machine type allows # Limits the volumes that are attached to one node.
        azure
            adminUser text
            resourceGroupName text
            routeTableName text
            storageAccountID text
            subscriptionId text
            tenantId text
        csiDriver
            enabled bool = `false` # Installs the driver.
        gcpPDCSIDriver
            defaultStorageClassName text = `balanced-csi` # Chooses the StorageClass of claims that name none.
            enabled bool = true in a new cluster # Installs the driver.
            version text shown = the catalogue's # Sets the tag of the driver's image.
        openstack
            blockStorage object # Configures the volumes of etcd and of pods.
            insecureSkipVerify bool = `false` # Accepts any certificate from the cloud's API.
            loadbalancer object # Configures the load balancers of the API and of Services.
            metadata object # Says how machines get their user-data.
            monitor object # Configures the health check of the API's load balancer.
            network object # Configures the network that the cluster creates.
            router object # Configures the router that the cluster creates.
        blockStorage
            bs-version text = `v3` # States the version of Cinder's API, which is always 3.
            clusterName text shown = the cluster's name # Sets the name with which the driver marks its volumes.
            createStorageClass bool = `true` # Creates a StorageClass for the driver.
            csiPluginImage text
            csiTopologySupport bool
            ignore-volume-az bool = `false` # Leaves the zone of volumes to Cinder, for clouds whose volumes have other zones than their machines.
            ignore-volume-microversion bool
            metricsEnabled bool
            override-volume-az text = the machine's zone # Creates all volumes in this zone.
        loadbalancer
            enableIngressHostname bool = `false` # Has the cloud's controller publish a host name for Services that use the PROXY protocol.
            flavorID text = the cloud's own # Chooses the flavor of load balancers.
            floatingNetwork text shown = the router's external network # Names the network of the load balancers' public addresses.
            floatingNetworkID text = the router's external network # Gives the ID of that network, and overrides floatingNetwork.
            floatingSubnet text shown = any subnet # Names the subnet of the load balancers' public addresses.
            ingressHostnameSuffix text = the controller's own # Sets the domain of the names that enableIngressHostname publishes.
            manageSecurityGroups bool = what suits the provider # Has the cloud's controller open the firewall to the Services' load balancers.
            method text shown = one that the provider has # Chooses how load balancers spread connections.
            provider text shown = the cloud's own # Chooses Octavia's provider, such as amphora or ovn.
            subnetID text = the controller's own # Gives the ID of the subnet in which the load balancers of Services have their addresses.
            useOctavia bool = `true` # States that load balancers are Octavia's, which is the only choice.
        metadata
            configDrive bool = `false` # Hands machines their user-data on a drive, instead of through the metadata service.
        monitor
            delay text = `10s` # Sets the time between two checks of an API server.
            maxRetries int = `3` # Sets how many checks have to agree before an API server counts as up.
            timeout text = `5s` # Sets how long a check waits for an API server.
        network
            addressSortOrder text harmless: a node has the address of its machine
            availabilityZoneHints texts shown = the cloud's own # Lists the zones in which the network should be served.
            internalNetworkNames texts harmless: a node has the address of its machine
            ipv6SupportDisabled bool harmless: a node has the address of its machine
            publicNetworkNames texts harmless: a node has the address of its machine
        router
            availabilityZoneHints texts shown = the cloud's own # Lists the zones in which the router should run.
            dnsServers text shown = the cloud's own # Lists the name servers of the subnets, separated by commas.
            externalNetwork text shown = the cloud's only external network # Names the network through which machines reach the outside.
            externalSubnet text shown = any subnet # Names the subnet of the router's outer address.
        nodeTerminationHandler
            cpuRequest quantity harmless: \(protokubeDrains)
            deleteSQSMsgIfNodeNotFound bool harmless: such messages are always deleted
            enabled bool = `true` in a new cluster, and otherwise what is published # Creates the queue for the cloud's notices, and has protokube act on them.
            enableOutOfServiceTaint bool harmless: the Node of a machine that is gone is deleted
            enableRebalanceDraining bool = `false` # Drains a spot machine as soon as the cloud advises to replace it.
            enableRebalanceMonitoring bool = `false` # Cordons a spot machine as soon as the cloud advises to replace it.
            enableScheduledEventDraining bool = `true` # Drains a machine for which the cloud has scheduled maintenance.
            enableSpotInterruptionDraining bool = `true` # Drains a spot machine whose interruption is announced.
            enableSQSTerminationDraining bool = `true` # States that notices come through a queue; false only gets a warning.
            excludeFromLoadBalancers bool = `false` # Takes a node out of the Services' load balancers before it is drained.
            managedASGTag text # Gives the autoscaling groups a tag with this key.
            memoryLimit quantity harmless: \(protokubeDrains)
            memoryRequest quantity harmless: \(protokubeDrains)
            podTerminationGracePeriod int = each pod's own # Sets the seconds that pods get to stop in such a drain.
            prometheusEnable bool harmless: \(protokubeDrains)
            taintNode bool harmless: nodes are cordoned, which taints them
            version text shown harmless: \(protokubeDrains)
            webhookTemplate text harmless: no webhook is called
            webhookURL text harmless: no webhook is called
        """
}
