name: local-path-provisioner
field: localPathProvisioner
provides: [claims]
releases:
- version: v0.0.39
  kubernetes: ">=1.20.0"
  source: https://raw.githubusercontent.com/rancher/local-path-provisioner/21f7208e29e88c314e9bf29829860c44831bd57d/deploy
  files:
    local-path-storage.yaml: 6e588dc255fea9799e13e5d34336fbd84fe1d9a9700acf61c6dd6138cc754103
- {version: v0.0.37, kubernetes: ">=1.20.0", former: true}
source: https://raw.githubusercontent.com/rancher/local-path-provisioner/49b2be8e26d6d34c9afaa21fa33108d2e82f8955/deploy
files:
  local-path-storage.yaml: 9781b39c24f3f651bd6d6e41b561e04e4904bbdb6d4f8c7a6009df3a702dcd65
settings:
  defaultClass: true
  enabled:
  helperImage: docker.io/library/busybox:1.37.0
# The helper's pod is a text in a ConfigMap, and names an image without a tag.
replace:
- ["image: docker.io/library/busybox", "image: ${settings.helperImage | json}"]
patches:
# That pod mounts a directory of the host.
- target: {kind: Namespace}
  patch: {metadata: {labels: {pod-security.kubernetes.io/enforce: privileged}}}
- target: {kind: Deployment}
  patch: {spec: {template: {spec: {tolerations: "${cluster.tolerations}"}}}}
# Unlike a hostPath, a local volume is not made anew and empty on a machine that has lost it.
- target: {kind: StorageClass}
  patch:
    metadata:
      annotations:
        defaultVolumeType: local
        storageclass.kubernetes.io/is-default-class: ${settings.defaultClass | text}
# Each claim's directory is open to all, since its pod may run as any user.
needs:
  privateDirectories: [/opt/local-path-provisioner]
