{{- if include "coordinator.hasOwnAccess" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-access
  labels: {{- include "coordinator.labels" . | nindent 4 }}
data:
  access.yaml: |
    principals:
      - name: ops
        certificates: {{ prepend (.Values.operators | default list) "URI:urn:coordinator:raft-peer" | toJson }}
    certificates:
      - {match: "URI:urn:coordinator:client:*", name: "application:${1}"}
    unix_socket: ops
    # TLS admits only certificates of the CA. This is the name of all other ones, and of DNS queries.
    anonymous: application
    grants:
      - {to: [ops], may: [administer, check_in], pools: ["*"], instances: ["*"]}
      - {to: ["application*"], may: [check_in, read, set_lease_ttl], pools: ["*"], instances: ["*"]}
{{- else if .Values.operators }}
{{- fail "operators needs TLS, and excludes the setting api.access. Name the operators in your access file." }}
{{- end }}
