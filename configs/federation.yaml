# A node that shares its log with two partners and mirrors theirs.
# docs/guides/join-a-federation.md explains each step.

domain: node.example
network: production
data_dir: /var/lib/mirnode
# The node keeps its last signed checkpoint outside data_dir, so that it can tell when its data has
# been replaced with an older copy.
origin:
  signed_file: /var/lib/mirnode-signed/checkpoints
listen: "[::]:443"
tls:
  cert: /etc/mirnode/fullchain.pem
  key: /etc/mirnode/privkey.pem
operator_listen: unix:/run/mirnode/operator.sock

# Set this if other nodes reach this one at an address other than https://node.example.
# public_url: https://host7.node.example:8443

# The node gossips with its peers over HTTPS, so it needs no further port.
peers:
  # The node finds each peer through its SRV record, or at the domain itself.
  domains: [node.partner.example, node.third.example]
  # Also mirror the logs that these peers mirror. To mirror only their own logs, use `allowlist`.
  admission: transitive
  quorum: 2
  # An erasure notice from a node that is not listed here counts only for that node's own domain.
  trust_erasures: []
