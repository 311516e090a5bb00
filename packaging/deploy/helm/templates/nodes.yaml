{{- $name := .Release.Name }}
{{- $secret := required "secret: must name a Secret with `token` and `api-key`" .Values.secret }}
{{- if or (lt (int .Values.founders) 1) (gt (int .Values.founders) (int .Values.nodes)) }}
{{- fail "founders: must be between 1 and nodes" }}
{{- end }}
{{- $founders := list }}
{{- range until (int .Values.founders) }}
{{- $founders = append $founders (printf "%s-%d.%s-nodes" $name . $name) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ int .Values.nodes }}
  # The first start of a founder waits for all others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: grape
      app.kubernetes.io/instance: {{ $name | quote }}
  template:
    metadata:
      labels: *labels
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext: {runAsUser: 633, runAsGroup: 633, fsGroup: 633, fsGroupChangePolicy: OnRootMismatch}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: *labels
      containers:
        - name: grape
          image: {{ required "image: must name the image of the server" .Values.image | quote }}
          command:
            - sh
            - -c
            - |
              if [ "${POD_NAME##*-}" -lt {{ int .Values.founders }} ]; then
                exec grape-server --bootstrap {{ join "," $founders }} "$@"
              fi
              exec grape-server --join {{ $name }}:6335 --set "cluster.p2p.address=$POD_NAME.{{ $name }}-nodes" "$@"
            - grape-server
          args:
            - /var/lib/grape/node
            {{- range $key, $value := .Values.settings }}
            - {{ printf "--set=%s=%s" $key (ternary (toString $value) (toJson $value) (kindIs "string" $value)) | quote }}
            {{- end }}
          env:
            - {name: GRAPE__SERVICE__HOST, value: 0.0.0.0}
            - {name: GRAPE__CLUSTER__P2P__HOST, value: 0.0.0.0}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: GRAPE__CLUSTER__TOKEN
              valueFrom: {secretKeyRef: {name: {{ $secret | quote }}, key: token}}
            - name: GRAPE__SERVICE__API_KEY
              valueFrom: {secretKeyRef: {name: {{ $secret | quote }}, key: api-key}}
          ports:
            - {name: rest, containerPort: 6333}
            - {name: grpc, containerPort: 6334}
            - {name: peers, containerPort: 6335}
          # There is no probe for liveness: a node ends itself when it cannot go on.
          readinessProbe:
            httpGet: {path: /readyz, port: rest}
            periodSeconds: 2
          resources: {{ toJson .Values.resources }}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/grape}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage | quote }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: grape
      app.kubernetes.io/instance: {{ $name | quote }}
