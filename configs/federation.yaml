# A node that shares its log with two partners and mirrors theirs. docs/federation.md explains each step.

domain: node.example
network: production
data_dir: /var/lib/mirnode
# The last signed checkpoint, kept outside data_dir so that the node can detect an older copy of its data.
origin:
  signed_file: /var/lib/mirnode-signed/checkpoints
listen: "[::]:443"
tls:
  cert: /etc/mirnode/fullchain.pem
  key: /etc/mirnode/privkey.pem
operator_listen: unix:/run/mirnode/operator.sock

# Where other nodes reach this one, if that is not https://node.example:
# public_url: https://host7.node.example:8443

peers:
  domains: [node.partner.example, node.third.example] # found by their SRV record, or at the domain itself
  admission: transitive # also the logs that these peers mirror; allowlist mirrors only their own
  quorum: 2
  trust_erasures: [] # other nodes' notices only count for claims of their own domain

# Hints of new entries, over UDP and TCP. Without gossip, peers are polled, and notify each other over HTTPS.
gossip:
  listen: 0.0.0.0:7946
  advertise: 192.0.2.7:7946 # the address that other nodes send hints to
  keys: /etc/mirnode/gossip-keys # one key per line: openssl rand -base64 32
