# The Service `reports` sends all requests to the primary of the pool `reports`. The sidecar `primary` takes part in the
# pool and labels its pod.
apiVersion: v1
kind: Service
metadata:
  name: reports
spec:
  selector:
    app: reports
    coordinator.dev/role: primary
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: reports
spec:
  replicas: 2
  selector:
    matchLabels: {app: reports}
  template:
    metadata:
      labels: {app: reports}
    spec:
      serviceAccountName: reports
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: reports}
      containers:
        - name: reports
          image: registry.example/reports:VERSION # Your application. It listens on port 8080.
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
        - name: primary
          image: registry.example/coordinator:VERSION # docs/operate/containers.md
          securityContext: *restricted
          command: [bash, -p, /opt/coordinator/deploy/kubernetes/label-primary]
          args:
            - --pool=reports
            - --id=$(POD_NAME)
            - --health-command=curl --silent --fail --max-time 2 http://localhost:8080/
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: POD_SELECTOR, value: app=reports} # The pods of this pool.
            - {name: COORDCTL_ENDPOINTS, value: "coordinator:7400"}
            # For a cluster without TLS, remove these three and the volume.
            - {name: COORDCTL_CA, value: /tls/ca.crt}
            - {name: COORDCTL_CERT, value: /tls/tls.crt}
            - {name: COORDCTL_KEY, value: /tls/tls.key}
          # Takes the pod out of the Service if its label can't be removed.
          readinessProbe:
            exec:
              command: [bash, -p, /opt/coordinator/deploy/kubernetes/label-primary, --ready]
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 2
          volumeMounts:
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: coordinator-client}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: reports
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: label-pods
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: reports-labels-pods
subjects:
  - kind: ServiceAccount
    name: reports
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: label-pods
