name: metrics-server
field: metricsServer
releases:
- {version: v0.8.1, kubernetes: ">=1.31.0"}
- {version: v0.7.2, kubernetes: ">=1.27.0"}
- {version: v0.6.4, kubernetes: ">=1.20.0"}
- {version: v0.8.0, kubernetes: ">=1.31.0", former: true}
source: https://raw.githubusercontent.com/kubernetes-sigs/metrics-server/d66279c6426c6581d9656fe3d42bc52db7c29597/manifests/base
files:
  apiservice.yaml: 03266df7891b56dfffebb855a031b524ed20c6736846417ccd491dd91c6c0ec3
  deployment.yaml: 18970227f17d0c6cb8e7a4a1cdde847117703afd3b0777badf8a006cfea252c2
  rbac.yaml: 510be174d47ae7d05ae6908ccb7ca7111008f18b5d1a920ebc6de6582c23b854
  service.yaml: 1ce19a57f4769906255c3410a38a01fb0f803e21976ce160f506a90638cbb5c7
settings:
  enabled:
  image:
  insecure: false
let:
  image: registry.k8s.io/metrics-server/metrics-server:${release.version}
objects:
- apiVersion: v1
  kind: Secret
  type: kubernetes.io/tls
  metadata:
    name: metrics-server-tls
    namespace: kube-system
    annotations: {kopslite.io/certificate-for: metrics-server}
patches:
# The project leaves the labels to kustomize.
- {target: {kind: Service}, patch: {spec: {selector: &labels {k8s-app: metrics-server}}}}
- target: {kind: APIService}
  patch:
    metadata: {annotations: {kopslite.io/inject-ca: "true"}}
    spec: {insecureSkipTLSVerify: null}
- target: {kind: Deployment}
  patch:
    spec:
      selector: {matchLabels: *labels}
      template:
        metadata: {labels: *labels}
        spec:
          containers:
          - name: metrics-server
            image: ${settings.image ?? let.image}
            args:
            - --secure-port=10250
            - --tls-cert-file=/srv/tls/tls.crt
            - --tls-private-key-file=/srv/tls/tls.key
            - --kubelet-preferred-address-types=InternalIP
            - --kubelet-use-node-status-port
            - --kubelet-insecure-tls=${settings.insecure}
            - --metric-resolution=15s
            volumeMounts: [{name: tls, mountPath: /srv/tls, readOnly: true}]
          volumes: [{name: tls, secret: {secretName: metrics-server-tls}}]
# A small site may have no other node and little room, and is valid before the first metrics are there.
- $if: spec.allowSchedulingOnControlPlanes
  target: {kind: Deployment}
  patch:
    spec:
      template:
        metadata: {labels: {kopslite.io/optional: "true"}}
        spec:
          tolerations: ${cluster.tolerations}
          containers:
          - name: metrics-server
            readinessProbe: {initialDelaySeconds: 5, periodSeconds: 2, failureThreshold: 15}
            resources: {requests: {cpu: 25m, memory: 70Mi}}
