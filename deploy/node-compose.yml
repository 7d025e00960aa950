# This file runs one production node, which gets its own certificate. Point the domain at this host,
# and run these commands in this folder. Add the TXT record that the second one prints, and repeat the
# fourth until it reports that the node is live:
#
#   export COMPOSE_FILE=node-compose.yml
#   docker compose run --rm node setup --dir /data --domain node.example --acme
#   docker compose up --detach
#   docker compose exec node /mir setup
#   docker compose cp node:/data/node.recovery ~
#
# To let people sign files in a browser, give `setup` the flag --accounts, and invite them with
# `docker compose exec node /mir admin account invite EMAIL`.
#
# The node cannot validate DNSSEC through Docker's resolver, so give `setup` one that you trust:
# --resolver tls://ADDR:853#NAME
#
# Keep the recovery file on another machine, and copy the backups to a third one every day:
#
#   docker compose cp node:/data/backups ~
#
# To restore the node on a new host, put node.recovery and the newest backup, named backup.age, into
# ~/restore. If the node has no peers, it has to start its next log, so also add MIR_ORIGIN_EPOCH with
# that log's number (2 the first time) to the environment below. Then run:
#
#   export COMPOSE_FILE=node-compose.yml
#   sudo chown -R 65532 ~/restore
#   docker compose run --rm -v ~/restore:/in:ro node restore /in/backup.age --recovery /in/node.recovery
#   docker compose up --detach
#
# To upgrade, read docs/guides/upgrade-a-node.md, and check out the new release. Then make a backup, and
# replace the container. The data stays in its volume:
#
#   docker compose exec node /mir backup /data/backups
#   docker compose build
#   docker compose down
#   docker compose up --detach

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

# Without IPv6 in this network, Docker would relay all IPv6 readers from one address, and they would share
# one client's limits. Before Docker Engine 27, also put {"experimental": true, "ip6tables": true} into
# /etc/docker/daemon.json. If the host has no IPv6, remove this section.
networks:
  default:
    enable_ipv6: true
    ipam:
      config: [{ subnet: "fd6d:6972:9c41::/64" }]

volumes:
  data:
    name: mirnode-data # whatever this folder is called
