# The settings of this server's node, which `mir setup` fills in.
# After a change, run: mir setup; systemctl restart mirnode
# To see every setting and its default, run `mir node --help`, or open /manual/settings at any node.

# domain: node.example
network: production

data_dir: "/var/lib/mirnode"
operator_listen: "unix:/run/mirnode/operator.sock"
origin:
  epoch: 1 # the number of the node's log
  signed_file: "/var/lib/mirnode-signed/checkpoints" # detects an older copy of the data, so never restore this file
accounts:
  key_file: "/var/lib/mirnode-keys/accounts" # the master key: keep a copy, separately from the backups
  # Set url, signup, smtp and from to let people log in and sign files in a browser. See /manual/accounts

# Either a reverse proxy on this machine handles HTTPS,
# listen: 127.0.0.1:8080
# trusted_proxies: [127.0.0.1, "::1"]
# or the node does. It reloads the files when they change.
# listen: "[::]:443"
# tls: {cert: /etc/mirnode/fullchain.pem, key: /etc/mirnode/privkey.pem}

# The domain's keys, served at /.well-known/mir.json.
# publish: {node.example: /etc/mirnode/mir.json}

discovery:
  # Whoever controls the resolvers controls which keys the node accepts. If you name none, the system's are used.
  resolvers: []

peers:
  # The operators of these nodes must add your domain too.
  domains: []
  admission: transitive # also mirror the logs that these peers mirror

backup:
  dir: "/var/backups/mirnode" # to use another folder, add ReadWritePaths to the service: systemctl edit mirnode
  every: 24h
  keep: 7
  recipients: [] # the age public keys to encrypt backups for
