# One pod on a lasting volume. It needs common.yaml. Never raise replicas, and never let two pods overlap.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: mirnode
  labels: { part: volume } # lets a restore create the volume without starting a node
spec:
  accessModes: [ReadWriteOncePod] # or ReadWriteOnce, if your storage has no CSI driver
  resources:
    requests: { storage: 20Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mirnode
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: mirnode }
  template:
    metadata:
      labels: { app: mirnode }
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: node
          image: registry.example/mirnode:VERSION
          args: [node]
          envFrom:
            - configMapRef: { name: mirnode }
            - secretRef: { name: mirnode }
          ports:
            - { name: http, containerPort: 8080 }
          startupProbe: # the first start after an upgrade may read the whole log
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 900
          readinessProbe:
            httpGet: { path: "/readyz?for=traffic", port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop: # lets the balancer drop the pod before SIGTERM closes its listener
              sleep: { seconds: 10 }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: mirnode }
