# A node in a consortium that has private addresses, its own DNS and its own certificate authority.

domain: node.bank-a.test
network: staging
data_dir: /var/lib/mirnode
listen: 10.20.0.5:8443
tls:
  cert: /etc/mirnode/cert.pem
  key: /etc/mirnode/key.pem
operator_listen: 127.0.0.1:9090

# Every member names all the others.
peers:
  domains: [node.bank-b.test, node.bank-c.test]

# Every node gossips over HTTPS. memberlist is a second channel, which shortens the slowest deliveries
# in a large group. Open its port to the other members, for both UDP and TCP.
gossip:
  listen: 10.20.0.5:7946
  keys: /etc/mirnode/gossip-keys # the same key on every node, from: openssl rand -base64 32

discovery:
  # The node trusts this resolver's DNSSEC validation because it connects over TLS.
  resolvers: ["tls://10.20.0.2:853#dns.consortium.test"]
  # By default, look-ups never connect to private addresses, because any domain could point to one.
  # List the ranges of the members' servers as narrowly as you can, because anybody who can submit a
  # claim can make this node connect to them.
  allow_ranges: [10.20.0.0/16]
  extra_ca_file: /etc/mirnode/consortium-ca.pem
  well_known_port: 8443 # where the members serve /.well-known/mir.json
  # A closed network has few domains, so the node can afford to look for new keys often.
  default_ttl: 5m
  max_ttl: 1h

limits:
  # Each member sends all its claims from one server, so it needs higher limits than the defaults.
  submit_per_second: 5000
  submit_burst: 50000
  domain_per_second: 5000
  domain_burst: 50000
  # The members know each other, so they need no daily storage budgets.
  domain_mb_per_day: 0
  strangers_mb_per_day: 0
