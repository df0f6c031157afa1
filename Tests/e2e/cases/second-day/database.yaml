# PostgreSQL on a claim, and a clerk who logs the number of each order that it has acknowledged.
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999}
      containers:
        - name: db
          image: kopslite/postgres:1
          env: [{name: PGDATA, value: /data/pg}]
          command: [sh, -ec]
          args:
            - |
              [ -e "$PGDATA" ] || { initdb --auth trust --data-checksums && echo 'host all all all trust' >> "$PGDATA/pg_hba.conf"; }
              exec postgres -h 0.0.0.0
          readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 2, timeoutSeconds: 5}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: clerk}
spec:
  selector: {matchLabels: {app: clerk}}
  template:
    metadata: {labels: {app: clerk}}
    spec:
      nodeName: rack1
      terminationGracePeriodSeconds: 1
      containers:
        - name: clerk
          image: kopslite/postgres:1
          command: [sh, -c]
          args:
            - |
              order='create table if not exists orders (id serial); insert into orders default values returning id'
              while sleep 0.5; do id=$(timeout 5 psql -h db -U postgres -qAtc "$order" 2> /dev/null) && echo "$id" >> /orders/acknowledged; done
          volumeMounts: [{name: orders, mountPath: /orders}]
      volumes: [{name: orders, hostPath: {path: /var/lib/orders, type: DirectoryOrCreate}}]
