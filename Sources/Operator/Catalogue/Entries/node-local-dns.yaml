name: node-local-dns
field: kubeDNS.nodeLocalDNS
releases:
- {version: 1.26.8, kubernetes: ">=1.20.0"}
- {version: 1.26.4, kubernetes: ">=1.20.0", former: true}
- {version: 1.26.0, kubernetes: ">=1.20.0"}
source: https://raw.githubusercontent.com/kubernetes/cloud-provider-gcp/5efae2d228b66db5478bee2fba8a3dccd18c8a5b/cluster/addons/dns/nodelocaldns
files:
  nodelocaldns.yaml: 65674bc450e3a4d5348b09e7f3af91c5f0d826b8d2a90ed17d04f8ed5f56312e
settings:
  cpuRequest:
  enabled:
  forwardToKubeDNS:
  image:
  localIP: 169.254.20.10
  memoryRequest:
  podAnnotations:
let:
  image: registry.k8s.io/dns/k8s-dns-node-cache:${release.version}
  # Only beside kube-proxy's own rules can it answer at the address of the DNS Service, so that pods need not know of it.
  isAside: {$if: spec.kubeProxy.proxyMode == ipvs || !cluster.kubeProxy, $then: true}
replace:
- {$if: settings.forwardToKubeDNS || spec.kubeDNS.upstreamNameservers, $then: [[__PILLAR__UPSTREAM__SERVERS__, __PILLAR__CLUSTER__DNS__]]}
- [__PILLAR__DNS__DOMAIN__, "${spec.clusterDNSDomain}"]
- [__PILLAR__LOCAL__DNS__, "${settings.localIP}"]
- $if: let.isAside
  $then: [[",__PILLAR__DNS__SERVER__", ""], [" __PILLAR__DNS__SERVER__", ""], [__PILLAR__CLUSTER__DNS__, "${spec.kubeDNS.serverIP}"]]
  $else: [[__PILLAR__DNS__SERVER__, "${spec.kubeDNS.serverIP}"]]
patches:
- target: {kind: DaemonSet, name: node-local-dns}
  patch:
    spec:
      template:
        metadata: {annotations: "${settings.podAnnotations}"}
        spec:
          containers:
          - name: node-cache
            image: ${settings.image ?? let.image}
            resources: {requests: {cpu: "${settings.cpuRequest}", memory: "${settings.memoryRequest}"}}
needs:
  kubelet: {$if: let.isAside, cluster-dns: "${settings.localIP}"}
