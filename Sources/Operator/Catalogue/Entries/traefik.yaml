# The chart is packed by the project's releases and is in no repository, so its digest is locked at its first use.
name: traefik
field: traefik
chart: true
namespace: traefik
releases: [{version: 41.3.0, kubernetes: ">=1.25.0"}]
source: https://traefik.github.io/charts/traefik
files: [traefik-41.3.0.tgz]
otherReleases:
  version: ${version}
  files: ["traefik-${version}.tgz"]
settings:
  enabled:
let:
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
  ports: {websecure: {exposedPort: {$if: let.sharesPort, $then: 8443}}}
objects:
- {apiVersion: v1, kind: Namespace, metadata: {name: traefik}}
