# The settings and the Service of one node. Apply this file together with either files.yaml or
# postgres.yaml. docs/guides/run-in-containers.md has the steps, including those for the Secret.
apiVersion: v1
kind: ConfigMap
metadata:
  name: mirnode
data:
  # Change these four values.
  MIR_DOMAIN: node.example
  MIR_ACCOUNTS_URL: https://node.example
  MIR_PEERS_DOMAINS: "" # separated by commas
  MIR_TRUSTED_PROXIES: 10.0.0.0/8 # the addresses from which your ingress connects

  MIR_NETWORK: production
  MIR_PEERS_ADMISSION: transitive # also mirror the logs that your peers mirror
  MIR_DISCOVERY_MAX_TTL: 1h # the longest time for which the node caches a domain's keys
  MIR_ACCOUNTS_SIGNUP: invited
  MIR_LISTEN: ":8080"
  MIR_OPERATOR_LISTEN: unix:/data/op.sock
  MIR_LOG_FORMAT: json
  # The node keeps a few files beside this folder, so it must not be the volume itself.
  MIR_DATA_DIR: /data/node
  TMPDIR: /data
  # The Secret supplies these two variables.
  MIR_NODE_KEY: env:NODE_KEY
  MIR_ACCOUNTS_KEY_FILE: env:MASTER_KEY
---
apiVersion: v1
kind: Service
metadata:
  name: mirnode
spec:
  selector: { app: mirnode }
  ports:
    - { name: http, port: 80, targetPort: http }
