name: cluster-autoscaler
field: clusterAutoscaler
clouds: [aws, gce]
releases:
- {version: v1.37.0, kubernetes: ">=1.37.0", tested: 37}
- {version: v1.36.2, kubernetes: ">=1.36.0"}
- {version: v1.35.3, kubernetes: ">=1.35.0"}
- {version: v1.34.6, kubernetes: ">=1.34.0"}
- {version: v1.33.6, kubernetes: ">=1.33.0"}
- {version: v1.32.7, kubernetes: ">=1.32.0"}
- {version: v1.31.5, kubernetes: ">=1.31.0"}
- {version: v1.30.7, kubernetes: ">=1.30.0"}
- {version: v1.29.5, kubernetes: ">=1.29.0"}
- {version: v1.28.7, kubernetes: ">=1.28.0"}
- {version: v1.27.8, kubernetes: ">=1.27.0"}
- {version: v1.26.8, kubernetes: ">=1.26.0"}
- {version: v1.25.3, kubernetes: ">=1.25.0"}
- {version: v1.24.3, kubernetes: ">=1.24.0"}
- {version: v1.23.1, kubernetes: ">=1.23.0"}
- {version: v1.22.3, kubernetes: ">=1.22.0"}
- {version: v1.21.3, kubernetes: ">=1.21.0"}
- {version: v1.20.3, kubernetes: ">=1.20.0"}
- {version: v1.36.0, kubernetes: ">=1.36.0", former: true}
- {version: v1.35.1, kubernetes: ">=1.35.0 <1.36.0", former: true}
- {version: v1.34.4, kubernetes: ">=1.34.0 <1.35.0", former: true}
- {version: v1.33.5, kubernetes: ">=1.33.0 <1.34.0", former: true}
- {version: v1.30.0, kubernetes: ">=1.30.0 <1.31.0", former: true}
- {version: v1.29.2, kubernetes: ">=1.29.0 <1.30.0", former: true}
- {version: v1.28.4, kubernetes: ">=1.28.0 <1.29.0", former: true}
- {version: v1.27.7, kubernetes: ">=1.27.0 <1.28.0", former: true}
source: https://raw.githubusercontent.com/kubernetes/autoscaler/9dbc00738847c52e1a7381f86fb39d0833970285/cluster-autoscaler/cloudprovider/aws/examples
files:
  cluster-autoscaler-autodiscover.yaml: 357304da40c08c425ed13a48cfe4d50f666c260675ba6eccd383620d588ac787
reloads: [cluster-autoscaler-priority-expander]
settings:
  awsUseStaticInstanceList:
  balanceSimilarNodeGroups:
  cordonNodeBeforeTerminating:
  cpuRequest: 100m
  createPriorityExpanderConfig: true
  customPriorityExpanderConfig:
  emitPerNodegroupMetrics:
  enabled:
  expander: random
  ignoreDaemonSetsUtilization:
  image:
  maxNodeProvisionTime:
  memoryRequest: 300Mi
  newPodScaleUpDelay:
  podAnnotations:
  scaleDownDelayAfterAdd:
  scaleDownUnneededTime:
  scaleDownUnreadyTime:
  scaleDownUtilizationThreshold:
  skipNodesWithCustomControllerPods:
  skipNodesWithLocalStorage:
  skipNodesWithSystemPods:
kopsSettings: {cordonNodeBeforeTerminating: true}
choices:
  expander: [random, least-waste, most-pods, price, priority]
let:
  image: registry.k8s.io/autoscaling/cluster-autoscaler:${release.version}
  priorities: ${settings.customPriorityExpanderConfig ?? scaling.priorities}
objects:
- $if: settings.expander == priority && settings.createPriorityExpanderConfig
  apiVersion: v1
  kind: ConfigMap
  metadata: {name: cluster-autoscaler-priority-expander, namespace: kube-system}
  data:
    priorities: {$lines: {$each: let.priorities, $then: "${item.key}: ${item.value | json}"}}
patches:
- target: {kind: Deployment, name: cluster-autoscaler}
  patch:
    spec:
      template:
        metadata: {annotations: "${settings.podAnnotations}"}
        spec:
          containers:
          - name: cluster-autoscaler
            image: ${settings.image ?? let.image}
            command:
            - ./cluster-autoscaler
            - --cloud-provider=${cloud.name}
            - {$each: scaling.groups, $then: "--nodes=${item.min}:${item.max}:${item.name}"}
            - --expander=${settings.expander}
            - --aws-use-static-instance-list=${settings.awsUseStaticInstanceList}
            - --balance-similar-node-groups=${settings.balanceSimilarNodeGroups}
            - --cordon-node-before-terminating=${settings.cordonNodeBeforeTerminating}
            - --emit-per-nodegroup-metrics=${settings.emitPerNodegroupMetrics}
            - --ignore-daemonsets-utilization=${settings.ignoreDaemonSetsUtilization}
            - --max-node-provision-time=${settings.maxNodeProvisionTime}
            - --new-pod-scale-up-delay=${settings.newPodScaleUpDelay}
            - --scale-down-delay-after-add=${settings.scaleDownDelayAfterAdd}
            - --scale-down-unneeded-time=${settings.scaleDownUnneededTime}
            - --scale-down-unready-time=${settings.scaleDownUnreadyTime}
            - --scale-down-utilization-threshold=${settings.scaleDownUtilizationThreshold}
            - --skip-nodes-with-custom-controller-pods=${settings.skipNodesWithCustomControllerPods}
            - --skip-nodes-with-local-storage=${settings.skipNodesWithLocalStorage}
            - --skip-nodes-with-system-pods=${settings.skipNodesWithSystemPods}
            - --stderrthreshold=info
            env: {$if: cloud.name == aws, $env: {AWS_REGION: "${cloud.region}"}}
            resources: {$patch: replace, requests: {cpu: "${settings.cpuRequest}", memory: "${settings.memoryRequest}"}}
            # The example mounts the certificates of Amazon Linux; the image has its own.
            volumeMounts: null
          volumes: null
needs:
  serviceAccount: kube-system/cluster-autoscaler
  workload: {kind: Deployment, name: cluster-autoscaler}
  permissions:
  - $if: cloud.name == aws
    $then:
    - Action: [autoscaling:Describe*, ec2:Describe*, ec2:GetInstanceTypesFromInstanceRequirements]
    - Action: [autoscaling:SetDesiredCapacity, autoscaling:TerminateInstanceInAutoScalingGroup]
      Condition:
        StringEquals: {"aws:ResourceTag/KubernetesCluster": "${cluster.name}", "aws:ResourceTag/k8s.io/role/node": "1"}
    $else:
    - compute.instanceGroupManagers.get
    - compute.instanceGroupManagers.list
    - compute.instanceGroupManagers.update
    - compute.instanceGroups.get
    - compute.instanceTemplates.get
    - compute.instances.get
    - compute.instances.list
    - compute.machineTypes.get
    - compute.machineTypes.list
    - compute.regions.get
    - compute.zoneOperations.get
