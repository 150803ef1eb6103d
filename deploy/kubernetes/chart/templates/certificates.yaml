{{- if .Values.tls.certManager }}
{{- $name := .Release.Name }}
# Authority of this cluster only, because nodes accept every node certificate of their authority.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-authority
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }} authority
  secretName: {{ $name }}-authority
  duration: 87600h
  # With a new key, renewed certificates and older ones would reject each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed, kind: Issuer}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-node
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-node
  # Nodes warn 30 days before the end.
  duration: 2160h
  renewBefore: 1080h
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  uris: ["urn:coordinator:raft-peer"]
  dnsNames:
    - {{ $name }}
    - {{ $name }}.{{ .Release.Namespace }}
    - {{ $name }}.{{ .Release.Namespace }}.svc
    - {{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain | default "cluster.local" }}
    {{- range $i := until 9 }}
    - {{ $name }}-{{ $i }}.{{ $name }}-nodes.{{ $.Release.Namespace }}.svc
    {{- end }}
  issuerRef: {name: {{ $name }}, kind: Issuer}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-client
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-client
  commonName: {{ $name }}-client
  duration: 2160h
  renewBefore: 1080h
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, client auth]
  uris: ["urn:coordinator:client:{{ $name }}-client"]
  issuerRef: {name: {{ $name }}, kind: Issuer}
{{- end }}
