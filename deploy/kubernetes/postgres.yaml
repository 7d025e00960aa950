# Two pods on PostgreSQL, without lasting disks. They need common.yaml, and MIR_STORE_URL in the Secret.
# They keep no backups themselves, so make one every day:
#
#   kubectl exec deployment/mirnode -- /mir backup - --recipient age1… > backup.age
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mirnode
spec:
  replicas: 2
  minReadySeconds: 20 # a pod that cannot reach the leader fails its probe within this time
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: mirnode }
  template:
    metadata:
      labels: { app: mirnode }
    spec:
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: mirnode }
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
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            - name: MIR_STORE_LISTEN # where the other pods reach this one; the brackets also suit IPv4
              value: "[$(POD_IP)]:7947"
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
          livenessProbe: # /healthz can fail while the database does, and a restart would not help
            tcpSocket: { port: http }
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
            - { name: database-ca, mountPath: /etc/postgresql, readOnly: true }
      volumes:
        - name: data
          emptyDir: {}
        - name: database-ca # for a database that has its own certificate authority
          configMap: { name: mirnode-database-ca, optional: true }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mirnode
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: mirnode }
