# This file runs one node as two processes on PostgreSQL, on ports 8081 and 8082 of 127.0.0.1.
# docs/guides/run-on-postgresql.md explains the settings. To start the node, run these commands in this folder:
#
#   mkdir -m 700 keys && mir key new --out keys/node.pem && openssl rand -hex 32 > keys/master && sudo chown -R 65532 keys
#   DOMAIN=node.example docker compose -f postgres-compose.yml up --build --detach
#
# Add NETWORK=production to join the real network. Run the operator's commands in either container,
# as in `docker compose -f postgres-compose.yml exec one /mir status`.
#
# Each process writes a daily backup to /data/backups in its volume. Copy those to another machine, and
# add RECIPIENTS with a public key from age-keygen, so that they are encrypted and contain the keys.
x-node: &node
  build: .. # each service gets its own tag, because parallel builds of one tag can collide
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped # this also retries until the database is ready
  depends_on: [postgres]
  environment:
    MIR_DOMAIN: ${DOMAIN:?the domain of the node}
    MIR_NETWORK: ${NETWORK:-development}
    MIR_PEERS_ADMISSION: transitive
    MIR_DISCOVERY_MAX_TTL: 1h
    MIR_LISTEN: 0.0.0.0:8080
    MIR_OPERATOR_LISTEN: 127.0.0.1:8081 # inside the container, where the commands look for it
    MIR_DATA_DIR: /data/node
    MIR_ORIGIN_SIGNED_FILE: /data/signed
    MIR_BACKUP_DIR: /data/backups
    MIR_BACKUP_RECIPIENTS: ${RECIPIENTS:-}
    MIR_NODE_KEY: /keys/node.pem
    MIR_ACCOUNTS_KEY_FILE: /keys/master
    MIR_STORE_URL: postgres:///postgres?host=/socket&user=postgres

services:
  postgres: # a single server, reachable only through its socket
    image: postgres:17
    network_mode: none
    restart: unless-stopped
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
    volumes: ["database:/var/lib/postgresql/data", "socket:/var/run/postgresql"]
  one:
    <<: *node
    command: [node, "--store-listen=one:7947"]
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["one:/data", "socket:/socket", "./keys:/keys:ro"]
  two:
    <<: *node
    command: [node, "--store-listen=two:7947"]
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["two:/data", "socket:/socket", "./keys:/keys:ro"]

volumes: { database: {}, socket: {}, one: {}, two: {} }
