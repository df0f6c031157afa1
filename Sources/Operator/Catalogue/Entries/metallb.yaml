# Its speakers answer ARP for the addresses, which public clouds do not allow.
name: metallb
field: metalLB
clouds: [local, metal, vsphere]
provides: [loadBalancers]
releases:
- version: v0.16.2
  kubernetes: ">=1.25.0"
  source: https://raw.githubusercontent.com/metallb/metallb/37f058643f74370e53f2c66220b11da9d37f1141/config/manifests
  files:
    metallb-native.yaml: e5f7c268f114c446dc60aaad71b7cabf861f637743e033e354d7d48592807c6d
- {version: v0.16.1, kubernetes: ">=1.25.0", former: true}
source: https://raw.githubusercontent.com/metallb/metallb/791dfcc63ced7a6b3e869131eae75e645150fff0/config/manifests
files:
  metallb-native.yaml: bf25feebb7582ca7df845efd52ffbc2960d6cbf4cfc972f47fded9f788b67f0b
settings:
  addresses:
refusals:
- {$if: "!settings.addresses", field: addresses, message: is missing, remedy: "name unused addresses of the machines' network, such as 192.168.1.200-192.168.1.220"}
objects:
- apiVersion: metallb.io/v1beta1
  kind: IPAddressPool
  metadata: {name: kopslite, namespace: metallb-system}
  spec: {addresses: "${settings.addresses}"}
- apiVersion: metallb.io/v1beta1
  kind: L2Advertisement
  metadata: {name: kopslite, namespace: metallb-system}
  spec: {ipAddressPools: [kopslite]}
patches:
- target: {kind: Deployment, name: controller}
  patch: {spec: {template: {spec: {tolerations: "${cluster.tolerations}"}}}}
# A Service with externalTrafficPolicy: Local needs a speaker on the nodes of its pods, whatever their taints and labels are.
- target: {kind: DaemonSet, name: speaker}
  patch:
  - {op: replace, path: /spec/template/spec/tolerations, value: [{operator: Exists}]}
  - {op: add, path: /spec/template/spec/containers/0/args/-, value: --ignore-exclude-lb}
needs:
  ports: [tcp/7946, udp/7946]
  # With IPVS every node has the addresses on an interface, and would answer for them.
  sysctls: {$if: spec.kubeProxy.proxyMode == ipvs, net.ipv4.conf.all.arp_ignore: 1, net.ipv4.conf.all.arp_announce: 2}
