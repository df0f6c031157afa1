# Only its controller for load balancers runs: kubelet labels its own node, and protokube deletes those of machines that are gone.
name: gce-cloud-controller
field: cloudControllerManager
provides: [loadBalancers]
clouds: [gce]
default: true
unpublished: [v36.4.10]
releases:
- {version: v37.2.5, kubernetes: ">=1.37.0", tested: 37}
- {version: v36.4.9, kubernetes: ">=1.36.0"}
- {version: v35.0.8, kubernetes: ">=1.29.0"}
- {version: v28.2.1, kubernetes: ">=1.28.0"}
- {version: v27.1.6, kubernetes: ">=1.27.0"}
- {version: v26.2.4, kubernetes: ">=1.26.0"}
- {version: v35.0.0, kubernetes: ">=1.29.0", former: true}
source: https://raw.githubusercontent.com/kubernetes/cloud-provider-gcp/5efae2d228b66db5478bee2fba8a3dccd18c8a5b/deploy/packages/default
files:
  manifest.yaml: a3ba63e5d9b3c87cfabd93bdd2e3e3ded2880c94767985058383428d81270bd5
settings:
  allowUntaggedCloud:
  cloudProvider:
  clusterName:
  concurrentNodeSyncs:
  cpuRequest:
  image:
  leaderElection.leaderElect:
  leaderElection.leaderElectLeaseDuration:
  leaderElection.leaderElectRenewDeadlineDuration:
  leaderElection.leaderElectResourceLock:
  leaderElection.leaderElectRetryPeriod:
  logLevel: 2
  nodeStatusUpdateFrequency:
choices:
  cloudProvider: [gce]
  leaderElection.leaderElect: [true]
  leaderElection.leaderElectResourceLock: [leases]
let:
  image: registry.k8s.io/cloud-provider-gcp/cloud-controller-manager:${release.version}
objects:
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: cloud-controller-manager, namespace: kube-system}
  data:
    cloud.config:
      $lines:
      - "[global]"
      - project-id = ${spec.project}
      - network-project-id = ${cloud.networkProject}
      - network-name = ${cloud.network}
      - subnetwork-name = ${cloud.subnetwork}
      - node-tags = ${cloud.nodeTag}
      - node-tags = ${cloud.controlPlaneTag}
      - multizone = true
# The provider makes some calls under an account of its own, to which the manifest grants nothing.
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: "gce:cloud-provider", namespace: kube-system}
  rules: [{apiGroups: [""], resources: [configmaps], verbs: [create, get, list, patch, update, watch]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: "gce:cloud-provider", namespace: kube-system}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "gce:cloud-provider"}
  subjects: [{kind: ServiceAccount, name: cloud-provider, namespace: kube-system}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: "gce:cloud-provider"}
  rules:
  - {apiGroups: [""], resources: [events], verbs: [create, patch, update]}
  - {apiGroups: [""], resources: [services/status], verbs: [patch, update]}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: "gce:cloud-provider"}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "gce:cloud-provider"}
  subjects: [{kind: ServiceAccount, name: cloud-provider, namespace: kube-system}]
patches:
- target: {kind: DaemonSet, name: cloud-controller-manager}
  patch:
    spec:
      template:
        spec:
          nodeSelector: null
          tolerations: [{operator: Exists}]
          containers:
          - name: cloud-controller-manager
            image: ${settings.image ?? let.image}
            args:
            - --cloud-provider=gce
            - --cloud-config=/etc/kubernetes/cloud.config
            - --cluster-name=${settings.clusterName ?? cloud.cluster}
            - --controllers=service
            - --configure-cloud-routes=false
            - --use-service-account-credentials=true
            - --v=${settings.logLevel}
            - --allow-untagged-cloud=${settings.allowUntaggedCloud}
            - --concurrent-node-syncs=${settings.concurrentNodeSyncs}
            - --leader-elect=${settings.leaderElection.leaderElect}
            - --leader-elect-lease-duration=${settings.leaderElection.leaderElectLeaseDuration}
            - --leader-elect-renew-deadline=${settings.leaderElection.leaderElectRenewDeadlineDuration}
            - --leader-elect-resource-lock=${settings.leaderElection.leaderElectResourceLock}
            - --leader-elect-retry-period=${settings.leaderElection.leaderElectRetryPeriod}
            - --node-status-update-frequency=${settings.nodeStatusUpdateFrequency}
            resources: {requests: {cpu: "${settings.cpuRequest}"}}
            volumeMounts: [{mountPath: /etc/kubernetes/cloud.config, subPath: cloud.config}]
          volumes: [{name: cloudconfig, hostPath: null, configMap: {name: cloud-controller-manager}}]
needs:
  controlPlaneLabels: {node.kubernetes.io/exclude-from-external-load-balancers: ""}
  permissions:
  - compute.addresses.create
  - compute.addresses.createInternal
  - compute.addresses.delete
  - compute.addresses.deleteInternal
  - compute.addresses.get
  - compute.addresses.list
  - compute.addresses.use
  - compute.addresses.useInternal
  - compute.firewalls.create
  - compute.firewalls.delete
  - compute.firewalls.get
  - compute.firewalls.update
  - compute.forwardingRules.create
  - compute.forwardingRules.delete
  - compute.forwardingRules.get
  - compute.globalOperations.get
  - compute.healthChecks.create
  - compute.healthChecks.delete
  - compute.healthChecks.get
  - compute.healthChecks.update
  - compute.healthChecks.useReadOnly
  - compute.httpHealthChecks.create
  - compute.httpHealthChecks.delete
  - compute.httpHealthChecks.get
  - compute.httpHealthChecks.update
  - compute.httpHealthChecks.useReadOnly
  - compute.instanceGroups.create
  - compute.instanceGroups.delete
  - compute.instanceGroups.get
  - compute.instanceGroups.list
  - compute.instanceGroups.update
  - compute.instanceGroups.use
  - compute.instances.get
  - compute.instances.use
  - compute.networks.get
  - compute.networks.updatePolicy
  - compute.networks.use
  - compute.regionBackendServices.create
  - compute.regionBackendServices.delete
  - compute.regionBackendServices.get
  - compute.regionBackendServices.update
  - compute.regionBackendServices.use
  - compute.regionOperations.get
  - compute.subnetworks.get
  - compute.subnetworks.use
  - compute.targetPools.addInstance
  - compute.targetPools.create
  - compute.targetPools.delete
  - compute.targetPools.get
  - compute.targetPools.removeInstance
  - compute.targetPools.use
  - compute.zones.list
refusals:
- {$if: settings.concurrentNodeSyncs == 0 || settings.concurrentNodeSyncs < 0, field: concurrentNodeSyncs, message: must be at least 1, remedy: raise it}
- {$if: settings.concurrentNodeSyncs && cluster.minor < 27, field: concurrentNodeSyncs, message: needs Kubernetes 1.27, remedy: remove it}
