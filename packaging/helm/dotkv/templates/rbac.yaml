{{- $name := include "dotkv.name" . }}
apiVersion: v1
kind: ServiceAccount
{{ include "dotkv.metadata" (list . "") }}
---
# The nodes note the wanted number of pods here while they recall pods for a hand-over.
apiVersion: v1
kind: ConfigMap
{{ include "dotkv.metadata" (list . "-scale") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "dotkv.metadata" (list . "") }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ $name }}], verbs: [patch]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-scale], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "dotkv.metadata" (list . "") }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
{{- if .Values.zones.nodeLabel }}
{{- $role := print "dotkv:" .Release.Namespace ":" $name | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- include "dotkv.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- include "dotkv.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
