# The settings of this server's node. `mir setup` fills them in. After a change: mir setup; systemctl restart mirnode
# Every setting with its default: mir node --help, or /manual/settings at any node.

# domain: node.example
network: production

data_dir: "/var/lib/mirnode"
operator_listen: "unix:/run/mirnode/operator.sock"
origin:
  epoch: 1 # the number of the node's log
  signed_file: "/var/lib/mirnode-signed/checkpoints" # it reveals an older copy of the data: never restore it
accounts:
  key_file: "/var/lib/mirnode-keys/accounts" # the master key: keep a copy apart from the backups
  # With url, signup, smtp and from, people can log in and sign in a browser: /manual/accounts

# Either a reverse proxy on this machine does HTTPS,
# listen: 127.0.0.1:8080
# trusted_proxies: [127.0.0.1, "::1"]
# or the node does. It reads the files again when they change.
# listen: "[::]:443"
# tls: {cert: /etc/mirnode/fullchain.pem, key: /etc/mirnode/privkey.pem}

# The domain's keys, served at /.well-known/mir.json.
# publish: {node.example: /etc/mirnode/mir.json}

discovery:
  # Whoever controls its answers controls which keys the node accepts. Without any: the system's.
  resolvers: []

peers:
  # Their operators name your domain too.
  domains: []
  admission: transitive # also mirror the logs that these peers mirror

backup:
  dir: "/var/backups/mirnode" # for another, add ReadWritePaths to the service: systemctl edit mirnode
  every: 24h
  keep: 7
  recipients: [] # public keys of age, to encrypt for
