// SPDX-License-Identifier: Apache-2.0

/// The settings of kube-proxy; ``Schema/Field`` has the notation.
///
/// kube-proxy ignores nearly all flags beside its configuration, so a flag that has a key is written there instead.
enum ProxyFields {
    static let rows = """
        kubeProxy = kube-proxy's own
            bindAddress text --bind-address config=bindAddress rule=host = `0.0.0.0` # Sets the address from which kube-proxy learns its node's address and family.
            clusterCIDR text --cluster-cidr ours=$pods remedy: set spec.podCIDR
            conntrackMaxPerCore int --conntrack-max-per-core config=conntrack.maxPerCore = 0, or 32768 with conntrackMin # Sets how many connections the kernel tracks for each CPU; 0 leaves its limit alone.
            conntrackMin int --conntrack-min config=conntrack.min # Sets the fewest connections that the kernel can track.
            cpuRequest quantity elsewhere rule=cpu = `100m` # Sets the CPU time that is reserved for kube-proxy on each node.
            enabled bool elsewhere = `true` # With false, runs no kube-proxy, so the pod network has to serve Services.
            featureGates map --feature-gates config=featureGates rule=truth keys=gate shown = the component's own # Turns features of the component on or off.
            hostnameOverride text --hostname-override ours= remedy: remove it, a node has the name of its machine
            image text ours=$image shown remedy: set spec.kubernetesVersion, or spec.assets.containerRegistry
            ipvsExcludeCidrs texts --ipvs-exclude-cidrs config=ipvs.excludeCIDRs rule=anyNetwork shown # Lists the networks whose IPVS rules kube-proxy leaves alone.
            ipvsMinSyncPeriod duration --ipvs-min-sync-period config=ipvs.minSyncPeriod # Sets the least time between two changes of the IPVS rules.
            ipvsScheduler text --ipvs-scheduler config=ipvs.scheduler oneOf=rr|wrr|lc|wlc|lblc|lblcr|dh|sh|sed|nq|mh|fo|ovf orEmpty shown # Chooses how IPVS picks the backend of a Service.
            ipvsSyncPeriod duration --ipvs-sync-period config=ipvs.syncPeriod # Sets how often all IPVS rules are written again.
            masqueradeAll bool --masquerade-all config=iptables.masqueradeAll # Masquerades all traffic to Services.
            master text --master ours= remedy: remove it, kube-proxy finds the API servers by itself
            metricsBindAddress text --metrics-bind-address config=metricsBindAddress rule=address shown # Sets the address and the port of kube-proxy's metrics.
            proxyMode text --proxy-mode config=mode oneOf=iptables|ipvs|nftables|userspace orEmpty shown = `iptables` # Chooses iptables, ipvs or nftables for the rules of Services.
            - bool --bind-address-hard-fail config=bindAddressHardFail
            - text --config ours= remedy: name the setting's flag in extraArgs
            - text --config-sync-period config=configSyncPeriod
            - bool --conntrack-tcp-be-liberal config=conntrack.tcpBeLiberal from=29
            - text --conntrack-tcp-timeout-close-wait config=conntrack.tcpCloseWaitTimeout
            - text --conntrack-tcp-timeout-established config=conntrack.tcpEstablishedTimeout
            - text --conntrack-udp-timeout config=conntrack.udpTimeout from=29
            - text --conntrack-udp-timeout-stream config=conntrack.udpStreamTimeout from=29
            - text --detect-local-mode config=detectLocalMode
            - text --healthz-bind-address config=healthzBindAddress rule=address
            - bool --iptables-localhost-nodeports config=iptables.localhostNodePorts from=26
            - int --iptables-masquerade-bit config=iptables.masqueradeBit
            - text --iptables-min-sync-period config=iptables.minSyncPeriod
            - text --iptables-sync-period config=iptables.syncPeriod
            - bool --ipvs-strict-arp config=ipvs.strictARP
            - text --ipvs-tcp-timeout config=ipvs.tcpTimeout
            - text --ipvs-tcpfin-timeout config=ipvs.tcpFinTimeout
            - text --ipvs-udp-timeout config=ipvs.udpTimeout
            - int --kube-api-burst config=clientConnection.burst
            - text --kube-api-content-type config=clientConnection.contentType
            - int --kube-api-qps config=clientConnection.qps
            - text --kubeconfig ours=
            - text --log-flush-frequency
            - text --logging-format config=logging.format from=28
            - texts --nodeport-addresses config=nodePortAddresses
            - int --oom-score-adj config=oomScoreAdj
            - text --pod-bridge-interface config=detectLocal.bridgeInterface from=24
            - text --pod-interface-name-prefix config=detectLocal.interfaceNamePrefix from=24
            - bool --profiling config=enableProfiling
            - text --show-hidden-metrics-for-version config=showHiddenMetricsForVersion
            - text --vmodule
        """
}
