# Only its controller for load balancers runs, since kubelet labels its own node.
name: digitalocean-cloud-controller
field: cloudControllerManager
provides: [loadBalancers]
clouds: [digitalocean]
releases:
- version: v0.1.73
  kubernetes: ">=1.27.0"
  source: https://raw.githubusercontent.com/digitalocean/digitalocean-cloud-controller-manager/642ce5c0b76a6b51143dba5f2eb5ce9b063c9c3d/releases/digitalocean-cloud-controller-manager
  files:
    v0.1.73.yml: 1bd9019748344fa1cadc7907aaff871b7bea183f6d893d5909b7e7046e1e23a6
- {version: v0.1.45, kubernetes: ">=1.27.0", former: true}
source: https://raw.githubusercontent.com/digitalocean/digitalocean-cloud-controller-manager/1f0e05c99d89bc109d02807df788e7431b1e0dd2/releases
files:
  v0.1.45.yml: e3746a9973b0c2e1798f2d03843565b3c92048a4a9990d81afe7953222e89d30
settings:
  allowUntaggedCloud:
  cloudProvider:
  clusterName:
  concurrentNodeSyncs:
  cpuRequest:
  image:
  logLevel: 2
  nodeStatusUpdateFrequency:
choices:
  cloudProvider: [digitalocean]
objects:
- apiVersion: v1
  kind: Secret
  metadata: {name: digitalocean-cloud-controller, namespace: kube-system, annotations: {kopslite.io/from-secrets: "access-token=digitalocean-cloud-controller,vpc=digitalocean-vpc"}}
patches:
- target: {kind: Deployment, name: digitalocean-cloud-controller-manager}
  patch:
    spec:
      # It elects no leader, and a successor could not start beside the pod that has its port.
      strategy: {type: Recreate}
      template:
        spec:
          nodeSelector: {node-role.kubernetes.io/control-plane: ""}
          tolerations: ${cluster.tolerations}
          containers:
          - name: digitalocean-cloud-controller-manager
            image: ${settings.image}
            args:
            - --controllers=service
            - --v=${settings.logLevel}
            - --allow-untagged-cloud=${settings.allowUntaggedCloud}
            - --cluster-name=${settings.clusterName}
            - --concurrent-node-syncs=${settings.concurrentNodeSyncs}
            - --node-status-update-frequency=${settings.nodeStatusUpdateFrequency}
            resources: {requests: {cpu: "${settings.cpuRequest}"}}
            env:
            - {name: DO_ACCESS_TOKEN, valueFrom: {secretKeyRef: {name: digitalocean-cloud-controller}}}
            # Otherwise load balancers go into the region's default VPC. Add-ons are published before the cluster's has an ID.
            - {name: DO_CLUSTER_VPC_ID, valueFrom: {secretKeyRef: {name: digitalocean-cloud-controller, key: vpc}}}
needs:
  controlPlaneLabels: {node.kubernetes.io/exclude-from-external-load-balancers: ""}
refusals:
- {$if: settings.concurrentNodeSyncs == 0 || settings.concurrentNodeSyncs < 0, field: concurrentNodeSyncs, message: must be at least 1, remedy: raise it}
