{{- define "coordinator.selector" -}}
app.kubernetes.io/name: coordinator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "coordinator.labels" -}}
{{ include "coordinator.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "coordinator.tlsSecret" -}}
{{ if .Values.tls.certManager }}{{ .Release.Name }}-node{{ else }}{{ .Values.tls.secret }}{{ end }}
{{- end }}

{{- /* "true" if the nodes use the rules of access.yaml. */}}
{{- define "coordinator.hasOwnAccess" -}}
{{ if and (include "coordinator.tlsSecret" .) (not (hasKey (.Values.settings | default dict) "api.access")) }}true{{ end }}
{{- end }}

{{- define "coordinator.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 32) }}
{{- end }}

{{- /* Empty without DNS. */}}
{{- define "coordinator.dnsPort" -}}
{{- $listen := get (.Values.settings | default dict) "dns.listen" | toString }}
{{- with regexFind "[0-9]+$" $listen | default .Values.dnsPort }}
{{- if and (not $listen) (or (lt (int .) 1024) (gt (int .) 65535)) }}
{{- fail (printf "The DNS port must be from 1024 to 65535, not %v." .) }}
{{- end }}
{{- int . }}
{{- end }}
{{- end }}

{{- /*
Fields of the pods that the value `pod` can change. Their defaults are here, because an upgrade with --reuse-values
doesn't read those of values.yaml.
*/}}
{{- define "coordinator.podFields" -}}
{{- $selector := dict "matchLabels" (include "coordinator.selector" . | fromYaml) }}
{{- $zone := "topology.kubernetes.io/zone" }}
{{- $hasZones := ne (toString .Values.zones) "false" }}
{{- $machine := "kubernetes.io/hostname" }}
{{- $spread := .Values.spread | default "Machines" }}
{{- if not (has $spread (list "Machines" "DoNotSchedule" "ScheduleAnyway")) }}
{{- fail (printf "spread must be Machines, DoNotSchedule or ScheduleAnyway, not %v." $spread) }}
{{- end }}
{{- /* The grace period is shutdown.grace, and 20 s to close the log. */}}
{{- $fields := dict "automountServiceAccountToken" false "enableServiceLinks" false "terminationGracePeriodSeconds" 30 }}
{{- $apart := dict }}
{{- $machines := dict "topologyKey" $machine "maxSkew" 1 "whenUnsatisfiable" $spread "labelSelector" $selector }}
{{- if eq $spread "Machines" }}
{{- $_ := set $apart "requiredDuringSchedulingIgnoredDuringExecution" (list (dict "topologyKey" $machine "labelSelector" $selector)) }}
{{- else }}
{{- $_ := set $fields "topologySpreadConstraints" (list $machines) }}
{{- end }}
{{- if eq $spread "DoNotSchedule" }}
{{- if $hasZones }}
{{- $_ := set $fields "topologySpreadConstraints" (list (set (deepCopy $machines) "topologyKey" $zone) $machines) }}
{{- end }}
{{- /* With fewer machines than a cluster can have nodes, maxSkew is the limit of each machine. */}}
{{- $_ := set $machines "minDomains" 9 }}
{{- else if $hasZones }}
{{- /* Not a second constraint: the scheduler ignores all of them for a machine that lacks the label of one. */}}
{{- $term := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" $zone "labelSelector" $selector) }}
{{- $_ := set $apart "preferredDuringSchedulingIgnoredDuringExecution" (list $term) }}
{{- end }}
{{- with $apart }}
{{- $_ := set $fields "affinity" (dict "podAntiAffinity" .) }}
{{- end }}
{{- with .Values.imagePullSecrets }}
{{- $_ := set $fields "imagePullSecrets" . }}
{{- end }}
{{- $pod := .Values.pod | default dict }}
{{- $security := dict "runAsNonRoot" true "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001
    "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- range $key, $value := $pod.securityContext }}
{{- if or (kindIs "invalid" $value) (eq (toString $value) "") }}
{{- $_ := unset $security $key }}
{{- else }}
{{- $_ := set $security $key $value }}
{{- end }}
{{- end }}
{{- set (mergeOverwrite $fields (omit $pod "securityContext")) "securityContext" $security | toYaml }}
{{- end }}

{{- /* Takes a pod, and returns "true" or nothing. */}}
{{- define "coordinator.isReady" -}}
{{- range dig "status" "conditions" list . }}
{{- if and (eq .type "Ready") (eq .status "True") }}true{{ end }}
{{- end }}
{{- end }}

{{- /*
Takes the pods in the order of their numbers, an empty one for each that is missing. Returns the number of a pod that is
down while one with a higher number is ready. An update begins at the highest number and waits for each pod, so it would
stop the ready one without a look at this one.
*/}}
{{- define "coordinator.overlookedPod" -}}
{{- $down := "" }}
{{- $overlooked := "" }}
{{- range $number, $pod := . }}
{{- if and (include "coordinator.isReady" $pod) (not (dig "metadata" "deletionTimestamp" "" $pod)) }}
{{- $overlooked = $down }}
{{- else }}
{{- $down = toString $number }}
{{- end }}
{{- end }}
{{- $overlooked }}
{{- end }}

{{- /*
Takes the running StatefulSet, its pods and the version of Kubernetes. Returns the name of a pod that is not ready, if an
update would wait for it instead of replacing it. Kubernetes before 1.37 does that with the feature gate
MaxUnavailableStatefulSet. Only with that gate does a StatefulSet have maxUnavailable.
*/}}
{{- define "coordinator.stuckPod" -}}
{{- $stuck := "" }}
{{- if and (dig "spec" "updateStrategy" "rollingUpdate" "maxUnavailable" "" .set) (semverCompare "<1.37.0-0" .version) }}
{{- range .pods }}
{{- if and . (not (include "coordinator.isReady" .)) }}
{{- $stuck = .metadata.name }}
{{- end }}
{{- end }}
{{- end }}
{{- $stuck }}
{{- end }}

{{- /*
Takes the running Service and the DNS port to set. Returns "true" if a patch would add that port for UDP only: it tells
ports apart by their number. Server-side apply also uses the protocol.
*/}}
{{- define "coordinator.losesDnsPort" -}}
{{- $loses := and .service .port }}
{{- range dig "spec" "ports" list .service }}
{{- if eq (int .port) (int $.port) }}
{{- $loses = false }}
{{- end }}
{{- end }}
{{- range dig "metadata" "managedFields" list .service }}
{{- if and (eq .manager "helm") (eq .operation "Apply") }}
{{- $loses = false }}
{{- end }}
{{- end }}
{{- if $loses }}true{{ end }}
{{- end }}
