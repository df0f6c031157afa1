# The chart is packed by the project's releases and is in no repository, so its digest is locked at its first use.
name: traefik
field: traefik
chart: true
namespace: traefik
releases:
- version: 43.4.0
  kubernetes: ">=1.30.0"
  files: [traefik-43.4.0.tgz]
  prepareIf: gateway
  preparation: the definitions of Gateway API 1.7.0
# The chart's own v3.7.14 lacks fixes for security.
- {version: 41.7.1, tag: v3.7.23, kubernetes: ">=1.25.0", files: [traefik-41.7.1.tgz]}
- {version: 41.3.0, kubernetes: ">=1.25.0", former: true, files: [traefik-41.3.0.tgz]}
source: https://traefik.github.io/charts/traefik
otherReleases:
  version: ${version}
  files: ["traefik-${version}.tgz"]
settings:
  enabled:
notices:
  # What suits no pod on every node, or no Service with a traffic policy.
  ownLayout:
  - ^values\.deployment\.(replicas=|kind=Deployment)
  - ^values\.(persistence\.enabled|autoscaling\.enabled|hostNetwork)=true
  - ^values\..*\.(persistentVolumeClaim\.|hostPort=[1-9])
  - certificatesResolvers[._].+[._]acme
  # The chart refuses a DaemonSet with any such argument.
  - ^values\.additionalArguments=.*\.acme\.
  - ^values\.updateStrategy\.(type=Recreate|rollingUpdate\.)
  # The addresses of the other nodes would be closed.
  - ^values\.(nodeSelector|affinity\.nodeAffinity)\.
  - ^values\.service\.spec\.type=(ClusterIP|NodePort)
  - '^patches\.[\s\S]*kind"?(=|: *)"?Deployment'
  gateway: ['^values\.providers\.kubernetesGateway\.enabled=true']
  ownResources: ['^values\.resources\.']
let:
  isOnEveryNode: {$if: cluster.hasNodeBalancer && !notices.ownLayout, $then: true}
  sharesPort: {$if: cluster.hasNodeBalancer && cluster.apiPort == 443, $then: true}
warnings:
- $if: let.sharesPort
  message: serves HTTPS on the port 8443, since the API has 443 on the nodes' addresses, and a running cluster keeps its port
  remedy: for 443, set spec.kubeAPIServer.securePort to 6443 before you enroll the first machine, or use spec.metalLB
- $if: cloud.name == metal && !cluster.hasNodeBalancer && !spec.metalLB
  message: gets no address, since nothing serves LoadBalancers
  remedy: set spec.nodeLoadBalancer.enabled or spec.metalLB
refusals:
- $if: cluster.hasNodeBalancer && cluster.apiPort == 80
  message: needs the port 80, which the API has
  remedy: choose another spec.kubeAPIServer.securePort, such as 6443
values:
  global: {checkNewVersion: false}
  image: {tag: "${release.tag}"}
  ports:
    # A pod that ends takes connections until kube-proxy has dropped it.
    web: {transport: &ending {$if: let.isOnEveryNode, lifeCycle: {requestAcceptGraceTimeout: 3s}}}
    websecure: {transport: *ending, exposedPort: {$if: let.sharesPort, $then: 8443}}
  $merge:
    $if: let.isOnEveryNode
    # A node's address is closed without its own pod, which therefore yields to no taint and to no other pod.
    deployment: {kind: DaemonSet, podLabels: {kopslite.io/optional: "true"}}
    service: {spec: {externalTrafficPolicy: Local}}
    tolerations: [{operator: Exists}]
    priorityClassName: system-cluster-critical
    # Without a request, it gets no processor while a drain or a restart keeps its node busy.
    resources: {$if: "!notices.ownResources", requests: {cpu: 100m, memory: 64Mi}}
    # After a restart of kubelet, a pod is not ready for up to one period.
    readinessProbe: {initialDelaySeconds: 5, periodSeconds: 1, failureThreshold: 10}
    # Each pod stays until its successor is ready, and the successor on a dead node would use up a smaller surge.
    updateStrategy: {rollingUpdate: {maxSurge: 100%}}
objects:
- {apiVersion: v1, kind: Namespace, metadata: {name: traefik}}
