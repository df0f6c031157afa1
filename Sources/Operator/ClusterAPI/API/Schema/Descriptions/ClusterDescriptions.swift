// SPDX-License-Identifier: Apache-2.0
import Core

/// The fields that every object has, and those of a cluster that no cloud or add-on defines.
enum ClusterDescriptions {
    static let rows = """
        Cluster InstanceGroup SSHCredential
            apiVersion = required # Names the API of the file, which is \(APIObject.versions[0]).
            kind = required # Says whether the object is a Cluster, an InstanceGroup or an SSHCredential.
            metadata = required # Holds the name of the object, and the label that ties it to its cluster.
            spec = required # Declares what the object should be.
        objectMeta
            annotations # Holds notes, and the few settings that the guides name.
            creationTimestamp # Records when kops created the object, and is kept as it is.
            generation # Records how often kops changed the object, and is kept as it is.
            labels # Labels the object; a group or a key names its cluster in \(ObjectMeta.clusterLabel).
            name = required # Names the object; the name of a cluster is a DNS name with a dot.
            resourceVersion # Makes replace refuse the file if the object has changed since it was exported.
        cluster
            additionalSans # Adds names and addresses to the certificate of the API servers.
            addonOverrides # Changes single add-ons, whether they are built in, from the catalogue or your own.
            addons # Lists your own manifests, channels and Helm charts, which the control plane applies and prunes.
            allowSchedulingOnControlPlanes = `false` # Lets control planes run ordinary pods and serve load balancers, with CPU and memory reserved for etcd.
            api = direct access, or a load balancer where the cloud adds one for private subnets # Chooses how operators reach the API servers.
            assets = the official sites # Says where machines get their programs and images.
            authorization = RBAC # Chooses how requests to the API are authorised.
            bootstrapper = `nodeup` # Chooses whether nodeup or kubeadm sets up kubelet and the control plane.
            channel = `stable` # Names the channel, or the channel file, whose releases upgrade recommends; none turns that off.
            cloudLabels # Puts these tags or labels on the cluster's objects in the cloud.
            cloudProvider = required # Names the cloud in which the machines run.
            clusterDNSDomain = `cluster.local` # Sets the DNS domain of Services.
            configBase = the cluster's folder in the state store # Records where the cluster is stored; another place gets a warning and is not used.
            containerRuntime = containerd, or docker before Kubernetes 1.\(KubernetesVersion.firstMinorWithoutDocker) # Chooses the program that runs containers.
            containerd # Configures containerd on every machine.
            deletionProtection = `false` # Makes delete cluster refuse to delete the cluster.
            DisableSubnetTags = `false` # Keeps a cluster that was created as kops from tagging the existing subnets that it uses.
            dnsZone # Names the existing DNS zone in which the cluster's names are published.
            drain # Sets how long drains wait for load balancers, also for those that no Service names.
            egressProxy # Sends the machines' requests to the outside through an HTTP proxy.
            encryptionConfig = `true` in a new cluster, and otherwise what is published # Encrypts Secrets before the API servers write them to etcd.
            etcdClusters = the cluster main, with a member in each control-plane group # Declares the etcd cluster main, and optionally a second one for events.
            fileAssets # Writes these files on the machines.
            hooks # Runs these units of systemd, or containers, on the machines.
            keyStore = the cluster's folder in the state store # Records where keys are stored; another place gets a warning and is not used.
            kubeAPIServer # Configures the API servers.
            kubeControllerManager # Configures the controller manager.
            kubeDNS # Configures the cluster's DNS server.
            kubeProxy # Configures kube-proxy, which makes Services reachable on every node.
            kubeScheduler # Configures the scheduler.
            kubelet # Configures kubelet on every machine.
            kubernetesApiAccess = nobody # Lists the networks that the firewall admits to the API.
            kubernetesVersion = required # Sets the release of Kubernetes.
            masterInternalName = api.internal. and the cluster's name # Sets the name under which machines reach the API.
            masterKubelet # Configures kubelet on control planes, and overrides spec.kubelet there.
            masterPublicName = api. and the cluster's name # Sets the name under which operators reach the API.
            networkCIDR = a range that depends on the cloud; required on bare metal and vSphere # Sets the address range of the machines' network.
            networkID = a network of the cluster's own # Puts the machines into an existing network, which is never deleted.
            networking = kubenet # Chooses the one network that connects the pods.
            nodePortAccess = nobody # Lists the networks that the firewall admits to the workers' node ports.
            nonMasqueradeCIDR = `100.64.0.0/10` # Sets the range from which those of pods and Services are taken.
            ntp # Says who keeps the machines' clocks right.
            packages # Installs these packages of the distribution on every machine.
            podCIDR = the upper half of nonMasqueradeCIDR # Sets the range from which pods get their addresses.
            reboots = no machine is rebooted unasked # Lets the control plane drain and reboot the machines that need it, within a window.
            rollingUpdate # Sets the pace of rolling updates for every group that has none of its own.
            secretStore = the cluster's folder in the state store # Records where secrets are stored; another place gets a warning and is not used.
            serviceClusterIPRange = the lowest eighth of nonMasqueradeCIDR # Sets the range from which Services get their addresses.
            sshAccess = nobody # Lists the networks that the firewall admits to SSH.
            subnets = required # Lists the subnets, and with them the zones, in which machines run.
            sysctlParameters # Sets kernel parameters on every machine, each written as key=value.
            tasks # Runs these tasks of nodeup on the machines, such as files, packages and services.
            topology # Says which machines and names can be reached from outside.
            updatePolicy = automatic in a new cluster, unless it is local or sealed # Says whether machines install security updates daily, or leave that to you.
        addon
            chart # Names a Helm chart: a name in the repository, an oci:// reference, or the path of a folder or a .tgz file.
            manifest # Gives the URL of a manifest or of a channel; an entry has either this or a chart.
            name = the chart's name # Names the chart's release, which is also the name of the add-on.
            namespace = `default` # Sets the namespace of the chart's release, which is created if it is missing.
            repository # Gives the URL of the Helm repository that has the chart.
            skipHooks = `false` # Leaves out the chart's hooks, instead of refusing a chart that has some.
            values = the chart's own # Gives the values with which the chart is rendered.
            version = required, except for a path or a reference with a tag # Sets the exact version of the chart.
        addonOverride
            enabled = what the add-on's own field says # Installs or removes an add-on of the catalogue.
            managed = `true` # With false, leaves the add-on's objects in the cluster to you.
            name = required # Names the add-on that this entry changes.
            patches # Patches the add-on's objects; each entry has a target and a patch.
            values # Adds values for an add-on of the catalogue that is a chart.
            version = the catalogue's release for this Kubernetes # Chooses the release of an add-on of the catalogue.
        api
            dns = on, unless there is a loadBalancer # Sends operators straight to the control planes, by name if there is a dnsZone; write it as {}.
            loadBalancer # Puts a load balancer in front of the API servers, for operators.
        assets
            containerProxy # Pulls every image through this registry, which passes requests on to the image's own.
            containerRegistry # Pulls every image from this registry, to which you have copied them.
            fileRepository = the official sites # Downloads programs and archives from this URL.
            mirrors # Lists further file repositories, which are used when the first one fails or is slow.
            sealed = `false` # Makes machines refuse any download from an address that is not in the lock file.
        authorization
            alwaysAllow # Allows everything to whoever is authenticated; write it as {}.
            rbac = on, unless alwaysAllow is set # Authorises requests by roles and their bindings; write it as {}.
        egressProxy
            excludes = only the cluster's own names and networks # Lists further domains and networks that are reached directly, separated by commas.
            httpProxy = required # Says where the proxy for both HTTP and HTTPS listens.
        httpProxy
            host = required # Gives the DNS name or the IPv4 address of the proxy.
            port = `80` # Gives the TCP port of the proxy.
        etcdCluster
            backups # Says where backups go and whether they are encrypted.
            cpuRequest # Sets the share of CPU time that each member gets when others compete for it.
            enableEtcdTLS = `true` # States that etcd uses TLS, which cannot be turned off.
            enableTLSAuth = `true` # States that etcd's clients need certificates, which cannot be turned off.
            etcdMembers = required # Lists the members, each on a control plane of its own.
            manager # Sets the schedule of backups, and tunes etcd.
            memoryRequest # Sets the memory that the kernel takes from each member last.
            name = required # Names the etcd cluster, which is main or events.
            provider = `Manager` # States that etcd is managed for you, which protokube always does.
            version = the release that suits kubernetesVersion # Sets the release of etcd.
        backups
            backupStore = the state store alone # Names a second store, which gets a copy of the backups.
            encrypted = `true` # Encrypts backups, so that access to the store is not enough to read them.
        etcdMember
            encryptedVolume = `true` # Encrypts the member's volume.
            instanceGroup = required # Names the control-plane group whose machine runs the member.
            kmsKeyId = the account's default key # Names the key that encrypts the member's volume.
            name = required # Names the member within its etcd cluster.
            volumeIops = the least that the type has # Sets the operations per second of the member's volume.
            volumeSize = 20 in a cloud, and \(Cluster.standardVolumeSize) for local machines # Sets the size of the member's volume in GiB.
            volumeThroughput = 125 for gp3 # Sets the throughput of the member's volume in MiB/s.
            volumeType = gp3 or pd-ssd where the cloud has it, or else the cloud's own # Chooses the type of the member's volume.
        manager
            backupInterval = `15m` # Sets the time between two backups.
            backupRetentionDays = backups of 168 hours, 90 days and 12 months # Keeps a backup of each of so many days, and deletes older ones.
            env # Sets etcd's variables for tuning, such as ETCD_QUOTA_BACKEND_BYTES.
            image # Is accepted from kops' files and changes nothing, because protokube manages etcd.
            listenMetricsURLs # Lists the URLs at which each member serves its metrics and its health.
            logLevel # Is accepted from kops' files and changes nothing, because protokube manages etcd.
        env
            name = required # Names the environment variable.
            value # Gives the value of the environment variable.
        fileAsset
            content = required # Holds the text of the file, or its bytes in Base64.
            isBase64 = `false` # Says that the content is in Base64.
            mode = `0440` # Sets the file's permissions in octal digits.
            name = required # Names the entry, and the file unless it has a path.
            path = the name, below /srv/kubernetes/assets # Sets where the file is written.
            roles = every role # Limits the file to the machines of these roles.
        hook
            before # Lists the units that have to wait for the hook, such as kubelet.service.
            disabled = `false` # Stops and disables the unit of this name instead.
            execContainer # Runs a privileged container that has the machine's files at /rootfs.
            manifest # Holds the lines of the unit's section [Service].
            name = a name that follows from its place in the list # Names the hook's unit.
            requires # Lists the units that the hook needs.
            roles = every role # Limits the hook to the machines of these roles.
            useRawManifest = `false` # Takes the manifest as the whole unit file.
        execContainer
            command = the image's own # Gives the command that the container runs.
            environment # Sets environment variables in the container.
            image = required # Names the image of the container.
        ntp
            managed = true in a new cluster, unless it is local # Has nodeup set up chrony or systemd-timesyncd.
        drain
            connectionDelay = 1m, or 3m45s with a Network Load Balancer # Sets how long a machine stays after its node has left the load balancers.
            deregistrationDelay = 15s, or 3m with a Network Load Balancer # Sets how long pods stay after their node has left the load balancers.
            registrationDelay = 30s, or 3m with a Network Load Balancer # Sets how long load balancers get to admit a node, before the next one leaves.
        reboots
            days = every day # Lists the weekdays on which the window opens.
            hours = required # Sets the window for reboots, such as 22:00-04:00.
            onlyControlPlane = `false` # Also reboots a cluster's only control plane, which takes the API down meanwhile.
            timeZone = `UTC` # Sets the time zone of the window.
        rollingUpdate
            drainAndTerminate = `true` # With false, rolling updates leave out a group whose machines would have to be drained or replaced.
            maxSurge = 1 in a cloud, and 0 for local machines and bare metal # Sets how many extra workers may run while old ones are drained.
            maxUnavailable = one machine without a surge, and a tenth of the group if nothing is drained # Sets how many machines of a group may be out of service at once.
        clusterSubnet
            additionalRoutes # Adds routes to a private subnet, which the private subnets of its zone share.
            cidr = a part of networkCIDR # Sets the subnet's address range.
            egress = a NAT gateway of the cluster's own # Names an existing gateway or address as a private subnet's way out; External leaves its routes to you.
            id = a subnet of the cluster's own # Uses an existing subnet, which is never changed.
            ipv6CIDR # Gives the subnet's machines IPv6 addresses too; pods keep only IPv4.
            name = required # Names the subnet for the instance groups.
            region = required where subnets span a region # Names the region that the subnet spans.
            type = `Public` # Says whether the subnet is Public, Private, or a Utility subnet for gateways and load balancers.
            zone = required unless subnets span a region # Names the zone of the subnet.
        additionalRoute
            cidr = required # Gives the network to which the route leads.
            target = required # Gives the ID of the gateway, peering connection or instance on the way there.
        topology
            bastion # Configures the way to the machines of groups with the role Bastion, which pass on SSH.
            dns # Says how the cluster's names are published for operators.
            masters = what the subnets say # States whether control planes are public or private; their subnets decide, so a wrong value gets a warning.
            nodes = what the subnets say # States whether workers are public or private; their subnets decide, so a wrong value gets a warning.
        bastion
            bastionPublicName # Sets the name of the bastions' load balancer in dnsZone.
            loadBalancer = a public one # Configures the load balancer in front of the bastions.
        bastionLoadBalancer
            additionalSecurityGroups # Adds existing security groups that admit further clients to the bastions.
            type = `Public` # Says whether the bastions can be reached from the internet or only from the network.
        dns
            type = `Public` # Says whether dnsZone is a Public or a Private zone; None publishes no names.
        """
}
