name: calico
field: networking.calico
provides: [policies]
releases:
- version: v3.31.7
  kubernetes: ">=1.31.0"
  tested: 35
  registry: quay.io
  source: https://raw.githubusercontent.com/projectcalico/calico/94bd1d5b0e04459d4d1c83653e0335a9201248b8/manifests
  files:
    calico-typha.yaml: 86bdaabf6098f98320773a257f3408f70a8654e9ccf26a48e717ef2d028d71b7
    calico.yaml: d6d8a489a4ed8e5b8efd8b339047b496ca657b55ee2e3618e791507b0a853e8d
- version: v3.31.3
  kubernetes: ">=1.31.0"
  former: true
  registry: quay.io
  source: https://raw.githubusercontent.com/projectcalico/calico/2e3c880bcabff580ddd7a08340878ede207f37be/manifests
  files:
    calico-typha.yaml: d0290fea5a8fb6574a9e5bf5caf10ddd1ec21ad8026ff2ef9b4d019f7f5f842f
    calico.yaml: 4b2e4053abc87427c214128f0e1b065d2f0dbadeb6be4ca3bdc6754e33af0ca7
- version: v3.29.7
  kubernetes: ">=1.25.0"
  registry: docker.io
  source: https://raw.githubusercontent.com/projectcalico/calico/82fd18c202ac5400cd7760597a510de9d028b035/manifests
  files:
    calico-typha.yaml: a6553e0feac5d703981568c9d7954f52d6b2abb51adace0a52bb65a80e9275d6
    calico.yaml: b200cb3c2c7341717abe98e4acc80a13117bcd2c9c46ad46e8c209c5753f0b2f
otherReleases:
  version: v${version}
  source: https://raw.githubusercontent.com/projectcalico/calico/v${version}/manifests
  files: [calico.yaml, calico-typha.yaml]
settings:
  allowIPForwarding:
  awsSrcDstCheck:
  bpfEnabled:
  bpfExternalServiceMode:
  bpfKubeProxyIptablesCleanupEnabled:
  bpfLogLevel:
  chainInsertMode:
  cpuRequest:
  crossSubnet:
  encapsulationMode: ipip
  ipipMode:
  iptablesBackend:
  ipv4AutoDetectionMethod: kubernetes-internal-ip
  logSeverityScreen:
  majorVersion:
  mtu:
  nftablesMode:
  prometheusGoMetricsEnabled:
  prometheusMetricsEnabled:
  prometheusMetricsPort:
  prometheusProcessMetricsEnabled:
  registry:
  typhaPrometheusMetricsEnabled:
  typhaPrometheusMetricsPort:
  typhaReplicas:
  version:
  vxlanMode:
  wireguardEnabled:
kopsSettings:
  # Calico then has to reach EC2, for which it would not use a proxy.
  crossSubnet:
    $if: cloud.name == aws && !spec.egressProxy && !spec.networking.calico.ipipMode && !spec.networking.calico.vxlanMode
      && spec.networking.calico.awsSrcDstCheck != Enable && spec.networking.calico.awsSrcDstCheck != DoNothing
    $then: true
choices:
  awsSrcDstCheck: [Disable, DoNothing, Enable]
  encapsulationMode: [ipip, vxlan]
  ipipMode: [Always, CrossSubnet, Never]
  majorVersion: [v3]
  vxlanMode: [Always, CrossSubnet, Never]
fixed: {encapsulationMode: "${settings.encapsulationMode}"}
let:
  usual: {$if: settings.crossSubnet, $then: CrossSubnet, $else: Always}
  isVXLAN: {$if: settings.encapsulationMode == vxlan, $then: true}
  # Whether some packets go between machines with the addresses of pods.
  isBare:
    $if: settings.crossSubnet || settings.ipipMode == CrossSubnet || settings.vxlanMode == CrossSubnet
      || settings.encapsulationMode == ipip && settings.ipipMode == Never
    $then: true
refusals:
- $if: "!cluster.kubeProxy && !settings.bpfEnabled"
  message: serves Services only with bpfEnabled
  remedy: set that, or remove spec.kubeProxy.enabled
- $if: let.isBare && cloud.podRouting == tunnel && cloud.name != aws
  message: must always encapsulate, since this cloud drops the addresses of pods
  remedy: remove crossSubnet, ipipMode and vxlanMode
