{{- if and .Release.IsUpgrade (ne (int .Values.upgradeAnyway) .Release.Revision) }}
{{- $name := .Release.Name }}
{{- $pods := list }}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int | until }}
{{- $pods = append $pods (lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .)) }}
{{- end }}
{{- with include "coordinator.overlookedPod" $pods }}
{{- fail (printf "Pod %s-%s is not ready, and an upgrade would stop a second node. Nothing was changed. Repair that pod first. To accept the loss of the majority, add --set upgradeAnyway=%d." $name . $.Release.Revision) }}
{{- end }}
{{- end }}
{{- $dns := include "coordinator.dnsPort" . }}
{{- if and .Release.IsUpgrade $dns (ne (int .Values.forcedUpgrade) .Release.Revision) }}
{{- if include "coordinator.losesDnsPort" (dict "port" $dns "service" (lookup "v1" "Service" .Release.Namespace .Release.Name)) }}
{{- fail (printf "Helm would add the DNS port %s for UDP, but not for TCP. Nothing was changed. To replace the objects instead of patching them, add --force --set forcedUpgrade=%d." $dns .Release.Revision) }}
{{- end }}
{{- end }}
