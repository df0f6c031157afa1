name: aws-ebs-csi-driver
field: cloudConfig.awsEBSCSIDriver
provides: [claims]
clouds: [aws]
default: true
releases:
- version: v1.70.0
  kubernetes: ">=1.31.0"
  source: https://raw.githubusercontent.com/kubernetes-sigs/aws-ebs-csi-driver/95b4a88de7ad90b7d212a0ecee53524450638689/deploy/kubernetes/base
  files:
    clusterrole-attacher.yaml: bc53aaa5286920922fcb81c2aeac3786579337d0f573bbf0761e8380604c9ac7
    clusterrole-csi-node.yaml: a72c575a8d922c7ce8c3ec9f24fe938e67d0570d009230346e91fd66de587379
    clusterrole-provisioner.yaml: 78525e169f355a136f4ad30314975da2348cd45065bd89eb1e3f2702f788dabe
    clusterrole-resizer.yaml: dbd4056555cf2c2a6bd379797a51fb698e1d819bd74626dccb7a42c07888d10c
    clusterrole-snapshotter.yaml: 2cf71def63c320c0e089a1039ffe23bf014eeb5b3b89ca83f651adc02b8c7f06
    clusterrolebinding-attacher.yaml: 5401db4c974da5ef4ba163b607a048986cb1f4377516f5d4d76b134744a5b5ba
    clusterrolebinding-csi-node.yaml: b4890dccd810c755b754a51fc5a9cba0db519f7aad2fed7b9c0aa03df651cfa9
    clusterrolebinding-provisioner.yaml: f5536026c98df03283806ed70fa5ab713d394c932db6bc4375b526c71056b8b5
    clusterrolebinding-resizer.yaml: 9527e9d78eaedf33721da8a738538a8f73e9ee95faaa9e4d1c25795a7bf691e5
    clusterrolebinding-snapshotter.yaml: 0be1982854c784639fd159abbc312b00ae26e3a85f26cab0c62e72abc286f554
    controller.yaml: e8a65e1ec18406fb61f3943e95b667c29dacf87dc61b8720038e4fe0dc8dc4df
    csidriver.yaml: 512063dc9ab5ace4f377220a4af7130aef756643fa8e567c6633e4d56b6c7052
    node.yaml: 637347e8804126ae592ca027554f9dadca38ff901d7678042452e3a1b70bf9e5
    poddisruptionbudget-controller.yaml: 8e6e676ac9c09a54c65aeb23c8997330f606527a14afda21f8d5c5eedbd5367e
    role-leases.yaml: 3aff9976f179813f6b293384fe6a1f34a286deefec5dd87dcbdeaed1ec62eb15
    rolebinding-leases.yaml: f38bf1423c834792906e3e6d10ed9d3dfc0526c212e1106d0635b33d46940061
    serviceaccount-csi-controller.yaml: 5da92fef21305e235435beb64f6a040c6b53b61f2e5c000e7226b3e8bc5688fb
    serviceaccount-csi-node.yaml: 605bc86729cf27ea3862c2c6f302feaa3bbdf1bf9b73e4dc35816b5db6a4eb15
- {version: v1.58.0, kubernetes: ">=1.25.0", former: true, named: v1.57.1}
source: https://raw.githubusercontent.com/kubernetes-sigs/aws-ebs-csi-driver/c924a799ddd0788c935914cb119d3b7497915ee7/deploy/kubernetes/base
files:
  clusterrole-attacher.yaml: 9d113380f70f0b3021c17e2560d8e219d52866bed1cc51c56b3df642cbea425b
  clusterrole-csi-node.yaml: ab208abd9e51ec97420ac21d8f0ffcd780673d17e96a606bba120fd3e262bf51
  clusterrole-provisioner.yaml: 9017aefae72174f18a8de5f068d69d679e64e2087bbbff1a189faecd59abbbb5
  clusterrole-resizer.yaml: 2fdd04defa3ca89c11cd51f7a774ea36143d0d0f715ea6fe3b2c148cc80ef917
  clusterrole-snapshotter.yaml: a1e66ccfae6be4bf1a1432cbb5ca7240b401502542fb934499a29cd78e5591b9
  clusterrolebinding-attacher.yaml: b8d0d4e0c5ae6584c9ed2f0bea884177f58c7c9a8196f96beed6bc252ce1e97f
  clusterrolebinding-csi-node.yaml: b0ceaad12bff962d8c0ec09b8bd3fd3fc7bfcd6857e6bee6dff850d92884ebc1
  clusterrolebinding-provisioner.yaml: 2c27edbd9f2c5f30e889bd34af31d4efee984c4d1c209795e8f8058de277c54e
  clusterrolebinding-resizer.yaml: 7b243e2b6b96522ffa028e5079569a84df8de01dc4ac190460c681cf3cbab793
  clusterrolebinding-snapshotter.yaml: 5b5a7a50004d8fb6a4d62d4157e6ce96706f3e573a76ad16cb25cdbc35a047a2
  controller.yaml: 260853c74f5760cc7f201a367cac2c14b5966f915305f0c53c4a7cbe8e9655bc
  csidriver.yaml: 690ffe503a75d8716af88bd0c774774d0169d464e5201bac07f6ebf70ff20140
  node.yaml: 74b4a9214deed342eeff6ecb57227f99ebcc96582ca449e1030bfaca18fe0475
  poddisruptionbudget-controller.yaml: 9dc4fbc0d6214954b90ee2e4a82082441ab1c5e6d3de8afb499f21c40fa04944
  role-leases.yaml: f5cf6a41b4d13455d3e4700efedf1304fe599c45340510684a32f46a4b7f16cd
  rolebinding-leases.yaml: fb9b3ab54664cf288a2cf050da7a3969d7e3b1e1aa1d63cfcff5eada3ad5c872
  serviceaccount-csi-controller.yaml: 220692a597e986673ac099f659e7e52b1a98a4642e18322ec2f58a0fd9cbd6c4
  serviceaccount-csi-node.yaml: c7df4a9e08ac7218576ee38fa913ea8b5cbd8b3309aab55232385d42f530a9a0
