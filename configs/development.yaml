# A node on your own machine. Running `mir node` without any settings gives you nearly the same.
# If you also want a DNS server and a demo domain, run `mir cluster` instead.

network: development
data_dir: ./mir-data
listen: 127.0.0.1:8080
operator_listen: 127.0.0.1:8081 # curl http://127.0.0.1:8081/metrics

log:
  level: debug
  requests: all

discovery:
  # To experiment without your own domain, set these to what `mir cluster` prints:
  # resolvers: [udp://127.0.0.1:5353]
  # extra_ca_file: mir-cluster/ca.pem
  # well_known_port: 8443
  allow_ranges: [127.0.0.0/8, "::1/128"]
  min_ttl: 1s # notice a changed key immediately
  default_ttl: 1m
  negative_ttl: 1s

limits:
  read_per_second: 0 # 0 turns a limit off
  submit_per_second: 0
  verify_per_second: 0
  lookup_per_second: 0
  domain_per_second: 0
  connections_per_client: 0
