# A node of a consortium whose domains have private addresses, with its own DNS and certificate authority.

domain: node.bank-a.test
network: staging
data_dir: /var/lib/mirnode
listen: 10.20.0.5:8443
tls:
  cert: /etc/mirnode/cert.pem
  key: /etc/mirnode/key.pem
operator_listen: 127.0.0.1:9090

discovery:
  resolvers: ["tls://10.20.0.2:853#dns.consortium.test"] # over TLS, so that its DNSSEC results count
  # Look-ups never connect to private addresses, because any domain can point there. Name the ranges of the members' servers as
  # narrowly as you can: whoever can submit a claim can make this node connect there.
  allow_ranges: [10.20.0.0/16]
  extra_ca_file: /etc/mirnode/consortium-ca.pem
  well_known_port: 8443 # where the members serve /.well-known/mir.json
  # A closed network has few domains, and rotated keys should be seen soon.
  default_ttl: 5m
  max_ttl: 1h

limits:
  # A member sends its claims from one server, so each needs a higher limit.
  submit_per_second: 5000
  submit_burst: 50000
  domain_per_second: 5000
  domain_burst: 50000
  # The members know each other, so they need no daily storage budgets.
  domain_mb_per_day: 0
  strangers_mb_per_day: 0
