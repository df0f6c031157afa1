apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: shop
          image: kopslite/page:1
          imagePullPolicy: IfNotPresent
          command: [sh, -c, 'cd /tmp && echo {{ .Values.greeting }} from {{ .Chart.Version }} > index.html && exec httpd -f -p 8080']
          readinessProbe:
            httpGet: {path: /, port: 8080}
            periodSeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {app: shop}
  ports: [{port: 80, targetPort: 8080}]
{{- if .Values.hasNotes }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: notes
data: {a: b}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orders
  annotations: {helm.sh/resource-policy: keep}
data: {a: b}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: trial
  annotations: {helm.sh/hook: test}
