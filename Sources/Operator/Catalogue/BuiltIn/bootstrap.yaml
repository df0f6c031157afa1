# The permissions with which a node gets client certificates, but only for its own name. The roles are built into the API server.
# These two are bound to nobody, which revokes the token that the workers of older releases share.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "kopslite:create-csrs-for-bootstrapping"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:node-bootstrapper"}
subjects: []
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "kopslite:approve-bootstrap-csrs"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:certificates.k8s.io:certificatesigningrequests:nodeclient"}
subjects: []
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "kopslite:approve-renewal-csrs"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes"}]
---
# Lets a machine see whether another has tried new kubelet settings, whether it has a place in a wave, and whether there is a new generation.
# From 1.32 on it only sees its own Node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "kopslite:list-nodes"}
rules:
- {apiGroups: [""], resources: [nodes], verbs: [list]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [kopslite-turn], verbs: [get]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [kopslite-generation], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "kopslite:list-nodes"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "kopslite:list-nodes"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes"}]
---
# Lets the API server reach kubelet for logs, exec and port forwarding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "kopslite:kubelet-api"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:kubelet-api-admin"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "kube-apiserver-kubelet-client"}]
---
# The authorizer AlwaysAllow would also turn off the anonymous health checks.
$if: alwaysAllow
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "kopslite:always-allow"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "cluster-admin"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:authenticated"}]
---
# As under kops, a container in the default namespace that asks for nothing still counts for the scheduler.
$if: kopsDefaults
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: default}
spec: {limits: [{type: Container, defaultRequest: {cpu: 100m}}]}
