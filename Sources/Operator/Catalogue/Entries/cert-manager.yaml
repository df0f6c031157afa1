# The manifest is made by the project's releases and is in no repository, so its digest is locked at its first use.
name: cert-manager
field: certManager
releases:
- {version: v1.19.6, kubernetes: ">=1.31.0", tested: 35, source: "https://github.com/cert-manager/cert-manager/releases/download/v1.19.6"}
- {version: v1.19.5, kubernetes: ">=1.31.0", former: true, source: "https://github.com/cert-manager/cert-manager/releases/download/v1.19.5"}
- {version: v1.16.5, kubernetes: ">=1.25.0", source: "https://github.com/cert-manager/cert-manager/releases/download/v1.16.5"}
- {version: v1.12.17, kubernetes: ">=1.22.0", source: "https://github.com/cert-manager/cert-manager/releases/download/v1.12.17"}
otherReleases:
  version: v${version}
  source: https://github.com/cert-manager/cert-manager/releases/download/v${version}
files: [cert-manager.yaml]
settings:
  cainjectorFeatureGates:
  defaultIssuer:
  enabled:
  featureGates:
  hostedZoneIDs:
  image:
  managed:
  nameservers:
  webhookFeatureGates:
let:
  flags:
  - {$if: settings.defaultIssuer, $then: ["--default-issuer-name=${settings.defaultIssuer}", --default-issuer-kind=ClusterIssuer]}
  - {$if: settings.nameservers, $then: ["--dns01-recursive-nameservers=${settings.nameservers}", --dns01-recursive-nameservers-only]}
  - {$if: settings.featureGates, $then: "--feature-gates=${settings.featureGates}"}
refusals:
- {$if: settings.hostedZoneIDs && cloud.name != aws, field: hostedZoneIDs, message: is only supported on AWS, remedy: remove it}
patches:
- target: {kind: Deployment, name: cert-manager}
  patch: {$each: let.flags, $then: {op: add, path: /spec/template/spec/containers/0/args/-, value: "${item}"}}
- target: {kind: Deployment, name: cert-manager}
  patch: {spec: {template: {spec: {containers: [{name: cert-manager-controller, image: "${settings.image}"}]}}}}
- $if: settings.cainjectorFeatureGates
  target: {kind: Deployment, name: cert-manager-cainjector}
  patch: [{op: add, path: /spec/template/spec/containers/0/args/-, value: "--feature-gates=${settings.cainjectorFeatureGates}"}]
- $if: settings.webhookFeatureGates
  target: {kind: Deployment, name: cert-manager-webhook}
  patch: [{op: add, path: /spec/template/spec/containers/0/args/-, value: "--feature-gates=${settings.webhookFeatureGates}"}]
needs:
  serviceAccount: cert-manager/cert-manager
  workload: {kind: Deployment, name: cert-manager}
  permissions:
  - $if: settings.hostedZoneIDs
    $then:
    - Action: [route53:GetChange, route53:ListHostedZonesByName]
    - Action: [route53:ChangeResourceRecordSets, route53:ListResourceRecordSets]
      Resource: {$each: settings.hostedZoneIDs, $then: "arn:aws:route53:::hostedzone/${item}"}
