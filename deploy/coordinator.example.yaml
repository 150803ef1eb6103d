# Configuration of a Coordinator node: coordinator-server --config coordinator.yaml
#
# This file contains every key. Commented keys show their defaults. Environment variables override this file
# (COORDINATOR_RAFT_ELECTION_TIMEOUT=2s), and flags override both (--set raft.election_timeout=2s). A node with an
# unknown key, value or unit doesn't start. Durations: 500ms, 30s, 2m, 1h. Sizes: 64KiB, 8MiB. IPv6 addresses:
# "[::1]:7400", in quotes. Reference: docs/reference/configuration.md.

# Settings of this node. Keep all others the same on every node.
node:
  # One of the ids below.
  id: n1
  # Log, snapshots and identity of the node. Never copy it to another node.
  data_dir: /var/lib/coordinator
  # Data centre or zone of the node.
#  site: fra
  # A witness votes, but leads only until another node can.
#  witness: false

cluster:
  # Create it once with `coordinator-server new-cluster-id`, and use it on every node. It prevents nodes of different
  # clusters from connecting. A node doesn't start with the value below.
  id: REPLACE-ME
  # Name for people, which the web console shows.
#  name: production
  # All nodes of a new cluster: 1 to 9, preferably an odd number. Other nodes connect to the raft address, clients to
  # the api address. This example runs three nodes on one machine. Later nodes are added with coordctl, and list only
  # themselves here.
  nodes:
    - id: n1
      raft: 127.0.0.1:7401
      api: 127.0.0.1:7400
    - id: n2
      raft: 127.0.0.1:7411
      api: 127.0.0.1:7410
    - id: n3
      raft: 127.0.0.1:7421
      api: 127.0.0.1:7420

# gRPC API.
api:
  # Listen address. Default: the api address of this node above.
#  listen: 127.0.0.1:7400
  # With a certificate, only TLS 1.3 is accepted. `coordctl certs` creates the files. Changed files apply without a
  # restart. The values below are examples, not defaults.
  tls:
    # Certificate of this node with its intermediates, PEM. It must name the host or address of `api` above.
#    certificate: /etc/coordinator/tls/n1.crt
    # Private key, PEM, not encrypted. Only the user of the node may read it.
#    key: /etc/coordinator/tls/n1.key
    # Authorities of client certificates, PEM.
#    client_ca: /etc/coordinator/tls/ca.crt
    # none: no client certificates; optional: invalid ones are rejected; required: clients without one are rejected,
    # too.
#    client_auth: required
  # Additional Unix domain socket for local programs, without TLS. File permissions control who may connect.
  unix:
#    path: /run/coordinator/api.sock
#    mode: 660
  # File with access rules: docs/operate/access.md. Changes apply without a restart. Without it, every client may do
  # everything.
#  access: /etc/coordinator/access.yaml
  # Whether the first check-in creates a pool. Otherwise only operators create pools.
#  create_pools: true
  # Limits of one node. Requests beyond them are rejected with an error that names the limit.
  limits:
#    max_message_bytes: 1MiB
#    max_connections: 20000
#    max_calls_per_connection: 10000
#    max_instances_per_session: 100000
#    max_sessions: 20000
#    max_watches: 1000
    # Number of changes that a slow watch may lag behind before it is closed.
#    watch_backlog: 8192
    # Per caller; 0: unlimited. Callers share the log fairly in any case.
#    max_requests_per_second: 0

# HTTP API with JSON: docs/guide/http.md.
http:
  # Listen address, for example 127.0.0.1:7402.
#  listen: off
  # See api.unix.
  unix:
#    path: /run/coordinator/http.sock
#    mode: 660
#  max_connections: 20000
  # Web console: on, read_only or off. auto: on with api.access or if only this machine can reach it, otherwise
  # read_only.
#  console: auto
  # Host names that browsers use without TLS, separated by commas, for example console.example
#  hosts: none

# DNS names of primaries and live instances: docs/guide/dns.md.
dns:
  # Listen address for UDP and TCP, for example 127.0.0.1:7453.
#  listen: off
  # Must be the same on every node.
#  zone: coordinator.internal

pools:
  # Pools that should always have a primary, such as [orders, "billing/*"]. Doctor and the alerts report them also when
  # all their instances have left, or when no such pool exists. Must be the same on every node.
#  required: none

# Metrics at /metrics of the HTTP port: docs/reference/metrics.md.
metrics:
  # Number of pools, in order of their names, that have their own time series.
#  max_pools: 0

# Receivers of events, sent as signed requests: docs/guide/webhooks.md. Must be the same on every node.
#webhooks: []
# - {name: pager, url: "https://hooks.example.com/coordinator", secret_files: [/etc/coordinator/webhooks/pager]}

# Replicated log.
raft:
  # Listen address for other nodes. Default: the raft address of this node above.
#  listen: 127.0.0.1:7401
  # TLS between nodes: set all three or none. Both sides need a node certificate.
  tls:
#    certificate: /etc/coordinator/tls/n1.crt
#    key: /etc/coordinator/tls/n1.key
#    ca: /etc/coordinator/tls/ca.crt
  # Time without messages from the leader after which an election starts. Unless you set it, slow links extend it. If
  # you do, use the same on every node.
#  election_timeout: 600ms
  # A snapshot is written after this time or number of entries, if the log has changed.
#  snapshot_interval: 10m
#  snapshot_entries: 1000000

# Limits of the queue before the log. Requests beyond them are rejected and can be retried.
queue:
#  max_commands: 200000
#  max_bytes: 64MiB

log:
  # text or json. Standard output receives one line per event.
#  format: text
  # debug (every check-in), info (every change) or warn.
#  level: info
  # Separate file for the audit log of permitted and denied operations.
#  audit_file: /var/log/coordinator/audit.log

shutdown:
  # Time for open calls to finish when the node stops.
#  grace: 10s

# A node that other machines can reach needs TLS, and api.access or api.tls.client_auth: required. With true, it starts
# without them. Every client that can reach it then controls it, so use this only in an isolated network.
#insecure: false
