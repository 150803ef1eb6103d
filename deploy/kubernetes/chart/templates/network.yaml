# Addresses of the single nodes, also before they are ready, so that they find each other.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "coordinator.labels" . | nindent 4 }}
    coordinator.dev/service: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "coordinator.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 7400, targetPort: grpc}
    - {name: raft, port: 7401, targetPort: raft}
    - {name: http, port: 7402, targetPort: http}
---
# For clients: any node that can serve.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  selector: {{- include "coordinator.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 7400, targetPort: grpc}
    - {name: http, port: 7402, targetPort: http}
    {{- with include "coordinator.dnsPort" . }}
    - {name: dns, port: {{ . }}, targetPort: dns, protocol: UDP}
    - {name: dns-tcp, port: {{ . }}, targetPort: dns-tcp}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "coordinator.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "coordinator.selector" . | nindent 14 }}
    {{- /* A rule with an empty list would admit every address. */}}
    {{- with .Values.clients }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - {port: grpc}
        - {port: http}
        {{- if include "coordinator.dnsPort" $ }}
        - {port: dns, protocol: UDP}
        - {port: dns-tcp}
        {{- end }}
    {{- end }}
---
# Drained machines take down one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "coordinator.selector" . | nindent 6 }}
