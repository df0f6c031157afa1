// SPDX-License-Identifier: Apache-2.0

/// The fields of the pod networks; ``Schema/Field`` has the notation.
enum NetworkFields {
    static let rows = """
        networking
            amazonvpc object for=addon # Gives pods addresses of the machines' network, with Amazon's plugin.
            calico object for=addon # Connects pods with Calico, which also enforces NetworkPolicies.
            canal object
            cilium object for=addon # Connects pods with Cilium, which also enforces NetworkPolicies and can replace kube-proxy.
            classic any
            cni object # Installs no pod network, so that you can install your own; write it as {}.
            external any
            flannel object for=addon # Connects pods with flannel, through VXLAN.
            gce any
            kindnet object for=addon # Connects pods with kindnet, which needs all machines on one link.
            kopeio any
            kubenet any = on, unless another is chosen # Connects pods with a bridge on each machine and routes between them; write it as {}.
            kuberouter any for=addon # Connects pods with kube-router; write it as {}.
            lyftvpc object
            romana object
            weave object
        amazonvpc
            env list # Sets environment variables of the plugin's agent.
            imageName text = the catalogue's # Replaces the image of the plugin's agent.
            initImageName text = the catalogue's # Replaces the image that prepares each node.
            enableNetworkPolicy bool noop=false = `false` # Lets the plugin's agent enforce NetworkPolicies, which needs Amazon's controller for them.
            networkPolicyAgentImage text = the catalogue's # Replaces the image of the agent for NetworkPolicies.
        calico = Calico's own
            allowIPForwarding bool = `false` # Lets pods forward packets.
            awsSrcDstCheck text = Disable if packets travel without a tunnel, or else Calico's own # Says what Calico does to the cloud's check of the machines' source addresses.
            bpfEnabled bool # Uses eBPF instead of iptables, with which Calico can replace kube-proxy.
            bpfExternalServiceMode text # Chooses Tunnel or DSR for outside traffic to Services under eBPF.
            bpfKubeProxyIptablesCleanupEnabled bool # Removes kube-proxy's rules under eBPF, which is never done while kube-proxy runs.
            bpfLogLevel text # Sets how much the eBPF programs log.
            chainInsertMode text # Says whether Calico's rules come before or after the others in iptables.
            cpuRequest quantity # Sets the CPU time that is reserved for Calico on each node.
            crossSubnet bool = `false` # Uses the tunnel only between different subnets.
            encapsulationMode text = `ipip` # Chooses the kind of tunnel, which cannot be changed later.
            ipipMode text = Always, or CrossSubnet with crossSubnet # Says when packets go through the IP-in-IP tunnel.
            iptablesBackend text # Chooses the variant of iptables: Legacy, NFT or Auto.
            ipv4AutoDetectionMethod text = `kubernetes-internal-ip` # Says how Calico finds each node's address.
            ipv6AutoDetectionMethod text
            logSeverityScreen text # Sets the least severity that Calico logs.
            majorVersion text always=v3 = `v3` # States Calico's major release, which is always 3.
            mtu int # Sets the MTU of the pods' interfaces.
            nftablesMode text # Says whether Calico writes its rules with nftables.
            prometheusGoMetricsEnabled bool # Adds the metrics of Go's runtime to Calico's.
            prometheusMetricsEnabled bool # Serves Calico's metrics on each node.
            prometheusMetricsPort int # Sets the port of Calico's metrics.
            prometheusProcessMetricsEnabled bool # Adds the metrics of the process to Calico's.
            registry text = that of the release # Pulls Calico's images from this registry.
            typhaPrometheusMetricsEnabled bool # Serves Typha's metrics.
            typhaPrometheusMetricsPort int # Sets the port of Typha's metrics.
            typhaReplicas int = no Typha # Runs so many pods of Typha, which spares the API in a large cluster.
            version text shown = the catalogue's release for this Kubernetes # Sets the release of Calico.
            vxlanMode text = Always, or CrossSubnet with crossSubnet # Says when packets go through the VXLAN tunnel.
            wireguardEnabled bool # Encrypts the pods' traffic between nodes with WireGuard.
        canal
            chainInsertMode text
            cpuRequest quantity
            defaultEndpointToHostAction text
            disableFlannelForwardRules bool
            disableTxChecksumOffloading bool
            iptablesBackend text
            logSeveritySys text
            mtu int
            prometheusGoMetricsEnabled bool
            prometheusMetricsEnabled bool
            prometheusMetricsPort int
            prometheusProcessMetricsEnabled bool
            typhaPrometheusMetricsEnabled bool
            typhaPrometheusMetricsPort int
            typhaReplicas int
        cilium = that of Cilium's chart
            accessLog text unread
            agentLabels texts unread
            agentPodAnnotations map = none # Puts these annotations on the agents' pods.
            agentPrometheusPort int # Sets the port of the agents' metrics.
            allowLocalhost text unread
            autoDirectNodeRoutes bool = true if the tunnel is disabled, or else false # Adds a route to the pods of every other node on the same link.
            autoIpv6NodeRoutes bool unread
            bpfCTGlobalAnyMax int # Sets how many connections other than TCP each node tracks.
            bpfCTGlobalTCPMax int # Sets how many TCP connections each node tracks.
            bpfLBAlgorithm text # Chooses random or maglev to pick the backend of a Service.
            bpfLBMaglevTableSize text
            bpfLBMapMax int # Sets how many entries the table of Services holds.
            bpfLBSock bool # Picks the backend of a Service when a socket connects, instead of for each packet.
            bpfLBSockHostNSOnly bool # Limits that to the machine's own network, as service meshes need it.
            bpfNATGlobalMax int
            bpfNeighGlobalMax int
            bpfPolicyMapMax int # Sets how many entries the policy table of each pod holds.
            bpfRoot text unread
            chainingMode text
            clusterID int # Sets the cluster's number in a mesh of clusters.
            clusterName text shown # Sets the cluster's name in a mesh of clusters.
            cniBinPath text unread
            cniExclusive bool # Has Cilium put aside the configuration of every other CNI plugin.
            containerRuntime texts shown unread
            containerRuntimeEndpoint map unread
            containerRuntimeLabels text unread
            cpuRequest quantity = `25m` # Sets the CPU time that is reserved for each agent.
            debug bool # Makes Cilium log in detail.
            debugVerbose texts unread
            device text shown unread
            disableCNPStatusUpdates bool unread
            disableConntrack bool unread
            disableEndpointCRD bool
            disableIpv4 bool unread
            disableK8sServices bool unread
            disableMasquerade bool = `false` # Keeps the pods' own addresses on traffic that leaves the cluster.
            enableBPFMasquerade bool # Masquerades with eBPF instead of iptables.
            enableEncryption bool # Encrypts the pods' traffic between nodes, which needs encryptionType.
            enableEndpointHealthChecking bool # Has the agents check the paths between the nodes' pods.
            enableHostFirewall bool # Applies Cilium's policies to the machines too.
            enableHostReachableServices bool unread
            enableipv4 bool unread
            enableipv6 bool unread
            enableL7Proxy bool # Runs the proxy that enforces policies for HTTP and DNS.
            enableLocalRedirectPolicy bool # Allows policies that send traffic to a pod on the same node.
            enableNodePort bool = false, unless kube-proxy is off # Has Cilium serve Services in the place of kube-proxy.
            enablePolicy text # Says when policies are enforced: default, always or never.
            enablePrometheusMetrics bool # Serves the agents' metrics.
            enableRemoteNodeIdentity bool always=true = `true` # States that other nodes have an identity of their own, which cannot be turned off.
            enableServiceTopology bool # Prefers the backends in a node's own zone for Services that ask for it.
            enableTracing bool unread
            enableUnreachableRoutes bool
            encryptionType text = required with enableEncryption # Chooses WireGuard, which is the only kind of encryption here.
            envoyLog text unread
            etcdManaged bool noop=false harmless: Cilium keeps its state in the API here
            extraConfig map = none # Adds these entries to Cilium's ConfigMap.
            gatewayAPI object = none # Configures Cilium's controller for the Gateway API.
            hubble object = none # Configures Hubble, which observes the pods' traffic.
            identityAllocationMode text = `crd` # States that identities are kept in the API, which is the only choice.
            identityChangeGracePeriod text
            ingress object = none # Configures Cilium's controller for Ingresses.
            ipam text = `kubernetes` # Says whether pods get addresses of podCIDR, or with eni of the machines' network; it cannot be changed later.
            IPTablesRulesNoinstall bool = `false` # Keeps Cilium from writing rules of iptables.
            ipv4ClusterCidrMaskSize int unread
            ipv4Node text unread
            ipv4Range text unread
            ipv4ServiceRange text unread
            ipv6ClusterAllocCidr text unread
            ipv6Node text unread
            ipv6Range text unread
            ipv6ServiceRange text unread
            k8sApiServer text unread
            k8sKubeconfigPath text unread
            keepBpfTemplates bool unread
            keepConfig bool unread
            labelPrefixFile text unread
            labels texts unread
            lb text unread
            libDir text unread
            logDriver texts unread
            logOpt map unread
            logstash bool unread
            logstashAgent text unread
            logstashProbeTimer int unread
            memoryRequest quantity = `128Mi` # Sets the memory that is reserved for each agent.
            metrics texts
            monitorAggregation text # Sets how far events of the same connection are merged.
            nat46Range text unread
            nodeEncryption bool # Encrypts the machines' own traffic too.
            nodeInitBootstrapFile text unread
            operatorPodAnnotations map = none # Puts these annotations on the operator's pods.
            pprof bool unread
            preallocateBPFMaps bool # Allocates the tables of eBPF in advance, which costs memory and saves time.
            prefilterDevice text unread
            prometheusServeAddr text unread
            reconfigureKubelet bool unread
            registry text
            removeCbrBridge bool unread
            restartPods bool unread
            restore bool unread
            sidecarIstioProxyImage text unread
            singleClusterRoute bool unread
            socketPath text unread
            stateDir text unread
            toFqdnsDnsRejectResponseCode text
            toFqdnsEnablePoller bool unread
            tracePayloadlen int unread
            tunnel text = `vxlan` # Chooses the tunnel between nodes, which cannot be changed later.
            version text shown = the catalogue's release for this Kubernetes # Sets the release of Cilium.
        gatewayAPI = that of Cilium's chart
            enabled bool # Runs the controller, and creates its GatewayClass.
            enableSecretsSync bool # Copies the TLS Secrets of Gateways into Cilium's own namespace.
        hubble
            enabled bool = `false` # Runs Hubble in each agent.
            metrics texts # Lists the metrics that Hubble serves, such as dns and drop.
        ingress = that of Cilium's chart
            defaultLoadBalancerMode text # Says whether Ingresses have a shared load balancer or a dedicated one each.
            enabled bool # Runs the controller.
            enableSecretsSync bool # Copies the TLS Secrets of Ingresses into Cilium's own namespace.
            enforceHttps bool # Redirects HTTP to HTTPS for hosts that have TLS.
            loadBalancerAnnotationPrefixes text # Gives the prefix of the annotations that are copied from an Ingress to its Service.
            sharedLoadBalancerServiceName text # Names the Service of the shared load balancer.
        cni
            usesSecondaryIP bool
        flannel
            backend text = `vxlan` # States the kind of tunnel, which is always VXLAN.
            disableTxChecksumOffloading bool unread
            iptablesResyncSeconds int = flannel's own # Sets the seconds after which flannel writes its rules again.
        kindnet
            adminNetworkPolicies bool
            baselineAdminNetworkPolicies bool
            dnsCaching bool = `false` # Caches DNS answers on each node.
            fastPathThreshold int = `0` # Sets after how many packets a connection takes the kernel's fast path; 0 turns that off.
            logLevel int = `2` # Sets how much kindnet logs.
            masquerade object
            nat64 bool = `false` # Translates from IPv6 to IPv4.
            networkPolicies bool = `true` # Enforces NetworkPolicies.
            version text shown = the catalogue's # Sets the tag of kindnet's image.
        masquerade
            enabled bool
            nonMasqueradeCIDRs texts
        lyftvpc
            subnetTags map
        romana
            daemonServiceIP text
            etcdServiceIP text
        weave
            connLimit int
            cpuLimit quantity
            cpuRequest quantity
            memoryLimit quantity
            memoryRequest quantity
            mtu int
            netExtraArgs text
            noMasqLocal int
            npcCPULimit quantity
            npcCPURequest quantity
            npcExtraArgs text
            npcMemoryLimit quantity
            npcMemoryRequest quantity
            version text shown
        """
}
