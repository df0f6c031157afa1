name: kube-router
field: networking.kuberouter
provides: [policies]
releases: [{version: v2.10.0, kubernetes: ">=1.21.0"}]
source: https://raw.githubusercontent.com/cloudnativelabs/kube-router/50354a16b0179c3d72098a55b9cd966b6c9bfad4/daemonset
files:
  kubeadm-kuberouter-all-features.yaml: 9b216bf96a690a000a4208c673e0b8bc221ffc1f63e53b70e77ed25837fc2cf6
replace: [[cloudnativelabs/kube-router, "cloudnativelabs/kube-router:${release.version}"]]
objects:
# Without kube-proxy, the API server's Service works only once kube-router does.
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: kube-router-kubeconfig, namespace: kube-system}
  data:
    kubeconfig: |
      apiVersion: v1
      kind: Config
      clusters:
      - name: default
        cluster:
          certificate-authority: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
          server: https://${spec.masterInternalName}
      users:
      - name: default
        user:
          tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      contexts:
      - name: default
        context: {cluster: default, user: default}
      current-context: default
patches:
# Without portmap, hostPort does nothing.
- target: {kind: ConfigMap, name: kube-router-cfg}
  patch:
    data:
      cni-conf.json: |
        {"cniVersion": "0.3.0", "name": "mynet", "plugins": [
          {"name": "kubernetes", "type": "bridge", "bridge": "kube-bridge", "isDefaultGateway": true, "hairpinMode": true, "ipam": {"type": "host-local"}},
          {"type": "portmap", "capabilities": {"portMappings": true}}]}
- target: {kind: DaemonSet, name: kube-router}
  patch:
    spec:
      template:
        spec:
          containers:
          - name: kube-router
            args:
            - --run-router=true
            - --run-firewall=true
            - --run-service-proxy=${cluster.kubeProxy | not}
            - --bgp-graceful-restart=true
            - --kubeconfig=/var/lib/kube-router/kubeconfig
            - --service-cluster-ip-range=${spec.serviceClusterIPRange}
            # Otherwise it serves no load balancer's address, since no ranges of those are known.
            - --strict-external-ip-validation=false
            - {$if: cloud.podRouting == tunnel, $then: --overlay-type=full}
          volumes:
          - {name: kubeconfig, configMap: {$patch: replace, name: kube-router-kubeconfig}}
needs:
  ports: [tcp/179, ip/4]
