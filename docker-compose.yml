# This file runs a federation of three nodes on one Docker host. A fourth service, `names`, provides
# their DNS, the domains' HTTPS documents and a certificate authority.
#
#   docker compose up --build --detach --wait
#   docker compose exec names /mir cluster publish shop.test --dir /names --key PUBLIC-KEY
#   docker compose cp names:/names/ca.pem .
#   curl --cacert ca.pem --connect-to ::127.0.0.1:8441 https://node1.test:8443/peers
#   docker compose down --volumes
#
# From this machine, you can reach the nodes on ports 8441, 8442 and 8443 of 127.0.0.1.
# docs/guides/run-a-cluster.md has the details.

# Every service runs as an unprivileged user, in a read-only image without a shell.
x-service: &service
  build: . # each service gets its own tag, because parallel builds of one tag can collide
  user: "65532:65532"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: ["/tmp:size=16m,mode=1777,noexec,nosuid,nodev"]
  restart: unless-stopped
  stop_grace_period: 30s
  pids_limit: 256
  mem_limit: 1g
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

# All nodes share these settings. The `names` service creates a folder for each node, which that
# node mounts at /identity, so no node can see another node's key.
x-settings: &settings
  MIR_NETWORK: development
  MIR_DATA_DIR: /data
  # This file has its own volume, so that the node notices if its data is replaced by an older copy.
  MIR_ORIGIN_SIGNED_FILE: /signed/checkpoints
  # The master key has its own volume too. Anybody who has both the key and the data can read
  # accounts, and can sign for the domains whose events the node signs.
  MIR_ACCOUNTS_KEY_FILE: /keys/accounts
  MIR_NODE_KEY: /identity/node-key.pem
  MIR_TLS_CERT: /identity/tls-cert.pem
  MIR_TLS_KEY: /identity/tls-key.pem
  MIR_CA_FILE: /identity/ca.pem
  MIR_GOSSIP_KEYS: /identity/gossip.key
  MIR_RESOLVERS: udp://172.30.53.2:5300
  MIR_ALLOW_RANGES: 172.30.53.0/24
  MIR_WELL_KNOWN_PORT: "8443"
  MIR_DISCOVERY_MIN_TTL: 1s
  MIR_DISCOVERY_DEFAULT_TTL: 10s
  MIR_DISCOVERY_MAX_TTL: 10s
  MIR_DISCOVERY_NEGATIVE_TTL: 1s
  MIR_LOG_FORMAT: json

x-node: &node
  <<: *service
  command: [node]
  depends_on:
    names: { condition: service_healthy }

services:
  names:
    <<: *service
    command:
      - cluster
      - names
      - --dir=/names
      - --address=172.30.53.2
      - --dns-port=5300
      - --https-port=8443
      - --node=node1.test=172.30.53.11:8443
      - --node=node2.test=172.30.53.12:8443
      - --node=node3.test=172.30.53.13:8443
    volumes:
      - names:/names
      - identity1:/names/node1.test
      - identity2:/names/node2.test
      - identity3:/names/node3.test
    networks:
      federation: { ipv4_address: 172.30.53.2 }
    healthcheck:
      test: [CMD, /mir, health, "dns://172.30.53.2:5300/node1.test"]
      interval: 3s
      timeout: 6s
      retries: 10
      start_period: 30s

  node1:
    <<: *node
    environment:
      <<: *settings
      MIR_DOMAIN: node1.test
      MIR_LISTEN: 172.30.53.11:8443
      MIR_PUBLIC_URL: https://node1.test:8443
      MIR_PUBLISH: node1.test=/identity/mir.json
      MIR_PEERS_DOMAINS: node2.test,node3.test
      MIR_GOSSIP_LISTEN: 172.30.53.11:7946
    volumes: ["data1:/data", "signed1:/signed", "keys1:/keys", "identity1:/identity:ro"]
    networks:
      federation: { ipv4_address: 172.30.53.11 }
    ports: ["127.0.0.1:8441:8443"]
    healthcheck: &healthcheck
      test: [CMD, /mir, health, "https://node1.test:8443/readyz"]
      interval: 3s
      timeout: 6s
      retries: 10
      start_period: 60s

  node2:
    <<: *node
    environment:
      <<: *settings
      MIR_DOMAIN: node2.test
      MIR_LISTEN: 172.30.53.12:8443
      MIR_PUBLIC_URL: https://node2.test:8443
      MIR_PUBLISH: node2.test=/identity/mir.json
      MIR_PEERS_DOMAINS: node1.test,node3.test
      MIR_GOSSIP_LISTEN: 172.30.53.12:7946
    volumes: ["data2:/data", "signed2:/signed", "keys2:/keys", "identity2:/identity:ro"]
    networks:
      federation: { ipv4_address: 172.30.53.12 }
    ports: ["127.0.0.1:8442:8443"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, /mir, health, "https://node2.test:8443/readyz"]

  node3:
    <<: *node
    environment:
      <<: *settings
      MIR_DOMAIN: node3.test
      MIR_LISTEN: 172.30.53.13:8443
      MIR_PUBLIC_URL: https://node3.test:8443
      MIR_PUBLISH: node3.test=/identity/mir.json
      MIR_PEERS_DOMAINS: node1.test,node2.test
      MIR_GOSSIP_LISTEN: 172.30.53.13:7946
    volumes: ["data3:/data", "signed3:/signed", "keys3:/keys", "identity3:/identity:ro"]
    networks:
      federation: { ipv4_address: 172.30.53.13 }
    ports: ["127.0.0.1:8443:8443"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, /mir, health, "https://node3.test:8443/readyz"]

networks:
  federation:
    driver: bridge
    ipam:
      config: [{ subnet: 172.30.53.0/24 }]

volumes:
  names:
  identity1:
  identity2:
  identity3:
  data1:
  data2:
  data3:
  signed1:
  signed2:
  signed3:
  keys1:
  keys2:
  keys3:
