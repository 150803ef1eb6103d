# Access rules of a node, for `api.access`. Reference: docs/operate/access.md
#
# Everything that is not granted is denied. Changes apply without a restart. If the changed file is invalid, the old
# rules stay in force. The hashes below are placeholders; `coordctl token` creates a token and its hash.

principals:                     # callers and their credentials
  - name: ops
    tokens:
      - hash: sha256:3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7
        expires: 2027-01-31T00:00:00Z
    certificates: ["URI:urn:coordinator:client:ops"]   # created by `coordctl certs --client ops`
  - name: prometheus
    tokens:
      - hash: sha256:2b6e4d9d2f6a34c8a3c3a6b8f9c4ad8b9ad7c1f5f3f0b0a9e8d7c6b5a4938271

certificates:                   # groups of certificates, by a pattern
  - match: "URI:spiffe://example.org/orders/*"
    name: "orders-${1}"

jwt:                            # callers with tokens of an external issuer
  - issuer: https://platform.example
    audience: coordinator
    keys: platform.jwks         # or a URL
    name: "${claims.sub}"
    clock_skew: 30s

unix_socket: ops                # name of callers on a Unix domain socket
open: [health]                  # accessible without credentials

grants:
  - to: ["orders-*"]
    may: [check_in]
    pools: [orders]
    instances: ["${name}"]
  - to: ["system:serviceaccount:*"]
    may: [check_in]
    pools: ["${claims.kubernetes.io.namespace}"]
    instances: ["${claims.kubernetes.io.pod.name}"]
  - to: ["orders-*"]
    may: [read]
    pools: [orders]
  - to: [prometheus]
    may: [read]
    pools: ["*"]
  - to: [ops]
    may: [administer]
    pools: ["*"]
