name: snapshot-controller
field: snapshotController
releases: [{version: v6.0.1, kubernetes: ">=1.20.0"}]
source: https://raw.githubusercontent.com/kubernetes-csi/external-snapshotter/e746d0717a32109d8c57cb76a70b299ec849f54d
files:
  client/config/crd/snapshot.storage.k8s.io_volumesnapshotclasses.yaml: ad642f8cac4ef405b8173e70427f5f799fd127a7512fda803098fcbf12f23f0f
  client/config/crd/snapshot.storage.k8s.io_volumesnapshotcontents.yaml: 28b41a21f0c43d42eb0e8db6b138aa4acc7bc5f6b1f3532cf6c97bc908b8b8ed
  client/config/crd/snapshot.storage.k8s.io_volumesnapshots.yaml: 8092c38823e738e2d934820e0aec20835627dc9116783dec6c9de7a9ac6b705e
  deploy/kubernetes/snapshot-controller/rbac-snapshot-controller.yaml: a63d818d5c7d6c4fbdac250a1bd3fe9e02e4138e3ed97b2680dacd0194a39c5b
  deploy/kubernetes/snapshot-controller/setup-snapshot-controller.yaml: 51940fbd29470e088bba0e7357f10a5ee264dd23fee80a057dc1e0d2a44835ec
namespace: kube-system
settings:
  enabled:
  installDefaultClass:
let:
  driver: {$if: cloud.name == aws, $then: ebs.csi.aws.com, $else: {$if: cloud.name == gce, $then: pd.csi.storage.gke.io}}
refusals:
- {$if: settings.installDefaultClass && !let.driver, field: installDefaultClass, message: is not supported in this cloud, remedy: remove it}
replace:
- ["gcr.io/k8s-staging-sig-storage/snapshot-controller:v5.0.1", "registry.k8s.io/sig-storage/snapshot-controller:${release.version}"]
objects:
- $if: settings.installDefaultClass
  apiVersion: snapshot.storage.k8s.io/v1
  kind: VolumeSnapshotClass
  metadata:
    name: {$if: cluster.kopsDefaults, $then: csi-hostpath-snapclass, $else: default}
    annotations: {snapshot.storage.kubernetes.io/is-default-class: "true"}
  driver: ${let.driver}
  deletionPolicy: Delete
