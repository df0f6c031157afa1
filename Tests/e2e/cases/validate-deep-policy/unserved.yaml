apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: unserved}
spec: {podSelector: {}}
---
apiVersion: v1
kind: Service
metadata: {name: unserved}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: unserved}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
