# Demo: three nodes, a pool of three instances, Prometheus and Grafana.
#   docker compose -f deploy/container/compose.yaml up -d
# Console: http://localhost:7402, Prometheus: http://localhost:9090, Grafana: http://localhost:3000
#
# All containers run on one machine and without TLS. For real clusters, see docs/operate/containers.md.
name: coordinator

x-container: &container
  image: ${COORDINATOR_IMAGE:-coordinator}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-node: &node
  <<: *container
  mem_limit: 512m
  # shutdown.grace, and 20 s to close the log.
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, curl, -fsS, --unix-socket, /tmp/http.sock, "http://localhost/readyz"]
    interval: 5s
    start_period: 30s

x-cluster: &cluster
  COORDINATOR_CLUSTER_ID: demo
  COORDINATOR_CLUSTER_NODES: >-
    [{id: n1, raft: "n1:7401", api: "n1:7400"},
    {id: n2, raft: "n2:7401", api: "n2:7400"},
    {id: n3, raft: "n3:7401", api: "n3:7400"}]
  COORDINATOR_INSECURE: "true"

x-instance: &instance
  <<: *container
  mem_limit: 256m
  environment:
    COORDCTL_ENDPOINTS: n1:7400,n2:7400,n3:7400

services:
  n1:
    <<: *node
    environment: {<<: *cluster, COORDINATOR_NODE_ID: n1}
    volumes: ["n1:/var/lib/coordinator"]
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7402:7402"]
  n2:
    <<: *node
    environment: {<<: *cluster, COORDINATOR_NODE_ID: n2}
    volumes: ["n2:/var/lib/coordinator"]
  n3:
    <<: *node
    environment: {<<: *cluster, COORDINATOR_NODE_ID: n3}
    volumes: ["n3:/var/lib/coordinator"]

  instance-a:
    <<: *instance
    command: [coordctl, join, demo, instance-a, --lease-ttl, 20s]
  instance-b:
    <<: *instance
    command: [coordctl, join, demo, instance-b, --lease-ttl, 20s]
  instance-c:
    <<: *instance
    command: [coordctl, join, demo, instance-c, --lease-ttl, 20s]

  prometheus:
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["../prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro"]
    configs:
      - {source: prometheus, target: /etc/prometheus/prometheus.yml}
  grafana:
    image: grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/coordinator.json
    volumes: ["../grafana:/dashboards:ro"]
    configs:
      - {source: datasource, target: /etc/grafana/provisioning/datasources/prometheus.yaml}
      - {source: dashboards, target: /etc/grafana/provisioning/dashboards/coordinator.yaml}

volumes:
  n1:
  n2:
  n3:

configs:
  prometheus:
    content: |
      global: {scrape_interval: 5s, evaluation_interval: 5s}
      rule_files: [alerts.yml]
      scrape_configs:
        - job_name: coordinator
          static_configs:
            - targets: ["n1:7402", "n2:7402", "n3:7402"]
  datasource:
    content: |
      apiVersion: 1
      datasources:
        - {name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true}
  dashboards:
    content: |
      apiVersion: 1
      providers:
        - {name: coordinator, options: {path: /dashboards}}
