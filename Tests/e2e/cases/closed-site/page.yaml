apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: page}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: page, labels: {app: page}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: page
    image: IMAGE
    command: [sh, -c, "echo from a claim > /page/index.html && exec httpd -f -p 8080 -h /page"]
    volumeMounts: [{name: page, mountPath: /page}]
  volumes: [{name: page, persistentVolumeClaim: {claimName: page}}]
---
apiVersion: v1
kind: Service
metadata: {name: page}
spec: {selector: {app: page}, ports: [{port: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: page}
spec:
  rules:
  - host: page.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: page, port: {number: 8080}}}}]}
