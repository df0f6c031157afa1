# A page that never fails a request: a disruption budget, time for kube-proxy to forget a pod, and one pod per node, since
# a kubelet that restarts takes its pods for unready until it has probed them.
apiVersion: apps/v1
kind: Deployment
metadata: {name: guarded}
spec:
  replicas: 2
  selector:
    matchLabels: {app: guarded}
  template:
    metadata:
      labels: {app: guarded}
    spec:
      terminationGracePeriodSeconds: 6
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: guarded}
      containers:
        - name: page
          image: kopslite/page:1
          imagePullPolicy: IfNotPresent
          readinessProbe:
            httpGet: {path: /, port: 8080}
            periodSeconds: 1
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec: {command: [sleep, "4"]}
---
apiVersion: v1
kind: Service
metadata: {name: guarded}
spec:
  type: NodePort
  selector: {app: guarded}
  ports: [{port: 80, targetPort: 8080, nodePort: 30080}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: guarded}
spec:
  minAvailable: 1
  selector:
    matchLabels: {app: guarded}
