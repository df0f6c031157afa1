// SPDX-License-Identifier: Apache-2.0

/// The fields of a cluster that only some clouds have.
enum CloudDescriptions {
    static let rows = """
        cluster
            additionalNetworkCIDRs # Adds further address ranges to the machines' network.
            additionalPolicies # Adds policy statements in JSON to the machines' roles, by control-plane, node or bastion.
            cloudConfig # Holds the settings of single clouds and of their storage drivers.
            externalPolicies # Attaches existing policies to the machines' roles, by control-plane, node or bastion.
            iam # Says what machines and service accounts may do in the cloud.
            nodeTerminationHandler # Has protokube drain the machines that the cloud is about to take away.
            project = required # Names the cloud's project in which the cluster runs.
            serviceAccountIssuerDiscovery # Publishes the keys of service account tokens, so that the cloud can trust them.
            sshKeyName = the cluster's SSHCredential # Launches machines with a key pair that the cloud already has.
            target # Adjusts what update writes for other tools.
            warmPool # Keeps stopped machines ready for every group of workers.
        loadBalancer
            accessLog # Logs the load balancer's TLS connections to a bucket.
            additionalSecurityGroups # Adds existing security groups that admit further clients.
            class = `Network` # States that it is a network load balancer; Classic gets one too, with a warning.
            crossZoneLoadBalancing = `false` # Lets its address in one zone lead to control planes in the others too.
            securityGroupOverride = a security group of the cluster's own # Gives the load balancer an existing security group instead.
            sslCertificate = TLS is passed through # Names a certificate with which the load balancer ends TLS.
            sslPolicy = the cloud's own # Chooses the TLS policy that goes with sslCertificate.
            subnets = one in each zone of the control planes # Chooses the load balancer's subnets and its addresses there.
            type = `Public` # Says whether the API can be reached from the internet or only from the network.
        accessLog
            bucket = required # Names the existing bucket that gets the log.
            bucketPrefix = the bucket's root # Sets the log's folder in the bucket.
        loadBalancerSubnet
            allocationId = an address that the cloud chooses # Gives a public load balancer an existing elastic address in this subnet.
            name = required # Names one of the cluster's subnets.
            privateIPv4Address = an address that the cloud chooses # Sets an internal load balancer's address in this subnet.
        iam
            allowContainerRegistry = `false` # Lets machines pull from the cloud's own registry with their identity, if the cloud has one.
            legacy = `false` # States that machines get only the permissions that they need, which cannot be changed.
            permissionsBoundary # Names the policy that limits every role that the cluster creates.
            serviceAccountExternalPermissions # Gives your service accounts roles in the cloud.
            useServiceAccountExternalPermissions = `false` # Gives add-ons roles of their own, instead of adding their permissions to the machines'.
        serviceAccountExternalPermission
            aws = required # Holds the permissions of the service account's role.
            name = required # Names the service account.
            namespace = required # Names the service account's namespace, in which * stands for any text.
        awsPermission
            inlinePolicy # Gives the role these policy statements in JSON.
            policyARNs # Attaches these existing policies to the role.
        serviceAccountIssuerDiscovery
            additionalAudiences # Adds audiences that the cloud's OIDC provider accepts.
            discoveryStore # Names the public folder of a bucket that gets the keys, and becomes the tokens' issuer.
            enableAWSOIDCProvider = `false` # Registers the issuer with the cloud, so that service accounts can assume roles.
        nodeTerminationHandler
            enableRebalanceDraining = `false` # Drains a spot machine as soon as the cloud advises to replace it.
            enableRebalanceMonitoring = `false` # Cordons a spot machine as soon as the cloud advises to replace it.
            enableSQSTerminationDraining = `true` # States that notices come through a queue; false only gets a warning.
            enableScheduledEventDraining = `true` # Drains a machine for which the cloud has scheduled maintenance.
            enableSpotInterruptionDraining = `true` # Drains a spot machine whose interruption is announced.
            enabled = `true` in a new cluster, and otherwise what is published # Creates the queue for the cloud's notices, and has protokube act on them.
            excludeFromLoadBalancers = `false` # Takes a node out of the Services' load balancers before it is drained.
            managedASGTag # Gives the autoscaling groups a tag with this key.
            podTerminationGracePeriod = each pod's own # Sets the seconds that pods get to stop in such a drain.
        target
            terraform # Adjusts the output of --target terraform.
        terraform
            providerExtraConfig # Adds these arguments to the block of Terraform's provider.
        cloudConfig
            awsEBSCSIDriver # Configures the driver that gives pods EBS volumes.
            csiDriver # Configures the driver that gives pods the cloud's volumes.
            disableSecurityGroupIngress = `false` # Keeps the cloud's controller from opening the machines' firewall to the Services' load balancers.
            elbSecurityGroup = one for each load balancer # Names an existing security group for the Services' classic load balancers.
            gceServiceAccount = an account for each role # Gives all machines one existing service account, with which workers can read etcd's backups.
            gceUseStartupScript = `false` # Starts nodeup by a startup script, for images without cloud-init.
            gcpPDCSIDriver # Configures the driver that gives pods persistent disks.
            manageStorageClasses = `true` # With false, leaves the StorageClasses of the cloud's driver to you.
            nlbSecurityGroupMode # Has the cloud's controller give the Services' network load balancers security groups.
            nodeIPFamilies = the controller's own # Lists the families of the addresses that the cloud's controller reports for nodes.
            openstack # Holds the settings of the cloud's networks, load balancers and volumes.
            vSphereDatacenter = required # Names the datacenter of the machines, which cannot be changed later.
            vSphereDatastore = required # Names the datastore of the disks, which cannot be changed later.
            vSphereFolder = the datacenter's own # Names the folder of the machines.
            vSphereNetwork = the template's # Names the network or the port group of the machines.
            vSphereResourcePool = required # Names the resource pool, or the cluster of hosts, that runs the machines.
            vSphereServer # Gives the address of vCenter; GOVC_URL takes precedence.
        awsEBSCSIDriver
            enabled = true in a new cluster # Installs the driver.
            hostNetwork = `false` # Runs the driver's pods on the machines' network.
            managed = `true` # With false, leaves the driver's objects in the cluster to you.
            podAnnotations # Puts these annotations on the driver's pods.
            version = the catalogue's # Sets the tag of the driver's image.
            volumeAttachLimit = what the machine type allows # Limits the volumes that are attached to one node.
        csiDriver
            enabled = `false` # Installs the driver.
        gcpPDCSIDriver
            defaultStorageClassName = `balanced-csi` # Chooses the StorageClass of claims that name none.
            enabled = true in a new cluster # Installs the driver.
            version = the catalogue's # Sets the tag of the driver's image.
        openstack
            blockStorage # Configures the volumes of etcd and of pods.
            insecureSkipVerify = `false` # Accepts any certificate from the cloud's API.
            loadbalancer # Configures the load balancers of the API and of Services.
            metadata # Says how machines get their user-data.
            monitor # Configures the health check of the API's load balancer.
            network # Configures the network that the cluster creates.
            router # Configures the router that the cluster creates.
        blockStorage
            bs-version = `v3` # States the version of Cinder's API, which is always 3.
            clusterName = the cluster's name # Sets the name with which the driver marks its volumes.
            createStorageClass = `true` # Creates a StorageClass for the driver.
            ignore-volume-az = `false` # Leaves the zone of volumes to Cinder, for clouds whose volumes have other zones than their machines.
            override-volume-az = the machine's zone # Creates all volumes in this zone.
        loadbalancer
            enableIngressHostname = `false` # Has the cloud's controller publish a host name for Services that use the PROXY protocol.
            flavorID = the cloud's own # Chooses the flavor of load balancers.
            floatingNetwork = the router's external network # Names the network of the load balancers' public addresses.
            floatingNetworkID = the router's external network # Gives the ID of that network, and overrides floatingNetwork.
            floatingSubnet = any subnet # Names the subnet of the load balancers' public addresses.
            ingressHostnameSuffix = the controller's own # Sets the domain of the names that enableIngressHostname publishes.
            manageSecurityGroups = what suits the provider # Has the cloud's controller open the firewall to the Services' load balancers.
            method = one that the provider has # Chooses how load balancers spread connections.
            provider = the cloud's own # Chooses Octavia's provider, such as amphora or ovn.
            subnetID = the controller's own # Gives the ID of the subnet in which the load balancers of Services have their addresses.
            useOctavia = `true` # States that load balancers are Octavia's, which is the only choice.
        metadata
            configDrive = `false` # Hands machines their user-data on a drive, instead of through the metadata service.
        monitor
            delay = `10s` # Sets the time between two checks of an API server.
            maxRetries = `3` # Sets how many checks have to agree before an API server counts as up.
            timeout = `5s` # Sets how long a check waits for an API server.
        network
            availabilityZoneHints = the cloud's own # Lists the zones in which the network should be served.
        router
            availabilityZoneHints = the cloud's own # Lists the zones in which the router should run.
            dnsServers = the cloud's own # Lists the name servers of the subnets, separated by commas.
            externalNetwork = the cloud's only external network # Names the network through which machines reach the outside.
            externalSubnet = any subnet # Names the subnet of the router's outer address.
        """
}
