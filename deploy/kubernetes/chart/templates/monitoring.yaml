{{- if .Values.serviceMonitor }}
{{- $tls := include "coordinator.tlsSecret" . }}
{{- $client := .Values.serviceMonitorSecret | default (print .Release.Name "-client") }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- mergeOverwrite (include "coordinator.labels" . | fromYaml) (.Values.serviceMonitorLabels | default dict) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "coordinator.selector" . | nindent 6 }}
      coordinator.dev/service: nodes
  endpoints:
    - port: http
      relabelings:
        # Alerts and dashboard tell clusters apart by the job, whose name must contain "coordinator".
        - {targetLabel: job, replacement: "coordinator/{{ .Release.Namespace }}/{{ .Release.Name }}"}
      {{- if $tls }}
      scheme: https
      tlsConfig:
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        ca: {secret: {name: {{ $client }}, key: ca.crt}}
        cert: {secret: {name: {{ $client }}, key: tls.crt}}
        keySecret: {name: {{ $client }}, key: tls.key}
      {{- end }}
{{- end }}
