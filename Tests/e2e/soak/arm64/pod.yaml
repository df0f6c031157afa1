apiVersion: v1
kind: Pod
metadata: {name: ARCH, labels: {page: ARCH}}
spec:
  nodeSelector: {kubernetes.io/arch: ARCH}
  # An emulated machine may take longer to reboot than pods wait by default.
  tolerations: [{operator: Exists, effect: NoExecute}]
  containers: [{name: page, image: "kopslite/page:1", imagePullPolicy: Never}]
---
apiVersion: v1
kind: Service
metadata: {name: ARCH}
spec:
  selector: {page: ARCH}
  ports: [{port: 8080}]
