# A public node of one organisation. `mir setup` writes such a file for you.
#
#   mir node --config single-node.yaml --check    checks the settings
#   mir node --config single-node.yaml            runs it
#
# docs/settings.md lists every setting with its default. Each can also be given as a variable (MIR_DATA_DIR) or a flag (--data-dir).

domain: node.example # the DNS domain that the node belongs to
network: production

# The folder for all the node's data. `mir backup DIR` copies it.
data_dir: /var/lib/mirnode
# The last signed checkpoint, kept outside data_dir so that the node can detect an older copy of its data.
origin:
  signed_file: /var/lib/mirnode-signed/checkpoints

# The node serves HTTPS itself. Behind a reverse proxy that handles HTTPS, leave out `tls`, listen on 127.0.0.1:8080 and
# name the proxy in trusted_proxies, so that limits apply to clients and not to the proxy.
listen: "[::]:443"
tls:
  cert: /etc/mirnode/fullchain.pem # reloaded when it changes, or on SIGHUP
  key: /etc/mirnode/privkey.pem
# trusted_proxies: [127.0.0.1, "::1"]

# Metrics, profiles and administration, only on this machine.
operator_listen: unix:/run/mirnode/operator.sock

# A domain's keys, served at https://DOMAIN/.well-known/mir.json if DNS points DOMAIN here. They must include the
# node's own key. `mir setup --config FILE` creates the key and the document.
# publish:
#   node.example: /etc/mirnode/mir.json

# People can log in here (docs/accounts.md).
# accounts:
#   url: https://node.example
#   signup: invited
#   key_file: /var/lib/mirnode-keys/accounts # outside data_dir, in a folder that exists
#   smtp: smtps://mail.example:465
#   from: node@node.example

# The limits of issuers' plans (docs/operators.md, "Plans"). `mir admin issuer plan ISSUER-ID press` gives an issuer a plan;
# "default" applies to issuers without a plan.
issuers:
  tiers:
    default: lookups=30/minute writes=60/minute events=1000/day
    press: lookups=120/minute writes=120/minute writes=5000/day events=1000/day
    partner: lookups=120/minute writes=60/minute events=100000/day events=2000000/month claims=100000/day

discovery:
  # A resolver that validates DNSSEC, on this machine (unbound, for example). The default is the system's resolver.
  resolvers: [udp://127.0.0.1:53]

log:
  format: json
