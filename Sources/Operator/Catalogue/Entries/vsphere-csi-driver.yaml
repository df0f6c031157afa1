# The credentials stay on control planes; the plugin on each node needs none.
name: vsphere-csi-driver
field: cloudConfig.csiDriver
provides: [claims]
clouds: [vsphere]
releases:
- version: v3.7.5
  kubernetes: ">=1.33.0"
  source: https://raw.githubusercontent.com/kubernetes-sigs/vsphere-csi-driver/6a7daacbac1e9af04eb2f6aabea223f0c4892471/manifests/vanilla
  files:
    namespace.yaml: 3585db4e4ff02c86d515c5be94ca67443c25733a4013246ca1ad8ba8cf7b885f
    vsphere-csi-driver.yaml: 138fe636ed56095ecff816da055611ce1f34d2b61265aefb5ec0612b69a345c2
- {version: v3.7.3, kubernetes: ">=1.33.0", former: true}
source: https://raw.githubusercontent.com/kubernetes-sigs/vsphere-csi-driver/27ec91d0a0fc820724cc5d7a0a2f69d12bc4ff34/manifests/vanilla
files:
  namespace.yaml: 3585db4e4ff02c86d515c5be94ca67443c25733a4013246ca1ad8ba8cf7b885f
  vsphere-csi-driver.yaml: 594c5769f14de0bd89309edca0c15e29efb73bd7e727833965e0ee41dac38531
settings:
  enabled:
reloads: [internal-feature-states.csi.vsphere.vmware.com]
objects:
- apiVersion: v1
  kind: Secret
  metadata: {name: vsphere-config-secret, namespace: vmware-system-csi, annotations: {kopslite.io/from-secrets: csi-vsphere.conf=vsphere-csi}}
- $if: spec.cloudConfig.manageStorageClasses != false
  apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: default, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
  provisioner: csi.vsphere.vmware.com
  allowVolumeExpansion: true
  volumeBindingMode: WaitForFirstConsumer
patches:
- {target: {kind: DaemonSet, name: vsphere-csi-node-windows}, patch: {$patch: delete}}
- target: {kind: Deployment, name: vsphere-csi-controller}
  patch:
    spec:
      # A cluster may have a single control plane, and no two replicas share a machine.
      replicas: 1
      template:
        spec:
          tolerations: ${cluster.tolerations}
          containers: [{$if: "!addons.snapshot-controller", name: csi-snapshotter, $patch: delete}]
