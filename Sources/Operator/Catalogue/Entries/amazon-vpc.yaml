name: amazon-vpc
field: networking.amazonvpc
clouds: [aws]
releases: [{version: v1.21.2, kubernetes: ">=1.25.0"}]
source: https://raw.githubusercontent.com/aws/amazon-vpc-cni-k8s/d441678ab9076a16831e7a4ef07fc7aa2c4cec0f/config/master
files:
  aws-k8s-cni.yaml: 73f9c7252faccc72c91f00b3d2fed8c3c9988860ec5a48bba6f869eb3603e703
settings:
  enableNetworkPolicy:
  env:
  imageName:
  initImageName:
  networkPolicyAgentImage:
replace: [{$if: settings.enableNetworkPolicy, $then: [[--enable-network-policy=false, --enable-network-policy=true]]}]
let:
  usesOwnImages: {$if: "!settings.imageName || !settings.initImageName || !settings.networkPolicyAgentImage", $then: true}
refusals:
- $if: "!cluster.kubeProxy"
  message: does not serve Services
  remedy: remove spec.kubeProxy.enabled
warnings:
- $if: let.usesOwnImages && !spec.iam.allowContainerRegistry && !spec.assets.containerRegistry && !spec.assets.containerProxy
  message: has images in Amazon's private registry, for which machines have no credentials, so that no node would become ready
  remedy: "set spec.iam.allowContainerRegistry: true"
- $if: "!spec.kubelet.maxPods && !cluster.kopsDefaults"
  message: gives a machine only as many pods as its type has addresses, which the scheduler is not told
  remedy: set kubelet.maxPods in the cluster or in each group
- $if: settings.enableNetworkPolicy
  field: enableNetworkPolicy
  message: enforces nothing without Amazon's controller for NetworkPolicies
  remedy: add that to spec.addons, or use spec.networkPolicies.enabled instead
patches:
- $if: settings.enableNetworkPolicy
  target: {kind: ConfigMap, name: amazon-vpc-cni}
  patch: {data: {enable-network-policy-controller: "true"}}
- target: {kind: DaemonSet, name: aws-node}
  patch:
    spec:
      template:
        spec:
          initContainers: [{name: aws-vpc-cni-init, image: "${settings.initImageName}"}]
          containers:
          - name: aws-node
            image: ${settings.imageName}
            env:
            - {name: CLUSTER_NAME, value: "${cluster.name}"}
            # By this tag an interface that is left over is deleted with the cluster.
            - name: ADDITIONAL_ENI_TAGS
              value: {$if: cluster.kopsDefaults, $then: "${cloud.ownedTags | json}", $else: '{"kubernetes.io/cluster/${cluster.name}": "owned"}'}
            - {$each: settings.env, $then: {name: "${item.name}", value: "${item.value | text}"}}
          - {name: aws-eks-nodeagent, image: "${settings.networkPolicyAgentImage}"}
needs:
  chains: [{name: AWS-SNAT-CHAIN-0, table: nat, hook: POSTROUTING, namespace: kube-system, container: aws-node}]
  machineNetwork: true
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
    # The interfaces that the plugin attaches must get neither DHCP nor routes; cloud-init's file for the first comes earlier.
    /etc/systemd/network/75-kopslite-pods.network: |
      [Match]
      Driver=ena
      [Link]
      Unmanaged=yes
    /etc/cloud/cloud.cfg.d/99-kopslite-pods.cfg: |
      updates: {network: {when: [boot-new-instance]}}
  serviceAccount: kube-system/aws-node
  workload: {kind: DaemonSet, name: aws-node}
  everyNode: true
  permissions:
  - Action:
    - ec2:AssignPrivateIpAddresses
    - ec2:AttachNetworkInterface
    - ec2:CreateNetworkInterface
    - ec2:DeleteNetworkInterface
    - ec2:DescribeInstanceTypes
    - ec2:DescribeInstances
    - ec2:DescribeNetworkInterfaces
    - ec2:DescribeSubnets
    - ec2:DescribeTags
    - ec2:DetachNetworkInterface
    - ec2:ModifyNetworkInterfaceAttribute
    - ec2:UnassignPrivateIpAddresses
  - {Action: [ec2:CreateTags], Resource: "arn:aws:ec2:*:*:network-interface/*"}
