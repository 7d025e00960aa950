# This file runs one production node, which gets its own certificate. Point the domain at this host,
# and run these commands in this folder:
#
#   export COMPOSE_FILE=node-compose.yml
#   docker compose run --rm node setup --dir /data --domain node.example --acme
#   docker compose up --detach
#   docker compose exec node /mir setup
#   docker compose cp node:/data/node.recovery .
#
# The volume is laid out as `mir setup --dir` describes. Keep the recovery file on another machine, and
# copy /data/backups there every day. The node cannot validate DNSSEC through Docker's resolver, so give
# `setup` one that you trust: --resolver tls://ADDR:853#NAME

name: mirnode

services:
  node:
    build: ..
    image: mirnode
    environment:
      MIR_CONFIG: /data/node.yaml
      # These cancel the image's variables, which would override the settings.
      MIR_DATA_DIR: ""
      MIR_LISTEN: ""
    ports: ["443:443"]
    sysctls: { net.ipv4.ip_unprivileged_port_start: "443" }
    volumes: ["data:/data"]
    user: "65532:65532"
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    stop_grace_period: 30s
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "3" }
    healthcheck:
      test: [CMD, /mir, status, --json]
      start_period: 60s

volumes:
  data:
