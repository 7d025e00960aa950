# A public node for one organisation. `mir setup` can write a file like this for you.
#
#   mir node --config single-node.yaml --check    checks the settings
#   mir node --config single-node.yaml            runs the node
#
# docs/reference/settings.md lists every setting with its default. You can also give any setting as an
# environment variable (MIR_DATA_DIR) or a flag (--data-dir).

domain: node.example # the DNS domain that the node belongs to
network: production

# The folder for all the node's data. `mir backup DIR` copies it.
data_dir: /var/lib/mirnode
# The node keeps its last signed checkpoint outside data_dir, so that it can tell when its data has
# been replaced with an older copy.
origin:
  signed_file: /var/lib/mirnode-signed/checkpoints

# The node serves HTTPS itself. If a reverse proxy handles HTTPS instead, leave out `tls` and listen
# on 127.0.0.1:8080. Also name the proxy in trusted_proxies, so that rate limits apply to each
# client and not to the proxy.
listen: "[::]:443"
tls:
  cert: /etc/mirnode/fullchain.pem # reloaded when it changes, or on SIGHUP
  key: /etc/mirnode/privkey.pem
# trusted_proxies: [127.0.0.1, "::1"]

# Metrics, profiles and administration are available only on this machine.
operator_listen: unix:/run/mirnode/operator.sock

# The node can serve a domain's keys at https://DOMAIN/.well-known/mir.json, if the domain points to
# this server. The document must include the node's own key. `mir setup --config FILE` creates both
# the key and the document.
# publish:
#   node.example: /etc/mirnode/mir.json

# Uncomment these settings to let people log in (see docs/guides/manage-accounts.md).
# accounts:
#   url: https://node.example
#   signup: invited
#   key_file: /var/lib/mirnode-keys/accounts # outside data_dir, in a folder that exists
#   smtp: smtps://mail.example:465
#   from: node@node.example

# These plans set the limits for issuers (see "Plans" in docs/reference/issuers.md). To give an issuer a
# plan, run `mir admin issuer plan ISSUER-ID press`. Issuers without a plan get "default".
issuers:
  tiers:
    default: lookups=30/minute writes=60/minute events=1000/day
    press: lookups=120/minute writes=120/minute writes=5000/day events=1000/day
    partner: lookups=120/minute writes=60/minute events=100000/day events=2000000/month claims=100000/day

discovery:
  # Use a resolver on this machine that validates DNSSEC, such as unbound. By default, the node uses
  # the system's resolver.
  resolvers: [udp://127.0.0.1:53]

log:
  format: json
