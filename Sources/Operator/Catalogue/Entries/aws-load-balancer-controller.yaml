name: aws-load-balancer-controller
field: awsLoadBalancerController
provides: [loadBalancers]
clouds: [aws]
chart: true
namespace: kube-system
releases: [{version: 1.17.1, kubernetes: ">=1.22.0"}]
source: https://aws.github.io/eks-charts
files: {aws-load-balancer-controller-1.17.1.tgz: 51ed62aa261a1f5db8e51161641354cbcc5bbdc5a56f628bf0983f5588dec7c0}
settings:
  cpuLimit:
  cpuRequest:
  defaultLoadBalancerScheme:
  enableShield: false
  enableWAF: false
  enableWAFv2: false
  enabled:
  memoryLimit:
  memoryRequest:
  version:
choices:
  defaultLoadBalancerScheme: [internal, internet-facing]
values:
  clusterName: ${cluster.name}
  defaultLoadBalancerScheme: ${settings.defaultLoadBalancerScheme}
  defaultTags: ${cloud.tags}
  # So that the chart makes up no keys; its objects for cert-manager are dropped below.
  enableCertManager: true
  # Otherwise the cloud controller keeps the Services that do not ask for this one.
  enableServiceMutatorWebhook: ${cluster.kopsDefaults}
  enableShield: ${settings.enableShield}
  enableWaf: ${settings.enableWAF}
  enableWafv2: ${settings.enableWAFv2}
  image: {tag: "${settings.version}"}
  metricsBindAddr: ":9442"
  region: ${cloud.region}
  replicaCount: ${cluster.replicas}
  resources:
    limits: {cpu: "${settings.cpuLimit}", memory: "${settings.memoryLimit}"}
    requests: {cpu: "${settings.cpuRequest}", memory: "${settings.memoryRequest}"}
  vpcId: ${spec.networkID}
  vpcTags: {$if: "!spec.networkID", KubernetesCluster: "${cluster.name}"}
objects:
- apiVersion: v1
  kind: Secret
  type: kubernetes.io/tls
  metadata:
    name: aws-load-balancer-tls
    namespace: kube-system
    annotations: {kopslite.io/certificate-for: aws-load-balancer-webhook-service}
patches:
- {target: {kind: Certificate}, patch: {$patch: delete}}
- {target: {kind: Issuer}, patch: {$patch: delete}}
- target: {kind: MutatingWebhookConfiguration}
  patch: &trust {metadata: {annotations: {cert-manager.io/inject-ca-from: null, kopslite.io/inject-ca: "true"}}}
- {target: {kind: ValidatingWebhookConfiguration}, patch: *trust}
# The cluster's own Services must not wait for the controller.
- $if: cluster.kopsDefaults
  target: {kind: MutatingWebhookConfiguration}
  patch:
    webhooks:
    - name: mservice.elbv2.k8s.aws
      namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system]}]}
- $if: "!spec.networkID"
  target: {kind: Deployment}
  patch: [{op: add, path: /spec/template/spec/containers/0/args/-, value: --aws-vpc-tag-key=KubernetesCluster}]
needs:
  serviceAccount: kube-system/aws-load-balancer-controller
  workload: {kind: Deployment, name: aws-load-balancer-controller}
  permissions:
  - Action:
    - acm:DescribeCertificate
    - acm:ListCertificates
    - cognito-idp:DescribeUserPoolClient
    - ec2:CreateSecurityGroup
    - ec2:Describe*
    - ec2:GetSecurityGroupsForVpc
    - ec2:ValidateSecurityGroupQuotasForInterface
    - elasticloadbalancing:Describe*
    - elasticloadbalancing:SetRulePriorities
    - {$if: settings.enableWAF, $then: ["waf-regional:*ssociateWebACL", waf-regional:GetWebACL*]}
    - {$if: settings.enableWAFv2, $then: ["wafv2:*ssociateWebACL", wafv2:GetWebACL*]}
    - {$if: settings.enableShield, $then: [shield:GetSubscriptionState, "shield:*Protection"]}
  - Action: [iam:CreateServiceLinkedRole]
    Condition: {StringEquals: {"iam:AWSServiceName": elasticloadbalancing.amazonaws.com}}
  - Action: [ec2:CreateTags]
    Condition: {StringEquals: {"ec2:CreateAction": CreateSecurityGroup}}
  - Action: [elasticloadbalancing:AddTags, elasticloadbalancing:Create*]
    Condition: {StringEquals: {"aws:RequestTag/KubernetesCluster": "${cluster.name}"}}
  - Action: [ec2:AuthorizeSecurityGroupIngress, ec2:DeleteSecurityGroup, ec2:RevokeSecurityGroupIngress, "elasticloadbalancing:*"]
    Condition: {StringEquals: {"aws:ResourceTag/KubernetesCluster": "${cluster.name}"}}
