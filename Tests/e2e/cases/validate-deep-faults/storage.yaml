# A default class whose only volume is a directory of one worker.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: directory
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: directory}
spec:
  storageClassName: directory
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /var/tmp}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [nodes-2]}]}]
