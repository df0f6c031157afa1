# Only its controller for load balancers runs: kubelet labels its own node, and protokube deletes those of machines that are gone.
name: aws-cloud-controller
field: cloudControllerManager
provides: [loadBalancers]
clouds: [aws]
default: true
# Later tags of these minors have no published image, and neither has v1.38.0.
unpublished: [v1.33.5, v1.32.9, v1.25.16, v1.24.20]
releases:
- {version: v1.37.1, kubernetes: ">=1.37.0", tested: 37}
- {version: v1.36.2, kubernetes: ">=1.36.0"}
- {version: v1.35.3, kubernetes: ">=1.35.0"}
- {version: v1.34.4, kubernetes: ">=1.34.0"}
- {version: v1.33.4, kubernetes: ">=1.33.0"}
- {version: v1.32.8, kubernetes: ">=1.32.0"}
- {version: v1.31.9, kubernetes: ">=1.31.0"}
- {version: v1.30.10, kubernetes: ">=1.30.0"}
- {version: v1.29.10, kubernetes: ">=1.29.0"}
- {version: v1.28.11, kubernetes: ">=1.28.0"}
- {version: v1.27.10, kubernetes: ">=1.27.0"}
- {version: v1.26.14, kubernetes: ">=1.26.0"}
- {version: v1.25.15, kubernetes: ">=1.25.0"}
- {version: v1.24.19, kubernetes: ">=1.24.0"}
- {version: v1.37.0, kubernetes: ">=1.37.0", former: true}
- {version: v1.36.1, kubernetes: ">=1.36.0 <1.37.0", former: true}
- {version: v1.34.0, kubernetes: ">=1.34.0 <1.36.0", former: true}
- {version: v1.33.2, kubernetes: ">=1.33.0 <1.34.0", former: true}
- {version: v1.32.5, kubernetes: ">=1.32.0 <1.33.0", former: true}
- {version: v1.31.8, kubernetes: ">=1.31.0 <1.32.0", former: true}
- {version: v1.30.9, kubernetes: ">=1.30.0 <1.31.0", former: true}
- {version: v1.29.8, kubernetes: ">=1.29.0 <1.30.0", former: true}
- {version: v1.28.9, kubernetes: ">=1.28.0 <1.29.0", former: true}
- {version: v1.27.9, kubernetes: ">=1.27.0 <1.28.0", former: true}
- {version: v1.26.11, kubernetes: ">=1.26.0 <1.27.0", former: true}
source: https://raw.githubusercontent.com/kubernetes/cloud-provider-aws/7656c21bcc13700566830f6bc4d753063513e6f7/examples/existing-cluster/base
files:
  apiserver-authentication-reader-role-binding.yaml: 7b1c43110064ac43717358c85d2308981d6606ccad18d02c1708106a205e56dc
  aws-cloud-controller-manager-daemonset.yaml: c7182ccf876dabee51a5e0f7155c667089a9a664536e4c2a33ac06ea8ce4c65e
  cluster-role-binding.yaml: 94257525a59ad9e171bb1ecfdc35e282ae75021425d4c0c719933ba0024a0949
  cluster-role.yaml: 5d68da38f2f4e586e88be18dab44a55dcf4d245de670b5b23c80991b13196cdb
  service-account.yaml: bc55f6b9af0c43fb357a7fad7875945b628e5d85dc056a39cb4ac22c4e68ad94
settings:
  allowUntaggedCloud:
  cloudProvider:
  clusterName:
  concurrentNodeSyncs:
  cpuRequest:
  image:
  leaderElection.leaderElect:
  leaderElection.leaderElectLeaseDuration:
  leaderElection.leaderElectRenewDeadlineDuration:
  leaderElection.leaderElectResourceLock:
  leaderElection.leaderElectRetryPeriod:
  logLevel: 2
  nodeStatusUpdateFrequency:
choices:
  cloudProvider: [aws]
  leaderElection.leaderElect: [true]
  leaderElection.leaderElectResourceLock: [leases]
