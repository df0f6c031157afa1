name: kube-network-policies
field: networkPolicies
provides: [policies]
releases:
- version: v1.1.3
  kubernetes: ">=1.25.0"
  source: https://raw.githubusercontent.com/kubernetes-sigs/kube-network-policies/dff798ba2130ad0b080c5174bd3d38092d74d38f
  files:
    install.yaml: 78723776df6604f24942f53f4f6dc5b2c3a8fcb560277f3e885d98c7283938a4
- {version: v1.1.1, kubernetes: ">=1.25.0", former: true}
source: https://raw.githubusercontent.com/kubernetes-sigs/kube-network-policies/c81c094899b05f63528e293ef7bf45e1bb487e15
files:
  install.yaml: 5491e0364d32e74807bc80abcf4264a2e9b9a98c6d4a96cf55dc7770fae1aa19
settings:
  enabled:
  failOpen: true
refusals:
- $if: addons.calico || addons.cilium || addons.kindnet || addons.kube-router
  message: would be a second enforcer beside that of the pod network
  remedy: remove it
patches:
- target: {kind: DaemonSet}
  patch:
    spec:
      template:
        spec:
          # A node without this pod enforces nothing.
          priorityClassName: system-node-critical
          tolerations: [{operator: Exists}]
- target: {kind: DaemonSet}
  patch: [{op: add, path: /spec/template/spec/containers/0/args/-, value: "--fail-open=${settings.failOpen}"}]
needs:
  # It filters in netfilter's hooks for routed packets, which those between the pods of one bridge would pass by.
  sysctls: {net.bridge.bridge-nf-call-iptables: 1, net.bridge.bridge-nf-call-ip6tables: 1}
