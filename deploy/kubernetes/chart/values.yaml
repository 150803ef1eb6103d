# Image that the cluster can pull: docs/operate/containers.md. Default: coordinator:VERSION. Without a version,
# Kubernetes pulls at each start, so a restart may upgrade a node.
image: ""
imagePullSecrets: []

# Nodes of a new cluster, 3 or 5. Never change it later.
nodes: 3
# Pods; 0: as many as nodes. Before you change it, read "Scale" in docs/operate/kubernetes.md.
replicas: 0
# Default: derived from the namespace and the name of the release.
clusterId: ""

# Whether new data directories wait for a backup: see "Restore" in docs/operate/kubernetes.md.
restore: false

# One of these three is necessary.
tls:
  # cert-manager creates an authority, a certificate for the nodes, and one for clients in the secret RELEASE-client.
  certManager: false
  # Secret with tls.crt, tls.key and ca.crt for the nodes.
  secret: ""
# No TLS: every pod that the network policy admits controls the cluster.
insecure: false

# With TLS, a client certificate may check in and read. Those with these names may do everything, like coordctl in a
# node's pod. Example: ["URI:urn:coordinator:client:ops"]. The setting api.access replaces these rules.
operators: []

# Other keys of docs/reference/configuration.md, for example: {raft.election_timeout: 1s}
settings: {}
# Secret with files that settings name, such as access rules. They are in /etc/coordinator/files.
files: ""

storage:
  size: 5Gi
  # Default: that of the Kubernetes cluster. Choose a fast local disk or SSD.
  className: ""

# The heap is half of the memory limit.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 1Gi}

# Machines: a pod waits until it has a machine of its own, and prefers a zone of its own.
# DoNotSchedule: it also waits for a zone with the fewest pods. The machines then need the label
# topology.kubernetes.io/zone, unless zones is false.
# ScheduleAnyway: pods may share a machine, whose failure can then stop the cluster. For trials.
spread: Machines
zones: true

# Sites of the nodes: see "Sites" in docs/operate/kubernetes.md. Set one of these two.
# The site of each pod in the order of their numbers, for example [fra, ams, hel]. This doesn't place the pods.
sites: []
# Label of a pod that names its site, for example topology.kubernetes.io/zone.
siteLabel: ""
# The nodes in this site are witnesses: they vote, but lead only until another node can.
witnessSite: ""

# Port for DNS (docs/guide/dns.md) of the pods and the Service, above 1023; 0: no DNS.
dnsPort: 0
# An upgrade that sets or changes the DNS port needs --force. To confirm that, set this to the number in the message.
forcedUpgrade: 0
# Domain of the Kubernetes cluster, for the names in cert-manager's certificate, and in http.hosts.
clusterDomain: cluster.local

# An upgrade is refused if it would stop a second node, or wait for a broken pod. To upgrade anyway, set this to the number
# in the message.
upgradeAnyway: 0

# Who may connect to the API, HTTP and DNS ports, as in a NetworkPolicy. Default: all pods of the namespace. Empty: none.
clients:
  - podSelector: {}

# For the Prometheus operator.
serviceMonitor: false
# Labels by which Prometheus selects its monitors, for example: {release: kube-prometheus-stack}
serviceMonitorLabels: {}
# Secret with ca.crt, tls.crt and tls.key for Prometheus. Default: RELEASE-client.
serviceMonitorSecret: ""

# More fields of the pods, for example: {nodeSelector: {disk: ssd}, priorityClassName: critical}
# They are merged with those of the chart. The pods run as user, group and fsGroup 10001. An empty text removes a key of
# securityContext, so that OpenShift assigns the ids: {securityContext: {runAsUser: "", runAsGroup: "", fsGroup: ""}}
pod: {}
