# The objects that kubernetes_objects.py copies. It replaces the zeros in their names, and adds a Secret.
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: web-0000000
    namespace: shop
    labels: &labels {app.kubernetes.io/name: web, app.kubernetes.io/version: 1.14.2, pod-template-hash: 7d9c6b5f48}
    annotations: {deployment.kubernetes.io/desired-replicas: "3", deployment.kubernetes.io/revision: "12"}
    ownerReferences:
    - {apiVersion: apps/v1, kind: Deployment, name: web, uid: 5b1f0c52-7a3e-4d19-9c64-2e8f7a1b3d05, controller: true}
  spec:
    replicas: 3
    selector: {matchLabels: *labels}
    template:
      metadata: {labels: *labels}
      spec: &pod
        containers:
        - name: web
          image: registry.example.com/shop/web:1.14.2
          args: [--listen=:8080, --config=/etc/web/web.conf]
          ports: [{name: http, containerPort: 8080}, {name: metrics, containerPort: 9090}]
          env:
          - {name: LOG_LEVEL, value: info}
          - {name: DATABASE_URL, value: "postgres://db.shop.svc:5432/orders"}
          - {name: DATABASE_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
          - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          resources: &resources {requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: "1", memory: 512Mi}}
          readinessProbe: {httpGet: {path: /ready, port: http}}
          livenessProbe: {httpGet: {path: /live, port: http}, initialDelaySeconds: 10}
          securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: &mounts [{name: config, mountPath: /etc/web}, {name: logs, mountPath: /var/log/web}]
        - {name: logs, image: "registry.example.com/tools/logs:3.1", resources: *resources, volumeMounts: *mounts}
        volumes: [{name: config, configMap: {name: web}}, {name: logs, emptyDir: {}}]
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-0000000
    namespace: shop
    labels: *labels
    annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9090"}
    ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web-0000000, uid: 0e6d2a94-31c7-4b8f-a5d2-96f4c07e8b13, controller: true}
  spec: *pod
---
apiVersion: v1
kind: Event
metadata: {name: web-0000000, namespace: shop}
involvedObject:
  apiVersion: v1
  kind: Pod
  name: web-0000000
  namespace: shop
  uid: c47a9e10-58b2-4f63-8d7c-1a3e5b9f2c86
  resourceVersion: "48211"
  fieldPath: spec.containers{web}
type: Warning
reason: Unhealthy
message: 'Readiness probe failed: Get "http://10.244.1.17:8080/ready": connect: connection refused'
source: {component: kubelet, host: node-1}
reportingComponent: kubelet
reportingInstance: node-1
count: 3
firstTimestamp: "2024-05-17T09:30:00Z"
lastTimestamp: "2024-05-17T09:30:20Z"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web-0000000, namespace: shop}
data:
  workers: "4"
  web.conf: |
    [server]
    listen = ":8080"
    read_timeout = "30s"

    [cache]
    address = "redis.shop.svc:6379"
    size = "64MiB"
