# A page with a replica on each machine, which says where its client is.
apiVersion: apps/v1
kind: Deployment
metadata: {name: page}
spec:
  replicas: 2
  selector: {matchLabels: {app: page}}
  template:
    metadata: {labels: {app: page}}
    spec:
      terminationGracePeriodSeconds: 5
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: page}}}
      containers:
        - name: page
          image: kopslite/page:1
          command: [sh, -ec]
          args:
            - |
              mkdir /tmp/cgi-bin && cd /tmp
              printf '%s\n' '#!/bin/sh' 'printf "Content-Type: text/plain\r\n\r\nclient $HTTP_X_FORWARDED_FOR\n"' > cgi-bin/page
              chmod +x cgi-bin/page
              exec httpd -f -p 8080
          readinessProbe: {httpGet: {path: /cgi-bin/page, port: 8080}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: page}
spec: {selector: {app: page}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: page}
spec:
  rules:
    - http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: page, port: {number: 80}}}}]}
