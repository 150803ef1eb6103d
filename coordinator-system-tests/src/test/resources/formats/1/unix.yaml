# Sockets exclude TLS.
node: {id: n1, data_dir: /var/lib/coordinator}
cluster: {id: first, nodes: [{id: n1, raft: "127.0.0.1:7401", api: "[::1]:7400"}]}
api: {unix: {path: /run/coordinator/api.sock, mode: 660}}
http: {listen: off, unix: {path: /run/coordinator/http.sock, mode: 600}}
webhooks: []
