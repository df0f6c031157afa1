# Only its controller for load balancers runs, since kubelet labels its own node.
name: openstack-cloud-controller
field: cloudControllerManager
provides: [loadBalancers]
clouds: [openstack]
releases:
- version: v1.37.1
  kubernetes: ">=1.37.0"
  source: https://raw.githubusercontent.com/kubernetes/cloud-provider-openstack/b210c18f9c3e370ad70fa670afa3717b7bd88721/manifests/controller-manager
  files:
    cloud-controller-manager-role-bindings.yaml: 9336592beeaca44764a4a34372c0e2fe5cd3b8a366bf04ce339e9310e421f767
    cloud-controller-manager-roles.yaml: 4dd736900907acb41584a8753daa08321e9f984b86941d8ce06112a2314b4196
    openstack-cloud-controller-manager-ds.yaml: de877398fc28372a946d52281f51b11a8b73dcdee51ef9378205e19403671a65
- {version: v1.36.0, kubernetes: ">=1.29.0", former: true}
source: https://raw.githubusercontent.com/kubernetes/cloud-provider-openstack/bae07f4939caf612e71c43a3a65eaa42cc2bfbae/manifests/controller-manager
files:
  cloud-controller-manager-role-bindings.yaml: 307401cce798d4300d1fd78b4060c3287dae87d498d0201161049f8bdb5c38be
  cloud-controller-manager-roles.yaml: 7079e3546712fb05c9e3ce29e2663f92dfa1a33f1c6f2f73327fe0f25c2e4ab3
  openstack-cloud-controller-manager-ds.yaml: aa37f8b719a327e7f8c74116eb3c86965c41ddc1a0a228a5d9fbc91d0b91c585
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
  cloudProvider: [openstack]
  leaderElection.leaderElect: [true]
  leaderElection.leaderElectResourceLock: [leases]
let:
  managesGroups: {$if: cloud.balancerProvider == ovn, $then: true}
  method: {$if: cloud.balancerProvider == ovn, $then: SOURCE_IP_PORT}
objects:
- apiVersion: v1
  kind: Secret
  metadata: {name: openstack-cloud-controller, namespace: kube-system, annotations: {kopslite.io/from-secrets: clouds.yaml=openstack-cloud-controller}}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: openstack-cloud-controller, namespace: kube-system}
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
      - "[LoadBalancer]"
      - floating-network-id = ${cloud.floatingNetworkID ?? spec.cloudConfig.openstack.loadbalancer.floatingNetworkID}
      - floating-subnet = ${spec.cloudConfig.openstack.loadbalancer.floatingSubnet | json}
      - subnet-id = ${spec.cloudConfig.openstack.loadbalancer.subnetID}
      - lb-provider = ${cloud.balancerProvider}
      - lb-method = ${spec.cloudConfig.openstack.loadbalancer.method ?? let.method}
      # OVN keeps the addresses of clients, which the machines' security groups do not admit to node ports.
      - manage-security-groups = ${spec.cloudConfig.openstack.loadbalancer.manageSecurityGroups ?? let.managesGroups}
      - enable-ingress-hostname = ${spec.cloudConfig.openstack.loadbalancer.enableIngressHostname}
      - ingress-hostname-suffix = ${spec.cloudConfig.openstack.loadbalancer.ingressHostnameSuffix | json}
      - flavor-id = ${spec.cloudConfig.openstack.loadbalancer.flavorID}
      - create-monitor = true
patches:
- target: {kind: DaemonSet, name: openstack-cloud-controller-manager}
  patch:
    spec:
      template:
        spec:
          tolerations: [{operator: Exists}]
          containers:
          - name: openstack-cloud-controller-manager
            image: ${settings.image}
            args:
            - /bin/openstack-cloud-controller-manager
            - --cloud-provider=openstack
            - --cloud-config=/etc/config/cloud.conf
            - --cluster-name=${settings.clusterName ?? cluster.name}
            - --controllers=service
            - --use-service-account-credentials=false
            - --bind-address=127.0.0.1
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
            volumeMounts:
            - {mountPath: /etc/kubernetes/pki, $patch: delete}
            - {mountPath: /etc/openstack, name: credentials, readOnly: true}
          volumes:
          - {name: k8s-certs, $patch: delete}
          - {name: cloud-config-volume, secret: null, configMap: {name: openstack-cloud-controller}}
          - {name: credentials, secret: {secretName: openstack-cloud-controller}}
needs:
  controlPlaneLabels: {node.kubernetes.io/exclude-from-external-load-balancers: ""}
refusals:
- {$if: settings.concurrentNodeSyncs == 0 || settings.concurrentNodeSyncs < 0, field: concurrentNodeSyncs, message: must be at least 1, remedy: raise it}
