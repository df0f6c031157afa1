# The cluster's DNS: CoreDNS, laid out as in its own deployment so that any of its images will do, or kube-dns.
apiVersion: v1
kind: ServiceAccount
metadata: {name: coredns, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:coredns"}
rules:
- {apiGroups: [""], resources: [endpoints, namespaces, pods, services], verbs: [list, watch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:coredns"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:coredns"}
subjects: [{kind: ServiceAccount, name: coredns, namespace: kube-system}]
---
$if: "!dns.isKubeDNS"
apiVersion: v1
kind: ConfigMap
metadata: {name: coredns, namespace: kube-system}
data:
  Corefile:
    $if: spec.kubeDNS.externalCoreFile
    $then: ${spec.kubeDNS.externalCoreFile}
    $else:
      $lines:
      - |-
          .:53 {
              errors
              health {
                  lameduck 5s
              }
              ready
      - "    ${dns.apiRewrite}"
      - |2-
            kubernetes ${spec.clusterDNSDomain} in-addr.arpa ip6.arpa {
                pods insecure
                fallthrough in-addr.arpa ip6.arpa
                ttl 30
            }
            prometheus :9153
            forward . ${dns.upstreams} {
                max_concurrent 1000
            }
            cache 30
            loop
            reload
            loadbalance
        }
      - $each: dns.stubs
        $then: |-
          ${item.key}:53 {
              errors
              cache 30
              forward . ${item.value}
          }
---
apiVersion: v1
kind: Service
metadata:
  name: kube-dns
  namespace: kube-system
  labels:
    k8s-app: kube-dns
    kubernetes.io/cluster-service: "true"
    kubernetes.io/name: {$if: dns.isKubeDNS, $then: KubeDNS, $else: CoreDNS}
spec:
  clusterIP: ${spec.kubeDNS.serverIP}
  selector: {k8s-app: kube-dns}
  ports:
  - {name: dns, port: 53, protocol: UDP}
  - {name: dns-tcp, port: 53, protocol: TCP}
  - {$if: "!dns.isKubeDNS", name: metrics, port: 9153, protocol: TCP}
---
apiVersion: ${dns.disruptionBudgetAPI}
kind: PodDisruptionBudget
metadata: {name: kube-dns, namespace: kube-system, labels: {k8s-app: kube-dns}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {k8s-app: kube-dns}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {$if: dns.isKubeDNS, $then: kube-dns, $else: coredns}
  namespace: kube-system
  labels: {k8s-app: kube-dns}
spec:
  replicas: ${spec.kubeDNS.replicas}
  selector: {matchLabels: {k8s-app: kube-dns}}
  strategy:
    type: RollingUpdate
    # An only replica stays until its successor is ready.
    rollingUpdate: {maxUnavailable: {$if: spec.kubeDNS.replicas >= 2, $then: 1, $else: 0}}
  template:
    metadata:
      labels: {k8s-app: kube-dns}
      annotations: ${spec.kubeDNS.podAnnotations}
    spec:
      # Preferences for workers and for nodes without a replica, because any node is better than a pending pod.
      affinity:
        $if: spec.kubeDNS.affinity
        $then: ${spec.kubeDNS.affinity}
        $else:
          nodeAffinity:
            $if: "!spec.allowSchedulingOnControlPlanes"
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions:
                - {key: node-role.kubernetes.io/control-plane, operator: DoesNotExist}
                - {key: node-role.kubernetes.io/master, operator: DoesNotExist}
          # A control plane that runs pods attracts the first replica by its scheduler's pod. That one then repels twice as much.
          podAffinity:
            $if: spec.allowSchedulingOnControlPlanes
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {labelSelector: {matchLabels: {k8s-app: kube-scheduler}}, topologyKey: kubernetes.io/hostname}
          # The scheduler rates the two kinds of affinity separately and alike, so on its own the first would not outweigh the
          # second. An only control plane therefore also repels by its scheduler's pod, and more than all other replicas on one
          # worker do, each of which counts twice: by its own term and by the new pod's.
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: ${dns.replicaWeight}
              podAffinityTerm: {labelSelector: {matchLabels: {k8s-app: kube-dns}}, topologyKey: kubernetes.io/hostname}
            - $if: dns.avoidsControlPlane
              weight: 100
              podAffinityTerm: {labelSelector: {matchLabels: {k8s-app: kube-scheduler}}, topologyKey: kubernetes.io/hostname}
      topologySpreadConstraints:
        $if: dns.spreadsOverZones
        $then:
        - {labelSelector: {matchLabels: {k8s-app: kube-dns}}, maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
      dnsPolicy: Default
      nodeSelector: {kubernetes.io/os: linux}
      priorityClassName: system-cluster-critical
      serviceAccountName: coredns
      # Both names of the control plane's taint, because it depends on the release of the nodes.
      tolerations:
      - {key: CriticalAddonsOnly, operator: Exists}
      - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      - {key: node-role.kubernetes.io/master, effect: NoSchedule}
      - ${spec.kubeDNS.tolerations}
      containers:
      - $if: "!dns.isKubeDNS"
        name: coredns
        image: ${dns.image}
        imagePullPolicy: IfNotPresent
        args: [-conf, /etc/coredns/Corefile]
        livenessProbe:
          $merge: {$if: dns.hasHealth, $then: {httpGet: {path: /health, port: 8080}}, $else: {tcpSocket: {port: 53}}}
          initialDelaySeconds: 60
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 5
        readinessProbe:
          $merge: {$if: dns.hasReady, $then: {httpGet: {path: /ready, port: 8181}}, $else: {tcpSocket: {port: 53}}}
          periodSeconds: 1
          failureThreshold: 6
        ports:
        - {name: dns, containerPort: 53, protocol: UDP}
        - {name: dns-tcp, containerPort: 53, protocol: TCP}
        - {name: metrics, containerPort: 9153, protocol: TCP}
        resources: &resources
          requests:
            cpu: {$if: spec.kubeDNS.cpuRequest, $then: "${spec.kubeDNS.cpuRequest}", $else: 100m}
            memory: {$if: spec.kubeDNS.memoryRequest, $then: "${spec.kubeDNS.memoryRequest}", $else: 70Mi}
          limits:
            memory: {$if: spec.kubeDNS.memoryLimit, $then: "${spec.kubeDNS.memoryLimit}", $else: 170Mi}
        securityContext:
          allowPrivilegeEscalation: false
          # SETGID is for dnsmasq, the stand-in for CoreDNS, which drops its groups when it starts.
          capabilities: {drop: [ALL], add: [NET_BIND_SERVICE, SETGID]}
          readOnlyRootFilesystem: true
        volumeMounts: [{name: config, mountPath: /etc/coredns, readOnly: true}]
      - $if: dns.isKubeDNS
        name: kubedns
        image: {$if: spec.kubeDNS.image, $then: "${spec.kubeDNS.image}", $else: "registry.k8s.io/dns/k8s-dns-kube-dns:1.26.4"}
        args: ["--domain=${spec.clusterDNSDomain}.", --dns-port=10053, --config-dir=/kube-dns-config, --v=2]
        readinessProbe: {httpGet: {path: /readiness, port: 8081}, periodSeconds: 2}
        resources: *resources
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}
        volumeMounts: [{name: config, mountPath: /kube-dns-config, readOnly: true}]
      # It caches, and passes the cluster's names on to the other container.
      - $if: dns.isKubeDNS
        name: dnsmasq
        image: registry.k8s.io/dns/k8s-dns-dnsmasq-nanny:1.26.4
        args:
        - -logtostderr
        - -configDir=/kube-dns-config
        - -restartDnsmasq=true
        - --
        - --keep-in-foreground
        - {$if: spec.kubeDNS.cacheMaxSize, $then: "--cache-size=${spec.kubeDNS.cacheMaxSize}", $else: --cache-size=1000}
        - --dns-forward-max=${spec.kubeDNS.cacheMaxConcurrent}
        - --no-negcache
        - --log-facility=-
        - {$each: dns.localZones, $then: "--server=/${item}/127.0.0.1#10053"}
        - {$each: dns.dnsmasqStubs, $then: "--server=${item}"}
        - {$if: dns.dnsmasqServers, $then: --no-resolv}
        - {$each: dns.dnsmasqServers, $then: "--server=${item}"}
        ports:
        - {name: dns, containerPort: 53, protocol: UDP}
        - {name: dns-tcp, containerPort: 53, protocol: TCP}
        readinessProbe: {tcpSocket: {port: 53}, periodSeconds: 2}
        resources: {requests: {cpu: 100m, memory: 20Mi}}
        volumeMounts: [{name: config, mountPath: /kube-dns-config, readOnly: true}]
      volumes:
      - name: config
        configMap:
          $if: dns.isKubeDNS
          $then: {name: kube-dns, optional: true}
          $else: {name: coredns, items: [{key: Corefile, path: Corefile}]}