let:
  image: registry.k8s.io/provider-aws/cloud-controller-manager:${release.version}
  config:
    $lines:
    - DisableSecurityGroupIngress = ${spec.cloudConfig.disableSecurityGroupIngress}
    - ElbSecurityGroup = ${spec.cloudConfig.elbSecurityGroup}
    - NLBSecurityGroupMode = ${spec.cloudConfig.nlbSecurityGroupMode}
    - {$each: spec.cloudConfig.nodeIPFamilies, $then: "NodeIPFamilies = ${item}"}
patches:
- target: {kind: DaemonSet, name: aws-cloud-controller-manager}
  patch:
    spec:
      template:
        spec:
          priorityClassName: system-cluster-critical
          tolerations: [{operator: Exists}]
          containers:
          - name: aws-cloud-controller-manager
            image: ${settings.image ?? let.image}
            args:
            - --cloud-provider=aws
            - --cluster-name=${settings.clusterName ?? cluster.name}
            - --controllers=service
            - --configure-cloud-routes=false
            - --use-service-account-credentials=true
            - --v=${settings.logLevel}
            - --allow-untagged-cloud=${settings.allowUntaggedCloud}
            - --concurrent-node-syncs=${settings.concurrentNodeSyncs}
            - --leader-elect=${settings.leaderElection.leaderElect}
            - --leader-elect-lease-duration=${settings.leaderElection.leaderElectLeaseDuration}
            - --leader-elect-renew-deadline=${settings.leaderElection.leaderElectRenewDeadlineDuration}
            - --leader-elect-resource-lock=${settings.leaderElection.leaderElectResourceLock}
            - --leader-elect-retry-period=${settings.leaderElection.leaderElectRetryPeriod}
            - --node-status-update-frequency=${settings.nodeStatusUpdateFrequency}
            - {$if: let.config, $then: --cloud-config=/etc/cloud-controller/cloud.config}
            resources: {requests: {cpu: "${settings.cpuRequest}"}}
# The controller reads its file only once. As an annotation, a changed one replaces the pods.
- $if: let.config
  target: {kind: DaemonSet, name: aws-cloud-controller-manager}
  patch:
    spec:
      template:
        metadata: {annotations: {kopslite.io/cloud-config: "[Global]\n${let.config}"}}
        spec:
          containers:
          - name: aws-cloud-controller-manager
            volumeMounts: [{name: cloud-config, mountPath: /etc/cloud-controller, readOnly: true}]
          volumes:
          - name: cloud-config
            downwardAPI:
              items: [{path: cloud.config, fieldRef: {apiVersion: v1, fieldPath: "metadata.annotations['kopslite.io/cloud-config']"}}]
needs:
  controlPlaneLabels: {node.kubernetes.io/exclude-from-external-load-balancers: ""}
  serviceAccount: kube-system/cloud-controller-manager
  workload: {kind: DaemonSet, name: aws-cloud-controller-manager}
  permissions:
  - Action: [ec2:CreateSecurityGroup, ec2:Describe*, elasticloadbalancing:Describe*]
  - Action: [iam:CreateServiceLinkedRole]
    Condition: {StringEquals: {"iam:AWSServiceName": elasticloadbalancing.amazonaws.com}}
  - Action: [ec2:CreateTags]
    Condition: {StringEquals: {"ec2:CreateAction": CreateSecurityGroup}}
  - Action: [elasticloadbalancing:AddTags, elasticloadbalancing:Create*]
    Condition: {StringEquals: {"aws:RequestTag/KubernetesCluster": "${cluster.name}"}}
  - Action: [ec2:AuthorizeSecurityGroupIngress, ec2:DeleteSecurityGroup, ec2:RevokeSecurityGroupIngress, "elasticloadbalancing:*"]
    Condition: {StringEquals: {"aws:ResourceTag/KubernetesCluster": "${cluster.name}"}}
refusals:
- {$if: settings.concurrentNodeSyncs == 0 || settings.concurrentNodeSyncs < 0, field: concurrentNodeSyncs, message: must be at least 1, remedy: raise it}
- {$if: settings.concurrentNodeSyncs && cluster.minor < 27, field: concurrentNodeSyncs, message: needs Kubernetes 1.27, remedy: remove it}
