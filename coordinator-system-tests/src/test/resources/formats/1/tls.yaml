# Every key of the first release, except api.unix and http.unix, which exclude TLS.
node: {id: n1, data_dir: /var/lib/coordinator}
cluster:
  id: first
  nodes:
    - {id: n1, raft: "127.0.0.1:7401", api: "127.0.0.1:7400"}
    - {id: n2, raft: "n2.example:7411", api: "n2.example:7410"}
api:
  listen: 127.0.0.1:7400
  tls: {certificate: /etc/coordinator/n1.crt, key: /etc/coordinator/n1.key, client_ca: /etc/coordinator/ca.crt, client_auth: optional}
  access: /etc/coordinator/access.yaml
  create_pools: false
  limits:
    max_message_bytes: 1MiB
    max_connections: 10000
    max_calls_per_connection: 10000
    max_instances_per_session: 100000
    max_sessions: 10000
    max_watches: 1000
    watch_backlog: 8192
    max_requests_per_second: 7
http: {listen: "127.0.0.1:7402", max_connections: 10000, console: read_only, hosts: console.example}
metrics: {max_pools: 9}
webhooks:
  - name: pager
    url: https://hooks.example.com/coordinator
    secret_files: [/etc/coordinator/webhooks/pager]
    pools: "billing*"
    events: [vacated, designated, granted, draining, drain_called_off, dual_claim, pool_created, pool_removed, settings_changed,
      seat_taken, duplicate_id, paused, resumed, cordoned, uncordoned, pool_deleted, quieted, evicted, switchover_scheduled,
      switchover_begun, switchover_dropped]
    ca_file: /etc/coordinator/ca.crt
    timeout: 10s
raft:
  listen: 127.0.0.1:7401
  tls: {certificate: /etc/coordinator/n1.crt, key: /etc/coordinator/n1.key, ca: /etc/coordinator/ca.crt}
  election_timeout: 600ms
  snapshot_interval: 10m
  snapshot_entries: 1000000
queue: {max_commands: 200000, max_bytes: 64MiB}
log: {format: json, level: warn, audit_file: /var/log/coordinator/audit.log}
shutdown: {grace: 10s}
insecure: true
