# Gives each pod its name. Nodes must reach each other before they are ready, and while they hand over.
apiVersion: v1
kind: Service
{{ include "dotkv.metadata" (list . "-nodes") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "dotkv.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 3001, targetPort: grpc, appProtocol: tcp}
---
# For clients: the pods that are ready.
apiVersion: v1
kind: Service
{{ include "dotkv.metadata" (list . "") }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "dotkv.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 3001, targetPort: grpc, appProtocol: tcp}
    {{- if (.Values.redis).enabled }}
    - {name: redis, port: 6379, targetPort: redis, appProtocol: tcp}
    {{- if .Values.redis.shards }}
    - {name: redis-shards, port: 6380, targetPort: redis-shards, appProtocol: tcp}
    {{- end }}
    {{- end }}
