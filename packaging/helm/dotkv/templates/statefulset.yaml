{{- include "dotkv.validate" . }}
{{- $name := include "dotkv.name" . }}
{{- $memory := printf "%dMi" (add .Values.memoryMiB 256) }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "dotkv.metadata" (list . "") }}
  annotations:
    dotkv.io/founders: {{ .Values.cluster.founders | quote }}
    dotkv.io/partitions: {{ .Values.cluster.partitions | quote }}
spec:
  serviceName: {{ $name }}-nodes
  {{- if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicaCount }}
  {{- else }}
  # Without a number there would be one pod, which forms no cluster and gives the autoscaler no measurement.
  replicas: {{ lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | default .Values.autoscaling.minReplicas }}
  {{- end }}
  # No pod is ready before a majority runs. Updates still take one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {{- include "dotkv.selector" . | nindent 6 }}
  # Nothing in the template depends on the number of pods, so scaling restarts none.
  template:
    metadata:
      labels: {{- merge (include "dotkv.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "dotkv.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity: {{- toYaml . | nindent 10 }}
        {{- end }}
        podAntiAffinity:
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "dotkv.selector" . | fromYaml)) }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 12 }}
          {{- end }}
      {{- if .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
      {{- else if .Values.zones.nodeLabel }}
      topologySpreadConstraints:
        - topologyKey: {{ quote .Values.zones.nodeLabel }}
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "dotkv.selector" . | nindent 14 }}
      {{- end }}
      containers:
        - name: dotkv
          {{- include "dotkv.container" . | nindent 10 }}
          args:
            - node
            - --kubernetes
            - --name=$(POD_NAME)
            - --listen=*:3001
            - --advertise=$(DOTKV_ENDPOINT)
            # Not the root of the volume: the folder of a departed member is renamed.
            - --data=/var/lib/dotkv/data
            - --seeds={{ include "dotkv.founders" . }}
            - --expect={{ .Values.cluster.founders }}
            - --partitions={{ .Values.cluster.partitions }}
            {{- with .Values.cluster.partitionBy }}
            - {{ print "--partition-by=" . | quote }}
            {{- end }}
            - --replicas={{ .Values.cluster.replicas }}
            {{- with (.Values.region).seeds }}
            - {{ print "--seeds=" (join "," .) | quote }}
            - --join-only
            {{- end }}
            {{- with (.Values.region).name }}
            - --region={{ . }}
            {{- end }}
            - --memory-mib={{ int .Values.memoryMiB }}
            {{- if .Values.insecure }}
            - --insecure
            {{- end }}
            {{- if and (.Values.password).secret .Values.password.optional }}
            - --password-optional
            {{- end }}
            {{- if or .Values.insecure (not .Values.tls.authorities) }}
            {{- $service := printf "%s.%s" (include "dotkv.name" .) .Release.Namespace }}
            - --http-hosts={{ include "dotkv.name" . }},{{ $service }},{{ $service }}.svc,{{ $service }}.svc.{{ .Values.clusterDomain }}
            {{- end }}
            {{- if or .Values.tls.authorities (.Values.password).secret }}
            - --audit-log=/var/lib/dotkv/audit
            {{- end }}
            {{- if .Values.metrics.enabled }}
            - --metrics=*:9401
            {{- end }}
            {{- if (.Values.redis).enabled }}
            - --redis=*:6379
            {{- if .Values.redis.shards }}
            - --redis-shards=*:6380
            {{- end }}
            {{- if .Values.redis.cluster }}
            - --redis-cluster
            {{- end }}
            {{- with .Values.redis.strictDatabase }}
            - --redis-strict-database={{ . }}
            {{- end }}
            {{- range $cache := .Values.redis.caches }}
            {{- with $cache.maxmemory }}
            - --redis-maxmemory={{ $cache.database }}={{ . }}
            {{- end }}
            {{- with $cache.policy }}
            - --redis-maxmemory-policy={{ $cache.database }}={{ . }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- with .Values.zones.nodeLabel }}
            - --kubernetes-zone-label={{ . }}
            - --kubernetes-node=$(NODE_NAME)
            {{- end }}
            {{- with .Values.zones.names }}
            - --kubernetes-zones={{ join "," . }}
            {{- end }}
            {{- range .Values.options }}
            - {{ replace "$" "$$" . | quote }}
            {{- end }}
          # Commands of "kubectl exec" use the endpoint and the certificates too.
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: DOTKV_ENDPOINT
              value: $(POD_NAME).{{ include "dotkv.domain" . }}:3001
            {{- if (.Values.password).secret }}
            - name: DOTKV_PASSWORD_FILE
              value: /etc/dotkv/password/file
            {{- end }}
            {{- if .Values.tls.authorities }}
            - name: DOTKV_CERTS
              value: /etc/dotkv/certs/$(POD_NAME)
            {{- if (.Values.redis).enabled }}
            # Sentinel clients are told the name of the pod, because its certificate does not have its IP address.
            - name: DOTKV_REDIS_ADVERTISE
              value: $(POD_NAME).{{ include "dotkv.domain" . }}:6379
            {{- if .Values.redis.shards }}
            - name: DOTKV_REDIS_SHARDS_ADVERTISE
              value: $(POD_NAME).{{ include "dotkv.domain" . }}:6380
            {{- end }}
            {{- end }}
            {{- end }}
            {{- with ((.Values.resources).requests).cpu }}
            {{- $cores := divf (toString . | trimSuffix "m") (toString . | hasSuffix "m" | ternary 1000 1) }}
            {{- if and (ge $cores 1.0) (not (($.Values.resources).limits).cpu) }}
            # Without a CPU limit, Java would count all processors of the host.
            - name: DOTKV_CORES
              value: {{ ceil $cores | int | max 2 | quote }}
            {{- end }}
            {{- end }}
            {{- with .Values.javaOptions }}
            - name: DOTKV_JAVA_OPTS
              value: {{ replace "$" "$$" . | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: grpc, containerPort: 3001}
            {{- if (.Values.redis).enabled }}
            - {name: redis, containerPort: 6379}
            {{- if .Values.redis.shards }}
            - {name: redis-shards, containerPort: 6380}
            {{- end }}
            {{- end }}
            {{- if .Values.metrics.enabled }}
            - {name: metrics, containerPort: 9401}
            {{- end }}
          # Plain HTTP also with TLS, which the gRPC probe of the kubelet does not speak.
          readinessProbe:
            httpGet: {path: /health, port: grpc}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 3
          {{- with .Values.stopDelaySeconds }}
          # Kubernetes drops a pod from the Service while it stops it, not before. The image has no sleep, and the
          # action of that name needs Kubernetes 1.30.
          lifecycle:
            preStop:
              exec:
                command: [/bin/bash, -c, 'coproc { read -r; }; read -r -t {{ int . }} -u "${COPROC[0]}" || true']
          {{- end }}
          {{- with .Values.livenessProbe }}
          livenessProbe: {{- merge (deepCopy .) (dict "terminationGracePeriodSeconds" 30) | toYaml | nindent 12 }}
          {{- end }}
          resources: {{- merge (deepCopy (.Values.resources | default dict)) (dict "requests" (dict "memory" $memory) "limits" (dict "memory" $memory)) | toYaml | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/dotkv}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.authorities }}
            - {name: certs, mountPath: /etc/dotkv/certs, readOnly: true}
            {{- end }}
            {{- if (.Values.password).secret }}
            - {name: password, mountPath: /etc/dotkv/password, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.tls.authorities }}
        # All pods have one template, so each has a folder for every ordinal, and uses its own.
        - name: certs
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: {{ quote .Values.tls.authorities }}
                  items:
                    {{- range until (int .Values.tls.maxPods) }}
                    - {key: ca.crt, path: {{ $name }}-{{ . }}/ca.crt}
                    {{- end }}
              {{- range until (int .Values.tls.maxPods) }}
              - secret:
                  name: {{ $name }}-{{ . }}-tls
                  optional: true
                  items:
                    - {key: tls.crt, path: {{ $name }}-{{ . }}/tls.crt}
                    - {key: tls.key, path: {{ $name }}-{{ . }}/tls.key}
              {{- end }}
        {{- end }}
        {{- with (.Values.password).secret }}
        - name: password
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
            items: [{key: {{ $.Values.password.nodeKey | default "password" | quote }}, path: file}]
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.storage.size }}
