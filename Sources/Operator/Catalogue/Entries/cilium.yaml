name: cilium
field: networking.cilium
provides: [{$if: settings.enablePolicy != never, $then: policies}]
chart: true
namespace: kube-system
source: https://helm.cilium.io
# The digests are those of index.yaml in the repository cilium/charts.
releases:
- version: 1.20.6
  kubernetes: ">=1.33.0"
  tested: 36
  files: {cilium-1.20.6.tgz: f7039072dc5b78e038aa6327deb37f6e74f9a0a659b9a2113e9616aab750d46a}
- version: 1.19.12
  kubernetes: ">=1.32.0"
  tested: 35
  files: {cilium-1.19.12.tgz: f4abec6d3f21587cac849fba2c74f055306fd2c936ec7b5639778a3d862cacc2}
- version: 1.18.18
  kubernetes: ">=1.30.0"
  tested: 33
  files: {cilium-1.18.18.tgz: 459247e367a8c7a643328715f96b40c0bad1606022147a22812c5a95f325ed6e}
- version: 1.18.12
  kubernetes: ">=1.30.0"
  tested: 33
  files: {cilium-1.18.12.tgz: 5923f9d9fcb11bc4692ad52353cc791b935d96e09ba0c535c5a8b88ea8a37572}
- version: 1.18.6
  kubernetes: ">=1.30.0"
  tested: 33
  former: true
  files: {cilium-1.18.6.tgz: fb2af7f257395f5f9e5c2144febabf2b49b883f222345247ba107e36edb8794b}
- version: 1.17.18
  kubernetes: ">=1.29.0"
  tested: 32
  files: {cilium-1.17.18.tgz: 6a9a929a4bfa7a7cbb1fbb429514dde61fdf70622aac3adfd0bed8a4b09e34e9}
- version: 1.16.19
  kubernetes: ">=1.21.0"
  tested: 30
  former: true
  files: {cilium-1.16.19.tgz: 91672864f438a2a45fbfac65b0f8b42a8dd76e9e712cabe602311c34f290f7a3}
consecutiveMinors: true
reloads: [cilium-dynamic-metrics-config, cilium-flowlog-config, ip-masq-agent]
otherReleases:
  version: ${version}
  files: ["cilium-${version}.tgz"]
settings:
  IPTablesRulesNoinstall:
  agentPodAnnotations:
  agentPrometheusPort:
  autoDirectNodeRoutes:
  bpfCTGlobalAnyMax:
  bpfCTGlobalTCPMax:
  bpfLBAlgorithm:
  bpfLBMapMax:
  bpfLBSock:
  bpfLBSockHostNSOnly:
  bpfPolicyMapMax:
  clusterID:
  clusterName:
  cniExclusive:
  cpuRequest: 25m
  debug:
  disableMasquerade: false
  enableBPFMasquerade:
  enableEncryption:
  enableEndpointHealthChecking:
  enableHostFirewall:
  enableL7Proxy:
  enableLocalRedirectPolicy:
  enableNodePort:
  enablePolicy:
  enablePrometheusMetrics:
  enableRemoteNodeIdentity:
  enableServiceTopology:
  encryptionType:
  extraConfig:
  gatewayAPI.enableSecretsSync:
  gatewayAPI.enabled:
  hubble.enabled: false
  hubble.metrics:
  identityAllocationMode:
  ingress.defaultLoadBalancerMode:
  ingress.enableSecretsSync:
  ingress.enabled:
  ingress.enforceHttps:
  ingress.loadBalancerAnnotationPrefixes:
  ingress.sharedLoadBalancerServiceName:
  ipam: kubernetes
  memoryRequest: 128Mi
  monitorAggregation:
  nodeEncryption:
  operatorPodAnnotations:
  preallocateBPFMaps:
  tunnel:
  version:
kopsSettings: {agentPrometheusPort: 9090, gatewayAPI.enabled: true, hubble.enabled: true, ingress.enabled: true}
choices:
  bpfLBAlgorithm: [random, maglev]
  enablePolicy: [default, always, never]
  enableRemoteNodeIdentity: [true]
  encryptionType: [wireguard]
  identityAllocationMode: [crd]
  ipam: [kubernetes, eni]
  monitorAggregation: [none, disabled, lowest, low, medium, max, maximum, "0", "1", "2", "3", "4"]
  tunnel: [vxlan, geneve, disabled]
