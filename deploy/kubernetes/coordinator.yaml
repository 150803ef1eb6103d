# Rendered from the chart, with insecure=true,spread=ScheduleAnyway. ChartTest writes it with -Dgolden=write.
---
# Source: coordinator/templates/network.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: coordinator
  labels:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
    app.kubernetes.io/version: 2.0.0
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: coordinator
      app.kubernetes.io/instance: coordinator
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: coordinator
              app.kubernetes.io/instance: coordinator
    - from:
        - podSelector: {}
      ports:
        - {port: grpc}
        - {port: http}
---
# Source: coordinator/templates/network.yaml
# Drained machines take down one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: coordinator
  labels:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
    app.kubernetes.io/version: 2.0.0
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: coordinator
      app.kubernetes.io/instance: coordinator
---
# Source: coordinator/templates/network.yaml
# Addresses of the single nodes, also before they are ready, so that they find each other.
apiVersion: v1
kind: Service
metadata:
  name: coordinator-nodes
  labels:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
    app.kubernetes.io/version: 2.0.0
    app.kubernetes.io/managed-by: Helm
    coordinator.dev/service: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
  ports:
    - {name: grpc, port: 7400, targetPort: grpc}
    - {name: raft, port: 7401, targetPort: raft}
    - {name: http, port: 7402, targetPort: http}
---
# Source: coordinator/templates/network.yaml
# For clients: any node that can serve.
apiVersion: v1
kind: Service
metadata:
  name: coordinator
  labels:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
    app.kubernetes.io/version: 2.0.0
    app.kubernetes.io/managed-by: Helm
spec:
  selector:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
  ports:
    - {name: grpc, port: 7400, targetPort: grpc}
    - {name: http, port: 7402, targetPort: http}
---
# Source: coordinator/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
  labels:
    app.kubernetes.io/name: coordinator
    app.kubernetes.io/instance: coordinator
    app.kubernetes.io/version: 2.0.0
    app.kubernetes.io/managed-by: Helm
spec:
  serviceName: coordinator-nodes
  replicas: 3
  # The first leader needs a majority.
  podManagementPolicy: Parallel
  # In an update, the next pod waits until this one has followed a leader for that long.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: coordinator
      app.kubernetes.io/instance: coordinator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: coordinator
        app.kubernetes.io/instance: coordinator
        app.kubernetes.io/version: 2.0.0
        app.kubernetes.io/managed-by: Helm
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: coordinator
                  app.kubernetes.io/name: coordinator
              topologyKey: topology.kubernetes.io/zone
            weight: 100
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: coordinator
            app.kubernetes.io/name: coordinator
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: node
          image: "coordinator:2.0.0"
          command: [bash, -p, -c]
          args:
            - |
              rm -f /tmp/http.sock # That of a killed node would fail the liveness probe during a long start.
              start=/opt/coordinator/deploy/container/entrypoint.sh
              if ((${COORDINATOR_NODE_ID##*-} < 3)); then
                exec bash -p "$start"
              fi
              # Later pods join the running cluster. They need to know only themselves.
              host=$COORDINATOR_NODE_ID.coordinator-nodes.$NAMESPACE.svc
              export COORDINATOR_CLUSTER_NODES="[{id: $COORDINATOR_NODE_ID, raft: \"$host:7401\", api: \"$host:7400\"}]"
              exec bash -p "$start" join
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: COORDINATOR_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: COORDINATOR_CLUSTER_ID
              value: "6a2789ff0c78caeefe063091bddecf36"
            - name: COORDINATOR_CLUSTER_NODES
              value: >-
                [
                {id: coordinator-0, raft: "coordinator-0.coordinator-nodes.$(NAMESPACE).svc:7401", api: "coordinator-0.coordinator-nodes.$(NAMESPACE).svc:7400"},
                {id: coordinator-1, raft: "coordinator-1.coordinator-nodes.$(NAMESPACE).svc:7401", api: "coordinator-1.coordinator-nodes.$(NAMESPACE).svc:7400"},
                {id: coordinator-2, raft: "coordinator-2.coordinator-nodes.$(NAMESPACE).svc:7401", api: "coordinator-2.coordinator-nodes.$(NAMESPACE).svc:7400"},
                ]
            - name: COORDINATOR_HTTP_HOSTS
              value: "coordinator.$(NAMESPACE),coordinator.$(NAMESPACE).svc,coordinator.$(NAMESPACE).svc.cluster.local"
            - name: COORDINATOR_INSECURE
              value: "true"
          ports:
            - {name: grpc, containerPort: 7400}
            - {name: raft, containerPort: 7401}
            - {name: http, containerPort: 7402}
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/coordinator}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 5Gi}}
