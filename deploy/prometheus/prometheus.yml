# Prometheus configuration for a cluster. Metrics and alerts: docs/reference/metrics.md
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The alerts tell clusters apart by the job, whose name must contain "coordinator".
  - job_name: coordinator
    # If the nodes use api.tls. The last two are for api.tls.client_auth: required.
#    scheme: https
#    tls_config:
#      ca_file: /etc/prometheus/coordinator/ca.crt
#      cert_file: /etc/prometheus/coordinator/prometheus.crt
#      key_file: /etc/prometheus/coordinator/prometheus.key
    # If the nodes have access rules. With `coordctl setup DIR --reader prometheus`, prometheus.connection is the ca_file, and
    # this writes the token: sed -n 's/^token = //p' prometheus.connection >prometheus.token
#    authorization:
#      credentials_file: /etc/prometheus/coordinator/prometheus.token
    static_configs:
      # http.listen of every node.
      - targets: ["n1.example:7402", "n2.example:7402", "n3.example:7402"]
