// SPDX-License-Identifier: Apache-2.0

/// The fields of the pod networks.
enum NetworkDescriptions {
    static let rows = """
        networking
            amazonvpc # Gives pods addresses of the machines' network, with Amazon's plugin.
            calico # Connects pods with Calico, which also enforces NetworkPolicies.
            cilium # Connects pods with Cilium, which also enforces NetworkPolicies and can replace kube-proxy.
            cni # Installs no pod network, so that you can install your own; write it as {}.
            flannel # Connects pods with flannel, through VXLAN.
            kindnet # Connects pods with kindnet, which needs all machines on one link.
            kubenet = on, unless another is chosen # Connects pods with a bridge on each machine and routes between them; write it as {}.
            kuberouter # Connects pods with kube-router; write it as {}.
        amazonvpc
            env # Sets environment variables of the plugin's agent.
            imageName = the catalogue's # Replaces the image of the plugin's agent.
            initImageName = the catalogue's # Replaces the image that prepares each node.
            networkPolicyAgentImage = the catalogue's # Replaces the image of the agent for NetworkPolicies.
        calico = Calico's own
            allowIPForwarding = `false` # Lets pods forward packets.
            awsSrcDstCheck = Disable if packets travel without a tunnel, or else Calico's own # Says what Calico does to the cloud's check of the machines' source addresses.
            bpfEnabled # Uses eBPF instead of iptables, with which Calico can replace kube-proxy.
            bpfExternalServiceMode # Chooses Tunnel or DSR for outside traffic to Services under eBPF.
            bpfKubeProxyIptablesCleanupEnabled # Removes kube-proxy's rules under eBPF, which is never done while kube-proxy runs.
            bpfLogLevel # Sets how much the eBPF programs log.
            chainInsertMode # Says whether Calico's rules come before or after the others in iptables.
            cpuRequest # Sets the CPU time that is reserved for Calico on each node.
            crossSubnet = `false` # Uses the tunnel only between different subnets.
            encapsulationMode = `ipip` # Chooses the kind of tunnel, which cannot be changed later.
            ipipMode = Always, or CrossSubnet with crossSubnet # Says when packets go through the IP-in-IP tunnel.
            iptablesBackend # Chooses the variant of iptables: Legacy, NFT or Auto.
            ipv4AutoDetectionMethod = `kubernetes-internal-ip` # Says how Calico finds each node's address.
            logSeverityScreen # Sets the least severity that Calico logs.
            majorVersion = `v3` # States Calico's major release, which is always 3.
            mtu # Sets the MTU of the pods' interfaces.
            nftablesMode # Says whether Calico writes its rules with nftables.
            prometheusGoMetricsEnabled # Adds the metrics of Go's runtime to Calico's.
            prometheusMetricsEnabled # Serves Calico's metrics on each node.
            prometheusMetricsPort # Sets the port of Calico's metrics.
            prometheusProcessMetricsEnabled # Adds the metrics of the process to Calico's.
            registry = that of the release # Pulls Calico's images from this registry.
            typhaPrometheusMetricsEnabled # Serves Typha's metrics.
            typhaPrometheusMetricsPort # Sets the port of Typha's metrics.
            typhaReplicas = no Typha # Runs so many pods of Typha, which spares the API in a large cluster.
            version = the catalogue's release for this Kubernetes # Sets the release of Calico.
            vxlanMode = Always, or CrossSubnet with crossSubnet # Says when packets go through the VXLAN tunnel.
            wireguardEnabled # Encrypts the pods' traffic between nodes with WireGuard.
        cilium = that of Cilium's chart
            IPTablesRulesNoinstall = `false` # Keeps Cilium from writing rules of iptables.
            agentPodAnnotations = none # Puts these annotations on the agents' pods.
            agentPrometheusPort # Sets the port of the agents' metrics.
            autoDirectNodeRoutes = true if the tunnel is disabled, or else false # Adds a route to the pods of every other node on the same link.
            bpfCTGlobalAnyMax # Sets how many connections other than TCP each node tracks.
            bpfCTGlobalTCPMax # Sets how many TCP connections each node tracks.
            bpfLBAlgorithm # Chooses random or maglev to pick the backend of a Service.
            bpfLBMapMax # Sets how many entries the table of Services holds.
            bpfLBSock # Picks the backend of a Service when a socket connects, instead of for each packet.
            bpfLBSockHostNSOnly # Limits that to the machine's own network, as service meshes need it.
            bpfPolicyMapMax # Sets how many entries the policy table of each pod holds.
            clusterID # Sets the cluster's number in a mesh of clusters.
            clusterName # Sets the cluster's name in a mesh of clusters.
            cniExclusive # Has Cilium put aside the configuration of every other CNI plugin.
            cpuRequest = `25m` # Sets the CPU time that is reserved for each agent.
            debug # Makes Cilium log in detail.
            disableMasquerade = `false` # Keeps the pods' own addresses on traffic that leaves the cluster.
            enableBPFMasquerade # Masquerades with eBPF instead of iptables.
            enableEncryption # Encrypts the pods' traffic between nodes, which needs encryptionType.
            enableEndpointHealthChecking # Has the agents check the paths between the nodes' pods.
            enableHostFirewall # Applies Cilium's policies to the machines too.
            enableL7Proxy # Runs the proxy that enforces policies for HTTP and DNS.
            enableLocalRedirectPolicy # Allows policies that send traffic to a pod on the same node.
            enableNodePort = false, unless kube-proxy is off # Has Cilium serve Services in the place of kube-proxy.
            enablePolicy # Says when policies are enforced: default, always or never.
            enablePrometheusMetrics # Serves the agents' metrics.
            enableRemoteNodeIdentity = `true` # States that other nodes have an identity of their own, which cannot be turned off.
            enableServiceTopology # Prefers the backends in a node's own zone for Services that ask for it.
            encryptionType = required with enableEncryption # Chooses WireGuard, which is the only kind of encryption here.
            etcdManaged = `false` # States that Cilium has no etcd of its own, which cannot be changed.
            extraConfig = none # Adds these entries to Cilium's ConfigMap.
            gatewayAPI = none # Configures Cilium's controller for the Gateway API.
            hubble = none # Configures Hubble, which observes the pods' traffic.
            identityAllocationMode = `crd` # States that identities are kept in the API, which is the only choice.
            ingress = none # Configures Cilium's controller for Ingresses.
            ipam = `kubernetes` # Says whether pods get addresses of podCIDR, or with eni of the machines' network; it cannot be changed later.
            memoryRequest = `128Mi` # Sets the memory that is reserved for each agent.
            monitorAggregation # Sets how far events of the same connection are merged.
            nodeEncryption # Encrypts the machines' own traffic too.
            operatorPodAnnotations = none # Puts these annotations on the operator's pods.
            preallocateBPFMaps # Allocates the tables of eBPF in advance, which costs memory and saves time.
            tunnel = `vxlan` # Chooses the tunnel between nodes, which cannot be changed later.
            version = the catalogue's release for this Kubernetes # Sets the release of Cilium.
        gatewayAPI = that of Cilium's chart
            enableSecretsSync # Copies the TLS Secrets of Gateways into Cilium's own namespace.
            enabled # Runs the controller, and creates its GatewayClass.
        hubble
            enabled = `false` # Runs Hubble in each agent.
            metrics # Lists the metrics that Hubble serves, such as dns and drop.
        ingress = that of Cilium's chart
            defaultLoadBalancerMode # Says whether Ingresses have a shared load balancer or a dedicated one each.
            enableSecretsSync # Copies the TLS Secrets of Ingresses into Cilium's own namespace.
            enabled # Runs the controller.
            enforceHttps # Redirects HTTP to HTTPS for hosts that have TLS.
            loadBalancerAnnotationPrefixes # Gives the prefix of the annotations that are copied from an Ingress to its Service.
            sharedLoadBalancerServiceName # Names the Service of the shared load balancer.
        flannel
            backend = `vxlan` # States the kind of tunnel, which is always VXLAN.
            iptablesResyncSeconds = flannel's own # Sets the seconds after which flannel writes its rules again.
        kindnet
            dnsCaching = `false` # Caches DNS answers on each node.
            fastPathThreshold = `0` # Sets after how many packets a connection takes the kernel's fast path; 0 turns that off.
            logLevel = `2` # Sets how much kindnet logs.
            nat64 = `false` # Translates from IPv6 to IPv4.
            networkPolicies = `true` # Enforces NetworkPolicies.
            version = the catalogue's # Sets the tag of kindnet's image.
        """
}
