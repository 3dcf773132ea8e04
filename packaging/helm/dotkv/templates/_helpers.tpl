{{/* At most 40 characters: the name of a CronJob, with its suffix, may have 52. */}}
{{- define "dotkv.name" -}}
{{- $name := contains "dotkv" .Release.Name | ternary .Release.Name (print .Release.Name "-dotkv") -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{/* A pod is POD.DOMAIN. */}}
{{- define "dotkv.domain" -}}
{{ (.Values.region).domain | default (printf "%s-nodes.%s.svc.%s" (include "dotkv.name" .) .Release.Namespace .Values.clusterDomain) }}
{{- end }}

{{- define "dotkv.host" -}}
{{ include "dotkv.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "dotkv.founders" -}}
{{- range $ordinal := until (int .Values.cluster.founders) -}}
{{ if $ordinal }},{{ end }}{{ include "dotkv.name" $ }}-{{ $ordinal }}.{{ include "dotkv.domain" $ }}:3001
{{- end -}}
{{- end }}

{{- define "dotkv.selector" -}}
app.kubernetes.io/name: dotkv
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: node
{{- end }}

{{- define "dotkv.labels" -}}
app.kubernetes.io/name: dotkv
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Takes the root and a suffix of the name. */}}
{{- define "dotkv.metadata" -}}
{{- $root := index . 0 -}}
metadata:
  name: {{ include "dotkv.name" $root }}{{ index . 1 }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels: {{- include "dotkv.labels" $root | nindent 4 }}
{{- end }}

{{/* What the pods of nodes and of backups share. */}}
{{- define "dotkv.pod" -}}
# The variables of services would begin with DOTKV_, as those of options do.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with get $.Values $key }}
{{ $key }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "dotkv.container" -}}
image: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* What the schema cannot say, or not in clear words. */}}
{{- define "dotkv.validate" -}}
{{- $v := .Values -}}
{{- $founders := int $v.cluster.founders -}}
{{- $least := int ($v.autoscaling.enabled | ternary $v.autoscaling.minReplicas $v.replicaCount) -}}
{{- $most := int ($v.autoscaling.enabled | ternary $v.autoscaling.maxReplicas $v.replicaCount) -}}
{{- if not (or $v.tls.authorities $v.insecure (and ($v.password).secret (not $v.password.optional))) -}}
{{- fail "Set tls.authorities to the config map that has ca.crt, or password.secret, or set insecure=true, which lets everybody who reaches a pod read, change and delete all data." -}}
{{- end -}}
{{- if and $v.tls.certManager.issuerRef (not $v.tls.authorities) -}}
{{- fail "tls.certManager needs tls.authorities: the ca.crt in its secrets cannot be used to replace an authority." -}}
{{- end -}}
{{- /* A region that joins through region.seeds forms no cluster, and so may have any number of pods. */ -}}
{{- if and $least (lt $least $founders) (not ($v.region).seeds) -}}
{{- fail (printf "%d pods are fewer than cluster.founders, which is %d." $least $founders) -}}
{{- end -}}
{{- if ge (int $v.stopDelaySeconds) (int $v.terminationGracePeriodSeconds) -}}
{{- fail "stopDelaySeconds leaves the node nothing of terminationGracePeriodSeconds to stop in." -}}
{{- end -}}
{{- if lt $most $least -}}
{{- fail "autoscaling.maxReplicas is less than autoscaling.minReplicas." -}}
{{- end -}}
{{- if and ($v.region).seeds (not $v.region.name) -}}
{{- fail "region.seeds needs region.name." -}}
{{- end -}}
{{- range ($v.region).seeds -}}
{{- if regexMatch (printf "^%s-[0-9]+[.:]" (include "dotkv.name" $)) . -}}
{{- fail (printf "The pods would have the names of those in another region, such as %s: give this release another name." .) -}}
{{- end -}}
{{- end -}}
{{- if and (eq $founders 1) (gt $most 1) (not ($v.region).seeds) -}}
{{- fail "With cluster.founders=1 there is only one pod: after the loss of its volume it would form a second cluster." -}}
{{- end -}}
{{- if and $v.tls.authorities (gt $most (int $v.tls.maxPods)) -}}
{{- fail (printf "Raise tls.maxPods to %d first, so that all pods can have a certificate." $most) -}}
{{- end -}}
{{- if and $v.zones.nodeLabel $v.zones.names -}}
{{- fail "Set only one of zones.nodeLabel and zones.names." -}}
{{- end -}}
{{- if and $v.backup.claim $v.tls.authorities (not $v.backup.tokenSecret) (not ($v.password).secret) (not $v.insecure) -}}
{{- fail "With TLS, backups need backup.tokenSecret." -}}
{{- end -}}
{{- if and $v.metrics.podMonitor.enabled (not $v.metrics.enabled) -}}
{{- fail "metrics.podMonitor needs metrics.enabled." -}}
{{- end -}}
{{- with $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "dotkv.name" .) -}}
{{- range $key := list "founders" "partitions" -}}
{{- $before := dig "metadata" "annotations" (print "dotkv.io/" $key) "" $set -}}
{{- if and $before (ne (int $before) (int (get $v.cluster $key))) -}}
{{- fail (printf "cluster.%s is %s, and cannot change." $key $before) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
