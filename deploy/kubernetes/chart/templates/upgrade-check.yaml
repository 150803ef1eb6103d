{{- if and .Release.IsUpgrade (ne (int .Values.upgradeAnyway) .Release.Revision) }}
{{- $name := .Release.Name }}
{{- $pods := list }}
{{- $set := (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- range $set | dig "spec" "replicas" 0 | int | until }}
{{- $pods = append $pods (lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .)) }}
{{- end }}
{{- with include "coordinator.stuckPod" (dict "set" $set "pods" $pods "version" .Capabilities.KubeVersion.Version) }}
{{- fail (printf "Pod %s is not ready, and with the feature gate MaxUnavailableStatefulSet, this Kubernetes updates no pod until it is. Nothing was changed. If this upgrade repairs that pod, add --set upgradeAnyway=%d, and afterwards run: kubectl delete pod %s" . $.Release.Revision .) }}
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
