name: pod-identity-webhook
field: podIdentityWebhook
clouds: [aws]
releases:
- {version: v0.5.9, kubernetes: ">=1.22.0"}
- {version: v0.5.7, kubernetes: ">=1.22.0", former: true}
source: https://raw.githubusercontent.com/aws/amazon-eks-pod-identity-webhook/83345138065b8b44d80e20f24b5f3dc13911c762/deploy
files:
  auth.yaml: ba73db4d267668837c7ad0397e973c481bcea72d5f44e27a524a554f3292c9a0
  deployment-base.yaml: f46e7dda13a7618c5456b0d1c3e4b4819674369218b41f1593dc37853c482753
  mutatingwebhook.yaml: 0b1f58f645dbf7c1792b0c3321a989c6300ec95016787a8222fbe0887c4bc801
  service.yaml: 8f7cd0173f812b2884dcdb22f93a6d9b010a25573e7b90f92ced67349ab7174a
namespace: kube-system
reloads: [pod-identity-webhook]
settings:
  enabled:
  replicas: 2
refusals:
- {$if: "!cloud.hasProvider", message: needs a provider in IAM, remedy: set enableAWSOIDCProvider in spec.serviceAccountIssuerDiscovery}
objects:
- apiVersion: v1
  kind: Secret
  type: kubernetes.io/tls
  metadata:
    name: pod-identity-webhook-cert
    namespace: kube-system
    annotations: {kopslite.io/certificate-for: pod-identity-webhook}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: pod-identity-webhook, namespace: kube-system}
  data: {config: "${cloud.roles | json}"}
patches:
- {target: {kind: Certificate}, patch: {$patch: delete}}
- {target: {kind: ClusterIssuer}, patch: {$patch: delete}}
# It would be allowed to write every Secret in its namespace.
- target: {kind: Role}
  patch: {rules: [{apiGroups: [""], resources: [configmaps], verbs: [get, list, watch]}]}
- target: {kind: MutatingWebhookConfiguration}
  patch:
    metadata: {annotations: {cert-manager.io/inject-ca-from: null, kopslite.io/inject-ca: "true"}}
    webhooks: [{name: "*", clientConfig: {service: {namespace: kube-system}}}]
- target: {kind: Deployment}
  patch:
    spec:
      replicas: ${settings.replicas}
      template:
        spec:
          priorityClassName: system-cluster-critical
          containers:
          - name: pod-identity-webhook
            image: amazon/amazon-eks-pod-identity-webhook:${release.version}
            command:
            - /webhook
            - --in-cluster=false
            - --namespace=kube-system
            - --service-name=pod-identity-webhook
            - --annotation-prefix=eks.amazonaws.com
            - --token-audience=amazonaws.com
            - --aws-default-region=${cloud.region}
            - --sts-regional-endpoint=true
            - --watch-config-map=true
            - --logtostderr
