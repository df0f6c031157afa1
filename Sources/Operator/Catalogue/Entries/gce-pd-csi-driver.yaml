name: gce-pd-csi-driver
field: cloudConfig.gcpPDCSIDriver
provides: [claims]
clouds: [gce]
default: true
releases:
- version: v1.22.5
  kubernetes: ">=1.25.0"
  source: https://raw.githubusercontent.com/kubernetes-sigs/gcp-compute-persistent-disk-csi-driver/69d46d2905a4ddd56e41083654a9f75765fc9727/deploy/kubernetes/base
  files:
    controller/cluster_setup.yaml: 128820a283dcfccdbf4a66b82d972b8d165a2013289314988f870cfd45a5eab7
    controller/controller.yaml: 9056839ed73fa5075261d05afada3d4e0d190587f4d8ba6916ab7b2efab6dcff
    controller/v1_csidriver.yaml: 0d88939b5339d9918cb2c56ee42a29e1b5c44931c81b7353688644a08030aa5e
    node_linux/node.yaml: 78d3faed250c22facf5bbd79af594721280d7e63efc84113d056547a2455123b
- {version: v1.22.1, kubernetes: ">=1.25.0", former: true}
source: https://raw.githubusercontent.com/kubernetes-sigs/gcp-compute-persistent-disk-csi-driver/4d3052bd51e8c2ceb61b7820c96d3196fb6fa905/deploy/kubernetes/base
files:
  controller/cluster_setup.yaml: 128820a283dcfccdbf4a66b82d972b8d165a2013289314988f870cfd45a5eab7
  controller/controller.yaml: 9056839ed73fa5075261d05afada3d4e0d190587f4d8ba6916ab7b2efab6dcff
  controller/v1_csidriver.yaml: 0d88939b5339d9918cb2c56ee42a29e1b5c44931c81b7353688644a08030aa5e
  node_linux/node.yaml: 78d3faed250c22facf5bbd79af594721280d7e63efc84113d056547a2455123b
namespace: kube-system
settings:
  defaultStorageClassName: balanced-csi
  enabled:
  version:
choices:
  defaultStorageClassName: [balanced-csi, balanced-storage, ssd-csi, standard-csi]
let:
  classes: {balanced-csi: pd-balanced, balanced-storage: hyperdisk-balanced, ssd-csi: pd-ssd, standard-csi: pd-standard}
replace:
- - gke.gcr.io/gcp-compute-persistent-disk-csi-driver
  - registry.k8s.io/cloud-provider-gcp/gcp-compute-persistent-disk-csi-driver:${settings.version ?? release.version}
- [sig-storage/csi-attacher, "sig-storage/csi-attacher:v4.8.1"]
- [sig-storage/csi-node-driver-registrar, "sig-storage/csi-node-driver-registrar:v2.13.0"]
- [sig-storage/csi-provisioner, "sig-storage/csi-provisioner:v6.0.0"]
- [sig-storage/csi-resizer, "sig-storage/csi-resizer:v2.0.0"]
- [sig-storage/csi-snapshotter, "sig-storage/csi-snapshotter:v8.2.1"]
objects:
- $if: spec.cloudConfig.manageStorageClasses != false
  $each: let.classes
  $then:
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: "${item.key}"}
    provisioner: pd.csi.storage.gke.io
    parameters: {type: "${item.value}"}
    allowVolumeExpansion: true
    volumeBindingMode: WaitForFirstConsumer
- $if: cluster.kopsDefaults && spec.cloudConfig.manageStorageClasses != false
  apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: standard}
  provisioner: pd.csi.storage.gke.io
  parameters: {type: pd-standard}
patches:
- $if: spec.cloudConfig.manageStorageClasses != false
  target: {kind: StorageClass, name: "${settings.defaultStorageClassName}"}
  patch: {metadata: {annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
- target: {kind: Deployment, name: csi-gce-pd-controller}
  patch:
    spec:
      template:
        spec:
          containers:
          - name: gce-pd-driver
            args: [--v=2, "--endpoint=unix:/csi/csi.sock", --run-node-service=false, "--extra-labels=k8s-io-cluster-name=${cloud.cluster}"]
            env: null
            volumeMounts: [{mountPath: /etc/cloud-sa, $patch: delete}]
          - {$if: "!addons.snapshot-controller", name: csi-snapshotter, $patch: delete}
          volumes: [{name: cloud-sa-volume, $patch: delete}]
- target: {kind: DaemonSet, name: csi-gce-pd-node}
  patch:
    spec:
      template:
        spec:
          containers:
          - name: gce-pd-driver
            args: [--v=2, "--endpoint=unix:/csi/csi.sock", --run-controller-service=false, --node-name=$(KUBE_NODE_NAME)]
needs:
  serviceAccount: kube-system/csi-gce-pd-controller-sa
  workload: {kind: Deployment, name: csi-gce-pd-controller}
  permissions:
  - compute.disks.create
  - compute.disks.delete
  - compute.disks.get
  - compute.disks.list
  - compute.disks.resize
  - compute.disks.setLabels
  - compute.disks.use
  - compute.instances.attachDisk
  - compute.instances.detachDisk
  - compute.instances.get
  - compute.zoneOperations.get
  - compute.zones.list
  - $if: addons.snapshot-controller
    $then:
    - compute.disks.createSnapshot
    - compute.globalOperations.get
    - compute.snapshots.create
    - compute.snapshots.delete
    - compute.snapshots.get
    - compute.snapshots.list
    - compute.snapshots.useReadOnly
