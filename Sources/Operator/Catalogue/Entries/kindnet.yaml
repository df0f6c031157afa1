name: kindnet
field: networking.kindnet
provides: [{$if: settings.networkPolicies != false, $then: policies}]
releases:
- version: v1.0.3
  kubernetes: ">=1.26.0"
  source: https://raw.githubusercontent.com/kubernetes-sigs/kindnet/d24f1e6c5bf487dc05de8ae82e962fbfa8c1878a
  files:
    install-kindnet.yaml: 55337ca4ed75a7671a147d2df1efec6aded16e66e79615ff6dfc1293d6749006
- {version: v1.0.0, kubernetes: ">=1.26.0", former: true}
source: https://raw.githubusercontent.com/kubernetes-sigs/kindnet/cfb1bcc69ddb80f330f9176138196d40a7fc63c0
files:
  install-kindnet.yaml: f5fdc476fc0bccec0930642397f0b228a6186f1eacbf4d20be8565d75c9d2d5a
settings:
  dnsCaching: false
  fastPathThreshold: 0
  logLevel: 2
  nat64: false
  networkPolicies: true
  version:
refusals:
- $if: "!cluster.kubeProxy"
  message: does not serve Services
  remedy: remove spec.kubeProxy.enabled
- $if: cloud.podRouting == tunnel && cloud.name != aws || cloud.name == aws && cluster.subnets >= 2
  message: has no tunnel, so all machines have to share one link that carries the addresses of pods
  remedy: use calico, cilium or flannel
replace: [["kindnet:${release.version}", "kindnet:${settings.version}"]]
patches:
- target: {kind: DaemonSet, name: kindnet}
  patch:
    spec:
      template:
        spec:
          priorityClassName: system-node-critical
          containers:
          - name: kindnet-cni
            command:
            - /bin/kindnetd
            - --hostname-override=$(NODE_NAME)
            - --network-policy=${settings.networkPolicies}
            - --masquerading=true
            - --no-masquerade-cidr=${spec.podCIDR},${spec.serviceClusterIPRange}
            - --dns-caching=${settings.dnsCaching}
            - --fastpath-threshold=${settings.fastPathThreshold}
            - --nat64=${settings.nat64}
            - --v=${settings.logLevel}
needs:
  serviceAccount: kube-system/kindnet
  workload: {kind: DaemonSet, name: kindnet}
  everyNode: true
  # It turns off the check of its machine's addresses.
  permissions:
  - $if: cloud.name == aws
    Action: [ec2:ModifyInstanceAttribute]
    Condition: {StringEquals: {"aws:ResourceTag/KubernetesCluster": "${cluster.name}"}}