fixed:
  ipam: {$if: settings.ipam == eni, $then: eni, $else: kubernetes}
  tunnel: {$if: settings.tunnel, $then: "${settings.tunnel}", $else: vxlan}
let:
  isENI: {$if: settings.ipam == eni, $then: true}
  isNative: {$if: settings.ipam == eni || settings.tunnel == disabled, $then: true}
refusals:
- {$if: let.isENI && cloud.name != aws, field: ipam, message: is only supported on AWS, remedy: remove it}
- $if: let.isNative && !let.isENI && cloud.podRouting == tunnel
  field: tunnel
  message: cannot be disabled, since this cloud drops the addresses of pods
  remedy: remove it
- {$if: settings.enableEncryption && !settings.encryptionType, message: has no keys for IPsec, remedy: "set encryptionType: wireguard"}
- $if: settings.enableBPFMasquerade && cluster.kubeProxy && !settings.enableNodePort
  field: enableBPFMasquerade
  message: keeps the agent from starting beside kube-proxy
  remedy: "set enableNodePort: true, or spec.kubeProxy.enabled: false"
warnings:
- $if: settings.hubble.enabled && cluster.kopsDefaults
  field: hubble
  message: brings no relay, unlike under kops, since that would need certificates
  remedy: run hubble observe in an agent's pod, or give the chart values for the relay in spec.addonOverrides
- $if: settings.ingress.enabled && cluster.kubeProxy && !settings.enableNodePort
  field: ingress
  message: starts no controller beside kube-proxy
  remedy: "set enableNodePort: true, or spec.kubeProxy.enabled: false"
- $if: settings.gatewayAPI.enabled && cluster.kubeProxy && !settings.enableNodePort
  field: gatewayAPI
  message: starts no controller beside kube-proxy
  remedy: "set enableNodePort: true, or spec.kubeProxy.enabled: false"
- $if: settings.disableMasquerade && !let.isNative
  field: disableMasquerade
  message: keeps pods from reaching anything outside of the cluster
  remedy: remove it, unless something else masquerades them
values:
  autoDirectNodeRoutes: {$if: let.isNative && !let.isENI, $then: true, $else: "${settings.autoDirectNodeRoutes}"}
  bpf:
    ctAnyMax: ${settings.bpfCTGlobalAnyMax}
    ctTcpMax: ${settings.bpfCTGlobalTCPMax}
    # Otherwise packets would pass by iptables, and with it by the rule that keeps pods from the metadata service.
    hostLegacyRouting: {$if: cloud.metadataAnswersPods, $then: true}
    lbMapMax: ${settings.bpfLBMapMax}
    masquerade: ${settings.enableBPFMasquerade}
    monitorAggregation: ${settings.monitorAggregation}
    policyMapMax: ${settings.bpfPolicyMapMax}
    preallocateMaps: ${settings.preallocateBPFMaps}
  cluster: {id: "${settings.clusterID}", name: "${settings.clusterName}"}
  cni: {exclusive: "${settings.cniExclusive}"}
  debug: {enabled: "${settings.debug}"}
  enableIPv4Masquerade: ${settings.disableMasquerade | not}
  encryption: {enabled: "${settings.enableEncryption}", type: "${settings.encryptionType}", nodeEncryption: "${settings.nodeEncryption}"}
  endpointHealthChecking: {enabled: "${settings.enableEndpointHealthChecking}"}
  egressMasqueradeInterfaces: {$if: let.isENI && !settings.enableBPFMasquerade, $then: en+}
  # By these tags an interface that is left over is deleted with the cluster.
  eni: {enabled: "${let.isENI}", eniTags: {$if: let.isENI, $then: "${cloud.ownedTags}"}}
  extraConfig:
    $merge: ${settings.extraConfig}
    install-iptables-rules: {$if: settings.IPTablesRulesNoinstall, $then: "false"}
  gatewayAPI:
    enabled: ${settings.gatewayAPI.enabled}
    secretsNamespace: {sync: "${settings.gatewayAPI.enableSecretsSync}"}
    gatewayClass: {$if: settings.gatewayAPI.enabled, create: "true"}
  hostFirewall: {enabled: "${settings.enableHostFirewall}"}
  # The chart would make up keys for Hubble's server, so there is only its socket on each node, and its metrics.
  hubble:
    enabled: ${settings.hubble.enabled}
    listenAddress: ""
    peerService: {targetPort: 4244}
    tls: {enabled: false}
    metrics: {enabled: "${settings.hubble.metrics}"}
  ingressController:
    enabled: ${settings.ingress.enabled}
    enforceHttps: ${settings.ingress.enforceHttps}
    # The chart joins them with spaces, which is how kops has them.
    ingressLBAnnotationPrefixes: ["${settings.ingress.loadBalancerAnnotationPrefixes}"]
    loadbalancerMode: ${settings.ingress.defaultLoadBalancerMode}
    secretsNamespace: {sync: "${settings.ingress.enableSecretsSync}"}
    service: {name: "${settings.ingress.sharedLoadBalancerServiceName}"}
  ipam: {mode: "${settings.ipam}"}
  ipv4NativeRoutingCIDR: {$if: let.isNative && !let.isENI, $then: "${spec.podCIDR}"}
  k8sServiceHost: ${spec.masterInternalName}
  k8sServicePort: ${cluster.apiPort}
  kubeProxyReplacement: {$if: settings.enableNodePort || !cluster.kubeProxy, $then: true}
  # Load balancers ask kube-proxy's port whether a node is healthy.
  kubeProxyReplacementHealthzBindAddr: {$if: "!cluster.kubeProxy", $then: "0.0.0.0:10256"}
  l7Proxy: ${settings.enableL7Proxy}
  loadBalancer: {algorithm: "${settings.bpfLBAlgorithm}", serviceTopology: "${settings.enableServiceTopology}"}
  localRedirectPolicy: ${settings.enableLocalRedirectPolicy}
  operator:
    replicas: ${cluster.replicas}
    podAnnotations: ${settings.operatorPodAnnotations}
    resources: {$if: cluster.kopsDefaults, requests: {cpu: "${settings.cpuRequest}", memory: "${settings.memoryRequest}"}}
  podAnnotations: ${settings.agentPodAnnotations}
  policyEnforcementMode: ${settings.enablePolicy}
  prometheus: {enabled: "${settings.enablePrometheusMetrics}", port: "${settings.agentPrometheusPort}"}
  resources: {requests: {cpu: "${settings.cpuRequest}", memory: "${settings.memoryRequest}"}}
  routingMode: {$if: let.isNative, $then: native}
  socketLB: {enabled: "${settings.bpfLBSock}", hostNamespaceOnly: "${settings.bpfLBSockHostNSOnly}"}
  tunnelProtocol: {$if: "!let.isNative", $then: "${settings.tunnel}"}
needs:
  chains: [{name: CILIUM_POST_nat, table: nat, hook: POSTROUTING, namespace: kube-system, container: cilium-agent}]
  ports:
  - tcp/4240
  - {$if: settings.tunnel == geneve, $then: udp/6081, $else: udp/8472}
  - {$if: settings.enableEncryption, $then: udp/51871}
  sysctls: {net.ipv4.conf.all.rp_filter: 0, net.ipv4.conf.default.rp_filter: 0}
  mounts: {/sys/fs/bpf: bpf}
  files:
    # Otherwise systemd-networkd deletes the routes and rules of pods whenever it starts, and udev changes their links' addresses.
    /etc/systemd/networkd.conf.d/kopslite-pods.conf: |
      [Network]
      ManageForeignRoutes=no
      ManageForeignRoutingPolicyRules=no
    /etc/systemd/network/99-default.link.d/kopslite-pods.conf: |
      [Link]
      MACAddressPolicy=none
    # The interfaces that the operator attaches must get neither DHCP nor routes; cloud-init's file for the first comes earlier.
    /etc/systemd/network/75-kopslite-pods.network:
      $if: let.isENI
      $lines: ["[Match]", Driver=ena, "[Link]", Unmanaged=yes]
    /etc/cloud/cloud.cfg.d/99-kopslite-pods.cfg: {$if: let.isENI, $lines: ["updates: {network: {when: [boot-new-instance]}}"]}
  machineNetwork: ${let.isENI}
  serviceAccount: kube-system/cilium-operator
  workload: {kind: Deployment, name: cilium-operator}
  tolerations: [node.cilium.io/agent-not-ready]
  permissions:
  - $if: let.isENI
    Action:
    - ec2:AssignPrivateIpAddresses
    - ec2:AttachNetworkInterface
    - ec2:CreateNetworkInterface
    - ec2:DeleteNetworkInterface
    - ec2:Describe*
    - ec2:ModifyNetworkInterfaceAttribute
    - ec2:UnassignPrivateIpAddresses
  - {$if: let.isENI, Action: [ec2:CreateTags], Resource: "arn:aws:ec2:*:*:network-interface/*"}