namespace: kube-system
settings:
  enabled:
  hostNetwork:
  managed:
  podAnnotations:
  version:
  volumeAttachLimit:
replace: [["aws-ebs-csi-driver:${release.named ?? release.version}", "aws-ebs-csi-driver:${settings.version ?? release.version}"]]
let:
  olderClasses: {default: Immediate, gp2: Immediate, kops-ssd-1-17: WaitForFirstConsumer}
objects:
- $if: spec.cloudConfig.manageStorageClasses != false
  apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata:
    name: kops-csi-1-21
    annotations: {storageclass.kubernetes.io/is-default-class: "true"}
  provisioner: ebs.csi.aws.com
  parameters: {type: gp3, encrypted: "true"}
  allowVolumeExpansion: true
  volumeBindingMode: WaitForFirstConsumer
# The older classes of kops, which claims may name; here their volumes are encrypted too.
- $if: cluster.kopsDefaults && spec.cloudConfig.manageStorageClasses != false
  $each: let.olderClasses
  $then:
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: "${item.key}"}
    provisioner: ebs.csi.aws.com
    parameters: {type: gp2, encrypted: "true"}
    allowVolumeExpansion: true
    volumeBindingMode: ${item.value}
patches:
- {$if: cluster.minor < 34, target: {kind: CSIDriver}, patch: {spec: {nodeAllocatableUpdatePeriodSeconds: null}}}
- target: {kind: Deployment, name: ebs-csi-controller}
  patch:
  - {op: add, path: /spec/template/spec/containers/0/args/-, value: "--k8s-tag-cluster-id=${cluster.name}"}
  - {op: add, path: /spec/template/spec/containers/0/args/-, value: "--extra-tags=${cloud.tags}"}
  # The pod for the node may be on the same machine's network.
  - {op: replace, path: /spec/template/spec/containers/0/ports/0/containerPort, value: 9811}
  - {op: test, path: /spec/template/spec/containers/5/name, value: liveness-probe}
  - {op: add, path: /spec/template/spec/containers/5/args/-, value: --health-port=9811}
- target: {kind: Deployment, name: ebs-csi-controller}
  patch:
    spec:
      replicas: ${cluster.replicas}
      template:
        metadata: {annotations: "${settings.podAnnotations}"}
        spec:
          containers:
          - {name: ebs-plugin, env: {$env: {AWS_REGION: "${cloud.region}"}}}
          - {$if: "!addons.snapshot-controller", name: csi-snapshotter, $patch: delete}
- target: {kind: DaemonSet, name: ebs-csi-node}
  patch:
    spec:
      template:
        metadata: {annotations: "${settings.podAnnotations}"}
        spec: {hostNetwork: "${settings.hostNetwork}"}
- $if: settings.volumeAttachLimit
  target: {kind: DaemonSet, name: ebs-csi-node}
  patch: [{op: add, path: /spec/template/spec/containers/0/args/-, value: "--volume-attach-limit=${settings.volumeAttachLimit}"}]
needs:
  serviceAccount: kube-system/ebs-csi-controller-sa
  workload: {kind: Deployment, name: ebs-csi-controller}
  permissions:
  - Action: [ec2:Describe*]
  - Action: [ec2:CopyVolumes, ec2:CreateSnapshot, ec2:CreateVolume]
    Condition: {StringEquals: {"aws:RequestTag/KubernetesCluster": "${cluster.name}"}}
  # A dry run with only this tag tells the driver a type's limit of IOPS.
  - Action: [ec2:CreateVolume]
    Condition: {StringEquals: {"aws:RequestTag/CSIVolumeName": IopsLimitDryRun}}
  - Action: [ec2:CreateTags]
    Condition: {StringEquals: {"ec2:CreateAction": [CopyVolumes, CreateSnapshot, CreateVolume]}}
  # etcd's volumes have the cluster's tag too, but not the driver's.
  - Action:
    - ec2:AttachVolume
    - ec2:CopyVolumes
    - ec2:CreateSnapshot
    - ec2:CreateTags
    - ec2:CreateVolume
    - ec2:DeleteSnapshot
    - ec2:DeleteTags
    - ec2:DeleteVolume
    - ec2:DetachVolume
    - ec2:ModifyVolume
    Condition:
      StringEquals: {"aws:ResourceTag/KubernetesCluster": "${cluster.name}", "aws:ResourceTag/ebs.csi.aws.com/cluster": "true"}
  - Action: [ec2:AttachVolume, ec2:DetachVolume]
    Resource: arn:aws:ec2:*:*:instance/*
    Condition: {StringEquals: {"aws:ResourceTag/KubernetesCluster": "${cluster.name}"}}
  # For a key of the customer's, and only through EBS.
  - Action: [kms:CreateGrant, kms:Decrypt, kms:DescribeKey, kms:GenerateDataKeyWithoutPlaintext, kms:ReEncrypt*]
    Condition: {StringEquals: {"kms:ViaService": "ec2.${cloud.region}.amazonaws.com"}}
