{{- if .Values.metrics.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "dotkv.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- merge (include "dotkv.labels" . | fromYaml) .Values.metrics.podMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "dotkv.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      # The alerts and dashboards take each job that begins with dotkv for one cluster.
      relabelings:
        - {action: replace, targetLabel: job, replacement: "dotkv/{{ .Release.Namespace }}/{{ include "dotkv.name" . }}"}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- with (.Values.password).secret }}
      authorization:
        credentials: {name: {{ quote . }}, key: password}
      {{- end }}
      {{- if .Values.tls.authorities }}
      scheme: https
      tlsConfig:
        serverName: {{ include "dotkv.host" . }}
        ca:
          configMap: {name: {{ quote .Values.tls.authorities }}, key: ca.crt}
      {{- end }}
{{- end }}
