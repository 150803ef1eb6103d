{{- $name := .Release.Name }}
{{- $tls := include "coordinator.tlsSecret" . }}
{{- $dns := include "coordinator.dnsPort" . }}
{{- $hasOwnAccess := include "coordinator.hasOwnAccess" . }}
{{- if not (or $tls .Values.insecure) }}
{{- fail "Set tls.certManager=true, tls.secret=NAME, or insecure=true." }}
{{- end }}
{{- $replicas := .Values.replicas | default .Values.nodes | int }}
{{- if and (ne $replicas (int .Values.nodes)) (lt (min $replicas .Values.nodes) 3) }}
{{- /* The only initial node would create a second cluster after the loss of its volume. */}}
{{- fail (printf "To scale, nodes and replicas must be at least 3, not %v and %d." .Values.nodes $replicas) }}
{{- end }}
{{- $sites := .Values.sites | default list }}
{{- if not (kindIs "slice" $sites) }}
{{- fail (printf "sites must be a list such as [fra, ams, hel], not %v. With --set, write {fra,ams,hel}." $sites) }}
{{- end }}
{{- range append $sites .Values.witnessSite }}
{{- if kindIs "bool" . }}
{{- fail (printf "A site is %v, because YAML reads words such as no and on that way. Put it in quotes, or use --set-string." .) }}
{{- end }}
{{- end }}
{{- $sites = toStrings $sites }}
{{- $witnessSite := .Values.witnessSite | default "" | toString }}
{{- range compact (list $witnessSite) | concat $sites }}
{{- if not (regexMatch "^[A-Za-z0-9._-]{1,63}$" .) }}
{{- fail (printf "A site must be 1 to 63 characters of [A-Za-z0-9._-], not %q." .) }}
{{- end }}
{{- end }}
{{- if and $sites .Values.siteLabel }}
{{- fail "Set sites or siteLabel, not both." }}
{{- end }}
{{- /* The site of a pod that is added later is known only when it runs. */}}
{{- $firstPods := min $replicas .Values.nodes }}
{{- if and $sites (lt (len $sites) $firstPods) }}
{{- fail (printf "sites must name the site of each of the %d pods, not of %d." $firstPods (len $sites)) }}
{{- end }}
{{- if and $witnessSite (not .Values.siteLabel) (not (has $witnessSite $sites)) }}
{{- fail (printf "witnessSite must be one of sites, or needs siteLabel: %s" $witnessSite) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "coordinator.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ $replicas }}
  # The first leader needs a majority.
  podManagementPolicy: Parallel
  # In an update, the next pod waits until this one has followed a leader for that long.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "coordinator.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "coordinator.labels" . | nindent 8 }}
    spec:
      {{- include "coordinator.podFields" . | nindent 6 }}
      containers:
        - name: node
          image: {{ .Values.image | default (print "coordinator:" .Chart.AppVersion) | quote }}
          command: [bash, -p, -c]
          args:
            - |
              rm -f /tmp/http.sock # That of a killed node would fail the liveness probe during a long start.
              start=/opt/coordinator/deploy/container/entrypoint.sh
              {{- if $sites }}
              sites=({{ join " " $sites }})
              SITE=${sites[${COORDINATOR_NODE_ID##*-}]}
              {{- end }}
              {{- if or $sites .Values.siteLabel }}
              # A pod that has no site starts without one, and coordctl doctor reports that.
              [[ -z $SITE ]] || export COORDINATOR_NODE_SITE=$SITE
              {{- end }}
              {{- if $witnessSite }}
              [[ ${COORDINATOR_NODE_SITE:-} != "{{ $witnessSite }}" ]] || export COORDINATOR_NODE_WITNESS=true
              {{- end }}
              if ((${COORDINATOR_NODE_ID##*-} < {{ .Values.nodes }})); then
                exec bash -p "$start"{{ if .Values.restore }} restore{{ end }}
              fi
              # Later pods join the running cluster. They need to know only themselves.
              host=$COORDINATOR_NODE_ID.{{ $name }}-nodes.$NAMESPACE.svc
              export COORDINATOR_CLUSTER_NODES="[{id: $COORDINATOR_NODE_ID, raft: \"$host:7401\", api: \"$host:7400\"}]"
              exec bash -p "$start" join
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: COORDINATOR_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- with .Values.siteLabel }}
            - name: SITE
              valueFrom: {fieldRef: {fieldPath: {{ printf "metadata.labels['%s']" . | quote }}}}
            {{- end }}
            - name: COORDINATOR_CLUSTER_ID
              value: {{ include "coordinator.clusterId" . | quote }}
            - name: COORDINATOR_CLUSTER_NODES
              value: >-
                [
                {{- range $i := until (int .Values.nodes) }}
                {{- $host := printf "%s-%d.%s-nodes.$(NAMESPACE).svc" $name $i $name }}
                {id: {{ $name }}-{{ $i }}, raft: "{{ $host }}:7401", api: "{{ $host }}:7400"},
                {{- end }}
                ]
            {{- $settings := dict "insecure" true }}
            {{- if $tls }}
            {{- $ca := "/etc/coordinator/tls/ca.crt" }}
            {{- $certificate := "/etc/coordinator/tls/tls.crt" }}
            {{- $key := "/etc/coordinator/tls/tls.key" }}
            {{- $settings = dict "api.tls.client_auth" "required"
                "api.tls.certificate" $certificate "api.tls.key" $key "api.tls.client_ca" $ca
                "raft.tls.certificate" $certificate "raft.tls.key" $key "raft.tls.ca" $ca }}
            # coordctl in this pod also connects to the other nodes.
            - {name: COORDCTL_CA, value: {{ $ca }}}
            - {name: COORDCTL_CERT, value: {{ $certificate }}}
            - {name: COORDCTL_KEY, value: {{ $key }}}
            {{- end }}
            {{- if $hasOwnAccess }}
            {{- $_ := set $settings "api.access" "/etc/coordinator/access/access.yaml" }}
            {{- end }}
            {{- if $dns }}
            {{- $_ := set $settings "dns.listen" (print "0.0.0.0:" $dns) }}
            {{- end }}
            {{- $settings = mergeOverwrite $settings .Values.settings }}
            {{- if not $tls }}
            {{- $service := printf "%s.$(NAMESPACE)" $name }}
            {{- $hosts := printf "%s,%s.svc,%s.svc.%s" $service $service $service (.Values.clusterDomain | default "cluster.local") }}
            {{- $_ := set $settings "http.hosts" (list $hosts (get $settings "http.hosts" | join ",") | compact | join ",") }}
            {{- end }}
            {{- range $key, $value := $settings }}
            - name: COORDINATOR_{{ $key | replace "." "_" | upper }}
              value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
            {{- end }}
          ports:
            - {name: grpc, containerPort: 7400}
            - {name: raft, containerPort: 7401}
            - {name: http, containerPort: 7402}
            {{- if $dns }}
            - {name: dns, containerPort: {{ $dns }}, protocol: UDP}
            - {name: dns-tcp, containerPort: {{ $dns }}}
            {{- end }}
          # By Unix domain socket, because kubelet has no client certificate.
          readinessProbe:
            exec:
              command: [curl, -fsS, --unix-socket, /tmp/http.sock, "http://localhost/readyz"]
            periodSeconds: 5
            timeoutSeconds: 3
          # There is no socket while a node without data waits.
          livenessProbe:
            exec:
              command:
                - bash
                - -p
                - -c
                - "[[ ! -S /tmp/http.sock ]] || curl -fsS --unix-socket /tmp/http.sock http://localhost/livez"
            initialDelaySeconds: 60
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/coordinator}
            - {name: tmp, mountPath: /tmp}
            {{- if $tls }}
            - {name: tls, mountPath: /etc/coordinator/tls, readOnly: true}
            {{- end }}
            {{- if $hasOwnAccess }}
            - {name: access, mountPath: /etc/coordinator/access, readOnly: true}
            {{- end }}
            {{- if .Values.files }}
            - {name: files, mountPath: /etc/coordinator/files, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        {{- if $tls }}
        - name: tls
          secret: {secretName: {{ $tls }}, defaultMode: 0440}
        {{- end }}
        {{- if $hasOwnAccess }}
        - name: access
          configMap: {name: {{ $name }}-access}
        {{- end }}
        {{- with .Values.files }}
        - name: files
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
