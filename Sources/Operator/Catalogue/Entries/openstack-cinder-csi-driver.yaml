# The credentials stay on control planes; the plugin on each node needs none.
name: openstack-cinder-csi-driver
field: cloudConfig.csiDriver
provides: [claims]
clouds: [openstack]
releases:
- version: v1.37.1
  kubernetes: ">=1.37.0"
  source: https://raw.githubusercontent.com/kubernetes/cloud-provider-openstack/b210c18f9c3e370ad70fa670afa3717b7bd88721/manifests/cinder-csi-plugin
  files:
    cinder-csi-controllerplugin-rbac.yaml: d5860423b4484c0015291ef2ad64b4455293a3b3b046cf9a44a876985f767ee5
    cinder-csi-controllerplugin.yaml: 3691b5bd13888de76ca945035fbe83d484bf559edde161b893983ac81ef87dd2
    cinder-csi-nodeplugin-rbac.yaml: 35253bf60a6754fb7aca86cc4112832e2454b229371241e1bbc0afdcdc713a28
    cinder-csi-nodeplugin.yaml: 964c9ac41e28895875cf53ab932dec6d3fa173f83ea226d73a5205131338449d
    csi-cinder-driver.yaml: 3c5caed1cf82eb25b838d85ce7c126fc3a7b67c481ecd2a5b082bed368398397
- {version: v1.36.0, kubernetes: ">=1.33.0", former: true}
source: https://raw.githubusercontent.com/kubernetes/cloud-provider-openstack/bae07f4939caf612e71c43a3a65eaa42cc2bfbae/manifests/cinder-csi-plugin
files:
  cinder-csi-controllerplugin-rbac.yaml: d5860423b4484c0015291ef2ad64b4455293a3b3b046cf9a44a876985f767ee5
  cinder-csi-controllerplugin.yaml: 09dcfc3327dfd008314f3a6ce80077ace2c6aeab1ed3a29d0622dab9b60cc9dd
  cinder-csi-nodeplugin-rbac.yaml: 15b930e8285fa01fd5684a36095af3f303561ba2e09abd183c4b3f517c95a3f2
  cinder-csi-nodeplugin.yaml: 4bb6714bc9c8f60d5a2a69232954467ec101ebafee10742fc575d1fa129553b4
  csi-cinder-driver.yaml: 3c5caed1cf82eb25b838d85ce7c126fc3a7b67c481ecd2a5b082bed368398397
settings:
  enabled:
objects:
- apiVersion: v1
  kind: Secret
  metadata: {name: openstack-csi, namespace: kube-system, annotations: {kopslite.io/from-secrets: clouds.yaml=openstack-csi}}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: openstack-csi, namespace: kube-system}
  data:
    ca.crt: ${cloud.authorities}
    cloud.conf:
      $lines:
      - "[Global]"
      - use-clouds = true
      - clouds-file = /etc/openstack/clouds.yaml
      - cloud = openstack
      - tls-insecure = ${spec.cloudConfig.openstack.insecureSkipVerify}
      - {$if: cloud.authorities, $then: ca-file = /etc/config/ca.crt}
      - "[BlockStorage]"
      - ignore-volume-az = ${spec.cloudConfig.openstack.blockStorage.ignore-volume-az}
    node.conf: "[BlockStorage]\nrescan-on-resize = true\n"
- $if: spec.cloudConfig.manageStorageClasses != false && spec.cloudConfig.openstack.blockStorage.createStorageClass != false
  apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: default, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
  provisioner: cinder.csi.openstack.org
  allowVolumeExpansion: true
  volumeBindingMode: WaitForFirstConsumer
  parameters: {availability: "${spec.cloudConfig.openstack.blockStorage.override-volume-az}"}
patches:
# Otherwise it asks Cinder for the zone of a claim's node, and binds the volume to the nodes in Cinder's.
- $if: spec.cloudConfig.openstack.blockStorage.ignore-volume-az || spec.cloudConfig.openstack.blockStorage.override-volume-az
  target: {kind: Deployment, name: csi-cinder-controllerplugin}
  patch:
  - {op: test, path: /spec/template/spec/containers/5/name, value: cinder-csi-plugin}
  - {op: add, path: /spec/template/spec/containers/5/args/-, value: --with-topology=false}
- target: {kind: Deployment, name: csi-cinder-controllerplugin}
  patch:
    spec:
      template:
        spec:
          nodeSelector: {node-role.kubernetes.io/control-plane: ""}
          tolerations: ${cluster.tolerations}
          containers:
          - name: cinder-csi-plugin
            env: [{name: CLUSTER_NAME, value: "${spec.cloudConfig.openstack.blockStorage.clusterName ?? cluster.name}"}]
            volumeMounts: [{mountPath: /etc/openstack, name: credentials, readOnly: true}]
          - {$if: "!addons.snapshot-controller", name: csi-snapshotter, $patch: delete}
          volumes:
          - {name: secret-cinderplugin, secret: null, configMap: {name: openstack-csi}}
          - {name: credentials, secret: {secretName: openstack-csi}}
- target: {kind: DaemonSet, name: csi-cinder-nodeplugin}
  patch:
    spec:
      template:
        spec:
          containers: [{name: cinder-csi-plugin, env: [{name: CLOUD_CONFIG, value: /etc/config/node.conf}]}]
          volumes: [{name: secret-cinderplugin, secret: null, configMap: {name: openstack-csi}}]
