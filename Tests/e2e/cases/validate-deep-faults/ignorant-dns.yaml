# A CoreDNS that says of every name that it does not exist.
apiVersion: v1
kind: ConfigMap
metadata: {name: ignorant-dns, namespace: kube-system}
data:
  Corefile: |
    . {
        template ANY ANY {
            rcode NXDOMAIN
        }
    }
---
apiVersion: v1
kind: Pod
metadata:
  name: ignorant-dns
  namespace: kube-system
  labels: {case: ignorant}
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: coredns
      image: registry.k8s.io/coredns/coredns:v1.12.1
      args: [-conf, /etc/coredns/Corefile]
      ports: [{name: dns, containerPort: 53, protocol: UDP}]
      volumeMounts: [{name: settings, mountPath: /etc/coredns}]
  volumes: [{name: settings, configMap: {name: ignorant-dns}}]
