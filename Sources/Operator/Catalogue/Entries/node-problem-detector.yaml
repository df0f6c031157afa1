name: node-problem-detector
field: nodeProblemDetector
releases:
- version: v0.8.25
  kubernetes: ">=1.20.0"
  source: https://raw.githubusercontent.com/kubernetes/node-problem-detector/6c202247ea8daed56c17af31cb1ef5d20d2d3cf9/deployment
  files:
    node-problem-detector-config.yaml: 055ff19c3e90735e05a73500ab5913c0b0010a5378b830442802b218dd3bca4f
    node-problem-detector.yaml: b582a748779ba5bd4e026389bb1b289819071057e22470fb3efddf8898655657
    rbac.yaml: 9f94a12eea02f538cacba39246237cee9e3615b8895a5505e9deba5b8cb61748
- {version: v0.8.19, kubernetes: ">=1.20.0", former: true}
source: https://raw.githubusercontent.com/kubernetes/node-problem-detector/ca907dc10195552f435b3fe0f198cfd40a77b7eb/deployment
files:
  node-problem-detector-config.yaml: 055ff19c3e90735e05a73500ab5913c0b0010a5378b830442802b218dd3bca4f
  node-problem-detector.yaml: 3595d2af9e37ccbe5d6e8a92be5cee8c6935855b7187ee3a7c2bb42131d9b038
  rbac.yaml: 9f94a12eea02f538cacba39246237cee9e3615b8895a5505e9deba5b8cb61748
settings:
  cpuLimit:
  cpuRequest:
  enabled:
  image:
  memoryLimit:
  memoryRequest:
kopsSettings: {cpuRequest: 20m, memoryRequest: 100Mi}
let:
  # The manifest names an earlier one.
  image: {$if: "!release.former", $then: "registry.k8s.io/node-problem-detector/node-problem-detector:${release.version}"}
patches:
- target: {kind: DaemonSet, name: node-problem-detector}
  patch:
    spec:
      template:
        spec:
          containers:
          - name: node-problem-detector
            image: ${settings.image ?? let.image}
            resources:
              limits:
                cpu: {$if: cluster.kopsDefaults && !settings.cpuLimit, $then: null, $else: "${settings.cpuLimit ?? settings.cpuRequest}"}
                memory: ${settings.memoryLimit ?? settings.memoryRequest}
              requests: {cpu: "${settings.cpuRequest}", memory: "${settings.memoryRequest}"}
