# Restores a backup from standard input into the volume of files.yaml, while the node is stopped.
# docs/guides/run-in-containers.md has the steps. For postgres.yaml, use the volumes and mounts of that
# file, put the URL of an empty database into the Secret mirnode-restore as RESTORE_URL, and add --to and
# "$(RESTORE_URL)" to the arguments.
apiVersion: v1
kind: Pod
metadata:
  name: mirnode-restore
spec:
  restartPolicy: Never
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
      args: [restore, "-", --identity, "env:BACKUP_KEY"]
      stdin: true
      stdinOnce: true
      envFrom:
        - configMapRef: { name: mirnode }
        - secretRef: { name: mirnode }
        - secretRef: { name: mirnode-restore }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /data }
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: mirnode }
