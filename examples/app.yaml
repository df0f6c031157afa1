# A web page, served by three pods behind the Service `page.default.svc.cluster.local`.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: page
spec:
  replicas: 3
  selector:
    matchLabels: {app: page}
  template:
    metadata:
      labels: {app: page}
    spec:
      topologySpreadConstraints:
        # The control plane counts as a node without pods, so a skew of 2 allows two pods on each worker.
        - maxSkew: 2
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: page}
      containers:
        - name: page
          image: kopslite/page:1
          imagePullPolicy: IfNotPresent
          # Any image of busybox will do.
          command: [sh, -c, 'cd /tmp && echo "<h1>kopslite</h1><p>Served by $HOSTNAME</p>" > index.html && exec httpd -f -p 8080']
          ports: [{containerPort: 8080}]
          readinessProbe:
            httpGet: {path: /, port: 8080}
            periodSeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: page
spec:
  selector: {app: page}
  ports: [{port: 80, targetPort: 8080}]
