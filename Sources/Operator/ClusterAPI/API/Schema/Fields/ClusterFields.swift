// SPDX-License-Identifier: Apache-2.0
import Core

/// The fields of a cluster, and of its parts that have no table of their own; ``Schema/Field`` has the notation.
enum ClusterFields {
    static let rows = """
        cluster
            additionalNetworkCIDRs texts for=cloud shown # Adds further address ranges to the machines' network.
            additionalPolicies map for=cloud # Adds policy statements in JSON to the machines' roles, by control-plane, node or bastion.
            additionalSans texts shown # Adds names and addresses to the certificate of the API servers.
            additionalTrustBundle text # Holds the certificates, in PEM, of the authorities that machines trust besides the system's.
            addonOverrides list:addonOverride # Changes single add-ons, whether they are built in, from the catalogue or your own.
            addons list:addon # Lists your own manifests, channels and Helm charts, which the control plane applies and prunes.
            allowSchedulingOnControlPlanes bool = `false` # Lets control planes run ordinary pods and serve load balancers, with CPU and memory reserved for etcd.
            api object = direct access, or a load balancer where the cloud adds one for private subnets # Chooses how operators reach the API servers.
            assets object = the official sites # Says where machines get their programs and images.
            authentication object for=addon noop={} # Adds a way for operators to log in to the API.
            authorization object = RBAC # Chooses how requests to the API are authorised.
            awsLoadBalancerController object for=addon # Configures the controller that creates load balancers for Ingresses and Services.
            bootstrapper text shown = `nodeup` # Chooses whether nodeup or kubeadm sets up kubelet and the control plane.
            certManager object for=addon # Configures cert-manager, which issues certificates in the cluster.
            channel text shown=url = `stable` # Names the channel, or the channel file, whose releases upgrade recommends; none turns that off.
            cloudConfig object for=cloud noop={} # Holds the settings of single clouds and of their storage drivers.
            cloudControllerManager object for=addon noop={} # Configures the cloud's controller, which creates the load balancers of Services.
            cloudLabels map shown # Puts these tags or labels on the cluster's objects in the cloud.
            cloudProvider text shown = required # Names the cloud in which the machines run.
            clusterAutoscaler object for=addon # Configures cluster-autoscaler, which resizes groups of workers to fit the pods.
            clusterDNSDomain text shown = `cluster.local` # Sets the DNS domain of Services.
            configBase text shown=url = the cluster's folder in the state store # Records where the cluster is stored; another place gets a warning and is not used.
            configStore text shown=url harmless: everything is in the state store
            containerd object # Configures containerd on every machine.
            containerRuntime text shown = containerd, or docker before Kubernetes 1.\(KubernetesVersion.firstMinorWithoutDocker) # Chooses the program that runs containers.
            deletionProtection bool = `false` # Makes delete cluster refuse to delete the cluster.
            DisableSubnetTags bool for=cloud noop=false = `false` # Keeps a cluster that was created as kops from tagging the subnets that it uses.
            dnsControllerGossipConfig object harmless: gossip needs no settings here
            dnsZone text shown # Names the existing DNS zone in which the cluster's names are published.
            docker object noop={}
            drain object # Sets how long drains wait for load balancers, also for those that no Service names.
            egressProxy object # Sends the machines' requests to the outside through an HTTP proxy.
            encryptionConfig bool = `true` in a new cluster, and otherwise what is published # Encrypts Secrets before the API servers write them to etcd.
            etcdClusters list:etcdCluster = the cluster main, with a member in each control-plane group # Declares the etcd cluster main, and optionally a second one for events.
            externalDns object for=addon noop={} # Installs external-dns, which publishes the names of Services and Ingresses.
            externalPolicies lists for=cloud shown # Attaches existing policies to the machines' roles, by control-plane, node or bastion.
            fileAssets list:fileAsset # Writes these files on the machines.
            gossipConfig object harmless: gossip needs no settings here
            hooks list:hook noop=[] # Runs these units of systemd, or containers, on the machines.
            iam object for=cloud noop={} # Says what machines and service accounts may do in the cloud.
            isolateMasters bool noop=false
            karpenter object
            keyStore text shown=url = the cluster's folder in the state store # Records where keys are stored; another place gets a warning and is not used.
            kubeAPIServer object # Configures the API servers.
            kubeControllerManager object # Configures the controller manager.
            kubeDNS object # Configures the cluster's DNS server.
            kubelet object # Configures kubelet on every machine.
            kubeProxy object # Configures kube-proxy, which makes Services reachable on every node.
            kubernetesApiAccess texts shown = nobody # Lists the networks that the firewall admits to the API.
            kubernetesVersion text shown = required # Sets the release of Kubernetes.
            kubeScheduler object # Configures the scheduler.
            localPathProvisioner object for=addon # Configures the provisioner that serves claims from folders on the nodes.
            masterInternalName text shown = api.internal. and the cluster's name # Sets the name under which machines reach the API.
            masterKubelet object:kubelet # Configures kubelet on control planes, and overrides spec.kubelet there.
            masterPublicName text shown = api. and the cluster's name # Sets the name under which operators reach the API.
            metalLB object for=addon # Installs MetalLB, which gives Services of the type LoadBalancer addresses in the machines' network.
            metricsServer object for=addon # Configures metrics-server, which serves kubectl top and the pods' autoscalers.
            networkCIDR text shown = a range that depends on the cloud; required on bare metal and vSphere # Sets the address range of the machines' network.
            networkID text shown = a network of the cluster's own # Puts the machines into an existing network, which is never deleted.
            networking object = kubenet # Chooses the one network that connects the pods.
            networkPolicies object for=addon # Configures the enforcement of NetworkPolicies on kubenet, or on a pod network that has none.
            nodeAuthorization object harmless: every machine is admitted with a key of its own
            nodeExporter object for=addon # Configures node-exporter, which serves the machines' metrics to Prometheus.
            nodeLoadBalancer object # Gives Services of the type LoadBalancer the addresses of the nodes themselves, on bare metal.
            nodePortAccess texts shown = nobody # Lists the networks that the firewall admits to the workers' node ports.
            nodeProblemDetector object for=addon # Configures node-problem-detector, which reports faults of machines on their Nodes.
            nodeTerminationHandler object for=cloud # Has protokube drain the machines that the cloud is about to take away.
            nonMasqueradeCIDR text shown = `100.64.0.0/10`, but a private range in a new cluster on bare metal # Sets the range from which those of pods and Services are taken.
            ntp object noop={} # Says who keeps the machines' clocks right.
            packages texts shown # Installs these packages of the distribution on every machine.
            podCIDR text shown = the upper half of nonMasqueradeCIDR # Sets the range from which pods get their addresses.
            podIdentityWebhook object for=addon # Configures the webhook that hands pods the credentials of their service account's role.
            project text for=cloud = required # Names the cloud's project in which the cluster runs.
            reboots object = no machine is rebooted unasked # Lets the control plane drain and reboot the machines that need it, within a window.
            rollingUpdate object # Sets the pace of rolling updates for every group that has none of its own.
            secretStore text shown=url = the cluster's folder in the state store # Records where secrets are stored; another place gets a warning and is not used.
            serviceAccountIssuerDiscovery object for=cloud # Publishes the keys of service account tokens, so that the cloud can trust them.
            serviceClusterIPRange text shown = the lowest eighth of nonMasqueradeCIDR # Sets the range from which Services get their addresses.
            snapshotController object for=addon # Configures the controller that takes snapshots of volumes.
            sshAccess texts shown = nobody # Lists the networks that the firewall admits to SSH.
            sshKeyName text for=cloud shown = the cluster's SSHCredential # Launches machines with a key pair that the cloud already has.
            subnets list:clusterSubnet = required # Lists the subnets, and with them the zones, in which machines run.
            sysctlParameters texts shown=sysctl # Sets kernel parameters on every machine, each written as key=value.
            target object for=cloud # Adjusts what update writes for other tools.
            tasks anys shown=tasks # Runs these tasks of nodeup on the machines, such as files, packages and services.
            topology object # Says which machines and names can be reached from outside.
            traefik object for=addon # Configures Traefik, which serves Ingresses.
            updatePolicy text shown = automatic in a new cluster, unless it is local or sealed # Says whether machines install security updates daily, or leave that to you.
            useHostCertificates bool noop=false harmless: nodeup and protokube use the machine's certificates anyway
            warmPool object for=cloud # Keeps stopped machines ready for every group of workers.
        addonOverride
            enabled bool = what the add-on's own field says # Installs or removes an add-on of the catalogue.
            managed bool = `true` # With false, leaves the add-on's objects in the cluster to you.
            name text shown = required # Names the add-on that this entry changes.
            patches anys shown=patches # Patches the add-on's objects; each entry has a target and a patch.
            values any # Adds values for an add-on of the catalogue that is a chart.
            version text shown = the catalogue's release for this Kubernetes # Chooses the release of an add-on of the catalogue.
        addon
            chart text # Names a Helm chart: a name in the repository, an oci:// reference, or the path of a folder or a .tgz file.
            manifest text # Gives the URL of a manifest or of a channel; an entry has either this or a chart.
            name text shown = the chart's name # Names the chart's release, which is also the name of the add-on.
            namespace text = `default` # Sets the namespace of the chart's release, which is created if it is missing.
            repository text # Gives the URL of the Helm repository that has the chart.
            skipHooks bool = `false` # Leaves out the chart's hooks, instead of refusing a chart that has some.
            values any = the chart's own # Gives the values with which the chart is rendered.
            version text shown = required, except for a path or a reference with a tag # Sets the exact version of the chart.
        api
            dns any = on, unless there is a loadBalancer # Sends operators straight to the control planes, by name if there is a dnsZone; write it as {}.
            loadBalancer object # Puts a load balancer in front of the API servers, for operators.
        assets
            bundleKeys texts shown # Lists the public keys of which one must have signed each new file of the file repository; bundle sets it.
            containerProxy text shown=url # Pulls the images that come from no archive through this registry, which passes requests on to the image's own.
            containerRegistry text shown=url # Pulls the images that come from no archive from this registry, to which you have copied them.
            fileRepository text shown=url = the official sites # Downloads programs and archives from this URL.
            mirrors texts shown=url # Lists further file repositories, which are used when the first one fails or is slow.
            registryFallback bool = `false` in a new cluster that is sealed, and otherwise what is published # Lets containerd ask a registry itself when its mirrors fail.
            sealed bool = `false` # Makes machines refuse any download from an address that is not in the lock file.
        authorization
            alwaysAllow any # Allows everything to whoever is authenticated; write it as {}.
            rbac any = on, unless alwaysAllow is set # Authorises requests by roles and their bindings; write it as {}.
        dnsControllerGossipConfig
            listen text
            protocol text
            secondary object
            secret text
            seed text
        secondary
            listen text
            protocol text
            secret text
            seed text
        egressProxy
            excludes text = only the cluster's own names and networks # Lists further domains and networks that are reached directly, separated by commas.
            httpProxy object = required # Says where the proxy for both HTTP and HTTPS listens.
        httpProxy
            host text = required # Gives the DNS name or the IPv4 address of the proxy.
            port int = `80` # Gives the TCP port of the proxy.
        fileAsset
            content text = required # Holds the text of the file, or its bytes in Base64.
            isBase64 bool = `false` # Says that the content is in Base64.
            mode text shown = `0440` # Sets the file's permissions in octal digits.
            name text shown = required # Names the entry, and the file unless it has a path.
            path text shown = the name, below /srv/kubernetes/assets # Sets where the file is written.
            roles texts shown = every role # Limits the file to the machines of these roles.
        gossipConfig
            listen text
            protocol text
            secondary object:gossipSecondary
            secret text
        gossipSecondary
            listen text
            protocol text
            secret text
        hook
            before texts shown # Lists the units that have to wait for the hook, such as kubelet.service.
            disabled bool = `false` # Stops and disables the unit of this name instead.
            execContainer object # Runs a privileged container that has the machine's files at /rootfs.
            manifest text # Holds the lines of the unit's section [Service].
            name text shown = a name that follows from its place in the list # Names the hook's unit.
            requires texts shown # Lists the units that the hook needs.
            roles texts shown = every role # Limits the hook to the machines of these roles.
            useRawManifest bool = `false` # Takes the manifest as the whole unit file.
        execContainer
            command texts = the image's own # Gives the command that the container runs.
            environment map # Sets environment variables in the container.
            image text shown = required # Names the image of the container.
        ntp
            managed bool = true in a new cluster, unless it is local # Has nodeup set up chrony or systemd-timesyncd.
        rollingUpdate
            drainAndTerminate bool = `true` # With false, rolling updates leave out a group whose machines would have to be drained or replaced.
            maxSurge textOrInt = 1 in a cloud, and 0 for local machines and bare metal # Sets how many extra workers may run while old ones are drained.
            maxUnavailable textOrInt = one machine without a surge, and a tenth of the group if nothing is drained # Sets how many machines of a group may be out of service at once.
        clusterSubnet
            additionalRoutes list:additionalRoute # Adds routes to a private subnet, which the private subnets of its zone share.
            cidr text shown = a part of networkCIDR # Sets the subnet's address range.
            egress text shown = a NAT gateway of the cluster's own # Names an existing gateway or address as a private subnet's way out; External leaves its routes to you.
            id text shown = a subnet of the cluster's own # Uses an existing subnet, which is never changed.
            ipv6CIDR text shown # Gives the subnet's machines IPv6 addresses too; pods keep only IPv4.
            name text shown = required # Names the subnet for the instance groups.
            publicIP text
            region text shown = required where subnets span a region # Names the region that the subnet spans.
            type text shown = `Public` # Says whether the subnet is Public, Private, or a Utility subnet for gateways and load balancers.
            zone text shown = required unless subnets span a region # Names the zone of the subnet.
        additionalRoute
            cidr text shown = required # Gives the network to which the route leads.
            target text shown = required # Gives the ID of the gateway, peering connection or instance on the way there.
        topology
            bastion object # Configures the way to the machines of groups with the role Bastion, which pass on SSH.
            dns object # Says how the cluster's names are published for operators.
            masters text shown = what the subnets say # States whether control planes are public or private; their subnets decide, so a wrong value gets a warning.
            nodes text shown = what the subnets say # States whether workers are public or private; their subnets decide, so a wrong value gets a warning.
        bastion
            bastionPublicName text shown # Sets the name of the bastions' load balancer in dnsZone.
            idleTimeoutSeconds int harmless: a Network load balancer has no such setting
            loadBalancer object:bastionLoadBalancer = a public one # Configures the load balancer in front of the bastions.
        bastionLoadBalancer
            additionalSecurityGroups texts shown # Adds existing security groups that admit further clients to the bastions.
            type text shown = `Public` # Says whether the bastions can be reached from the internet or only from the network.
        dns
            type text shown = `Public` # Says whether dnsZone is a Public or a Private zone; None publishes no names.
        env
            name text shown = required # Names the environment variable.
            value text # Gives the value of the environment variable.
        drain
            connectionDelay text = 1m, or 3m45s with a Network Load Balancer # Sets how long a machine stays after its node has left the load balancers.
            deregistrationDelay text = 15s, or 3m with a Network Load Balancer # Sets how long pods stay after their node has left the load balancers.
            registrationDelay text = 30s, or 3m with a Network Load Balancer # Sets how long load balancers get to admit a node, before the next one leaves.
        reboots
            days texts shown = every day # Lists the weekdays on which the window opens.
            hours text shown = required # Sets the window for reboots, such as 22:00-04:00.
            onlyControlPlane bool = `false` # Also reboots a cluster's only control plane, which takes the API down meanwhile.
            timeZone text shown = `UTC` # Sets the time zone of the window.
        nodeAuthorization
            nodeAuthorizer object
        nodeAuthorizer
            authorizer text
            features texts
            image text shown
            interval duration
            nodeURL text
            port int
            timeout duration
            tokenTTL duration
        """
}
