# Settings for a Prometheus server that runs on the node's machine. Its credentials_file is a copy
# of the node's metrics.token_file.
rule_files: [mirnode-alerts.yml]
scrape_configs:
  - job_name: mirnode
    authorization:
      credentials_file: /etc/prometheus/mirnode-token
    static_configs:
      - targets: ["127.0.0.1:9464"]