- {$if: let.isVXLAN && settings.vxlanMode == Never, field: vxlanMode, message: contradicts encapsulationMode, remedy: remove it}
- {$if: settings.registry && !release.registry, field: registry, message: needs a release of the catalogue, remedy: patch the images}
use: [{$if: settings.typhaReplicas, $then: calico-typha.yaml, $else: calico.yaml}]
replace:
- {$if: settings.registry && release.registry, $then: [["${release.registry}/calico/", "${settings.registry}/calico/"]]}
- {$if: settings.allowIPForwarding, $then: [['"policy": {', '"container_settings": {"allow_ip_forwarding": true}, "policy": {']]}
objects:
# Without kube-proxy, the API server's Service works only once Calico does.
- $if: settings.bpfEnabled
  apiVersion: v1
  kind: ConfigMap
  metadata: {name: kubernetes-services-endpoint, namespace: kube-system}
  data: {KUBERNETES_SERVICE_HOST: "${spec.masterInternalName}", KUBERNETES_SERVICE_PORT: "${cluster.apiPort | text}"}
patches:
- target: {kind: ConfigMap, name: calico-config}
  patch:
    data:
      calico_backend: {$if: let.isVXLAN, $then: vxlan}
      veth_mtu: ${settings.mtu | text}
- target: {kind: DaemonSet, name: calico-node}
  patch:
    spec:
      template:
        spec:
          containers:
          - name: calico-node
            resources: {requests: {cpu: "${settings.cpuRequest}"}}
            # BIRD does not run for VXLAN.
            livenessProbe: {$if: let.isVXLAN, exec: {command: [/bin/calico-node, -felix-live]}}
            readinessProbe: {$if: let.isVXLAN, exec: {command: [/bin/calico-node, -felix-ready]}}
            env:
              $env:
                CALICO_IPV4POOL_CIDR: ${spec.podCIDR}
                CALICO_IPV4POOL_IPIP: {$if: let.isVXLAN, $then: Never, $else: "${settings.ipipMode ?? let.usual}"}
                CALICO_IPV4POOL_VXLAN: {$if: let.isVXLAN, $then: "${settings.vxlanMode ?? let.usual}"}
                FELIX_AWSSRCDSTCHECK:
                  $if: let.isBare && cloud.name == aws && !settings.awsSrcDstCheck
                  $then: Disable
                  $else: ${settings.awsSrcDstCheck}
                FELIX_BPFENABLED: ${settings.bpfEnabled}
                FELIX_BPFEXTERNALSERVICEMODE: ${settings.bpfExternalServiceMode}
                FELIX_BPFKUBEPROXYIPTABLESCLEANUPENABLED:
                  $if: settings.bpfEnabled && cluster.kubeProxy
                  $then: false
                  $else: ${settings.bpfKubeProxyIptablesCleanupEnabled}
                FELIX_BPFLOGLEVEL: ${settings.bpfLogLevel}
                FELIX_CHAININSERTMODE: ${settings.chainInsertMode}
                FELIX_IPTABLESBACKEND: ${settings.iptablesBackend}
                FELIX_LOGSEVERITYSCREEN: ${settings.logSeverityScreen}
                FELIX_NFTABLESMODE: ${settings.nftablesMode}
                FELIX_PROMETHEUSGOMETRICSENABLED: ${settings.prometheusGoMetricsEnabled}
                FELIX_PROMETHEUSMETRICSENABLED: ${settings.prometheusMetricsEnabled}
                FELIX_PROMETHEUSMETRICSPORT: ${settings.prometheusMetricsPort}
                FELIX_PROMETHEUSPROCESSMETRICSENABLED: ${settings.prometheusProcessMetricsEnabled}
                FELIX_WIREGUARDENABLED: ${settings.wireguardEnabled}
                IP_AUTODETECTION_METHOD: ${settings.ipv4AutoDetectionMethod}
- $if: settings.typhaReplicas
  target: {kind: Deployment, name: calico-typha}
  patch:
    spec:
      replicas: ${settings.typhaReplicas}
      template:
        spec:
          containers:
          - name: calico-typha
            env:
              $env:
                TYPHA_PROMETHEUSMETRICSENABLED: ${settings.typhaPrometheusMetricsEnabled}
                TYPHA_PROMETHEUSMETRICSPORT: ${settings.typhaPrometheusMetricsPort}
withoutProtocols: {field: encapsulationMode, remedy: set it to vxlan}
needs:
  ports:
  - {$if: let.isVXLAN, $then: udp/4789, $else: [tcp/179, ip/4]}
  - {$if: settings.typhaReplicas, $then: tcp/5473}
  - {$if: settings.wireguardEnabled, $then: udp/51820}
  mounts: {$if: settings.bpfEnabled, /sys/fs/bpf: bpf}
  serviceAccount: kube-system/calico-node
  workload: {kind: DaemonSet, name: calico-node}
  everyNode: true
  permissions:
  - $if: cloud.name == aws && let.isBare || cloud.name == aws && settings.awsSrcDstCheck
    Action: [ec2:DescribeInstances, ec2:ModifyNetworkInterfaceAttribute]
