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

peers:
  # The node finds each peer through its SRV record, or at the domain itself.
  domains: [node.partner.example, node.third.example]
  # Also mirror the logs that these peers mirror. To mirror only their own logs, use `allowlist`.
  admission: transitive
  quorum: 2
  # An erasure notice from a node that is not listed here counts only for that node's own domain.
  trust_erasures: []

# Gossip announces new entries over UDP and TCP. Without it, nodes poll their peers and notify each
# other over HTTPS.
gossip:
  listen: 0.0.0.0:7946
  advertise: 192.0.2.7:7946 # the address that other nodes send hints to
  keys: /etc/mirnode/gossip-keys # one key per line: openssl rand -base64 32
