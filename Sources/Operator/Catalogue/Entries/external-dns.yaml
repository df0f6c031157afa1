name: external-dns
field: externalDns
clouds: [aws, gce]
releases:
- version: v0.14.2
  kubernetes: ">=1.22.0"
  source: https://raw.githubusercontent.com/kubernetes-sigs/external-dns/e490412e6c44459524147febd140f4584d266fc5/kustomize
  files:
    external-dns-clusterrole.yaml: 6fe19acdb3e20e6f407437108b392fbb32909a42b3790e495043a59caba66953
    external-dns-clusterrolebinding.yaml: 9741c2cbb929c2048848493ae985dba064a78eeef92e7e6b9b033faa2c8361e7
    external-dns-deployment.yaml: e1355e10bdf4ecfaae66d1f1cdeec623da094cd42636ddab851062bb0cea769d
    external-dns-serviceaccount.yaml: a0daf3d8a90132d50ad8151c98a9edb5811677481adf3dd28916aaf9581f0af7
- {version: v0.14.1, kubernetes: ">=1.22.0", former: true}
source: https://raw.githubusercontent.com/kubernetes-sigs/external-dns/d07a03c8fab113ec50abf171e91a39796fe60fd0/kustomize
files:
  external-dns-clusterrole.yaml: 6fe19acdb3e20e6f407437108b392fbb32909a42b3790e495043a59caba66953
  external-dns-clusterrolebinding.yaml: 9741c2cbb929c2048848493ae985dba064a78eeef92e7e6b9b033faa2c8361e7
  external-dns-deployment.yaml: e1355e10bdf4ecfaae66d1f1cdeec623da094cd42636ddab851062bb0cea769d
  external-dns-serviceaccount.yaml: a0daf3d8a90132d50ad8151c98a9edb5811677481adf3dd28916aaf9581f0af7
namespace: kube-system
settings:
  disable:
  priorityClassName: system-cluster-critical
  provider:
  watchIngress: true
  watchNamespace:
kopsSettings: {watchIngress: {$if: spec.externalDns.provider != external-dns, $then: false}}
choices:
  provider: [external-dns, dns-controller]
warnings:
- {$if: settings.provider == dns-controller, field: provider, message: external-dns runs instead and reads the same annotations, remedy: use external-dns}
- {$if: "!spec.dnsZone", message: may change every zone that it finds, remedy: name one in spec.dnsZone}
patches:
- target: {kind: Deployment, name: external-dns}
  patch:
    spec:
      template:
        spec:
          priorityClassName: ${settings.priorityClassName}
          containers:
          - name: external-dns
            image: registry.k8s.io/external-dns/external-dns:${release.version}
            args:
            - {$if: cloud.name == aws, $then: --provider=aws, $else: [--provider=google, "--google-project=${spec.project}"]}
            - --source=service
            - --source=pod
            - {$if: settings.watchIngress, $then: --source=ingress}
            - --compatibility=kops-dns-controller
            - --registry=txt
            # The records of the API servers have another owner, and so are left alone.
            - --txt-owner-id=kops-${cluster.name}
            - --domain-filter=${cloud.zoneName}
            - --zone-id-filter=${cloud.zoneID}
            - --namespace=${settings.watchNamespace}
            env: {$if: cloud.name == aws, $env: {AWS_REGION: "${cloud.region}"}}
needs:
  serviceAccount: kube-system/external-dns
  workload: {kind: Deployment, name: external-dns}
  permissions:
  - $if: cloud.name == aws
    $then:
    - Action: [route53:GetChange, route53:ListHostedZones, route53:ListTagsForResource]
    - {Action: [route53:ChangeResourceRecordSets, route53:ListResourceRecordSets], Resource: zone}
    $else:
    - dns.managedZones.list
    # The control plane may change the cluster's own zone already.
    - $if: "!spec.dnsZone"
      $then: [dns.changes.create, dns.resourceRecordSets.create, dns.resourceRecordSets.delete, dns.resourceRecordSets.list, dns.resourceRecordSets.update]
