# The token stays on control planes; the plugin on each node needs none.
name: digitalocean-csi-driver
field: cloudConfig.csiDriver
provides: [claims]
clouds: [digitalocean]
releases:
- version: v4.22.0
  kubernetes: ">=1.36.0"
  source: https://raw.githubusercontent.com/digitalocean/csi-digitalocean/7c5d7096de079db048ff8866aa11eafdbdb9e197/deploy/kubernetes/releases/csi-digitalocean-v4.22.0
  files:
    driver.yaml: 418b1bacfe9ae3dfe77a741c436e1cc7f8e37c8555e8e97fff1b77acd6a252e5
- {version: v4.16.0, kubernetes: ">=1.33.0", former: true}
source: https://raw.githubusercontent.com/digitalocean/csi-digitalocean/a6e6a6c75c94a9011e0c907f0900b650c5e46d77/deploy/kubernetes/releases/csi-digitalocean-v4.16.0
files:
  driver.yaml: 0d0aff7b4a6b207d38d4c46417b4bd3647905ab07a191fdcddce01cc172aae44
settings:
  enabled:
objects:
- apiVersion: v1
  kind: Secret
  metadata: {name: digitalocean-csi, namespace: kube-system, annotations: {kopslite.io/from-secrets: access-token=digitalocean-csi}}
patches:
- {$if: "!addons.snapshot-controller", target: {kind: VolumeSnapshotClass}, patch: {$patch: delete}}
- {$if: spec.cloudConfig.manageStorageClasses == false, target: {kind: StorageClass}, patch: {$patch: delete}}
- target: {kind: StatefulSet, name: csi-do-controller}
  patch:
    spec:
      template:
        spec:
          # It asks the metadata service for its region, which pods cannot reach.
          hostNetwork: true
          nodeSelector: {node-role.kubernetes.io/control-plane: ""}
          tolerations: ${cluster.tolerations}
          containers:
          - name: csi-do-plugin
            env: [{name: DIGITALOCEAN_ACCESS_TOKEN, valueFrom: {secretKeyRef: {name: digitalocean-csi}}}]
          - {$if: "!addons.snapshot-controller", name: csi-snapshotter, $patch: delete}
