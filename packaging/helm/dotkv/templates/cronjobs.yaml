{{- $backup := .Values.backup }}
{{- /* While a running cluster is being secured, there is no token yet, and the nodes still accept plain calls. */}}
{{- $password := (.Values.password).secret }}
{{- $hasCredentials := and .Values.tls.authorities (or $backup.tokenSecret (and $password (not .Values.insecure))) }}
{{- range $kind, $schedule := dict "full" $backup.schedule "incremental" $backup.incrementalSchedule }}
{{- if and $backup.claim $schedule }}
---
apiVersion: batch/v1
kind: CronJob
{{ include "dotkv.metadata" (list $ (print "-" $kind)) }}
spec:
  schedule: {{ quote $schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        metadata:
          labels:
            app.kubernetes.io/name: dotkv
            app.kubernetes.io/instance: {{ quote $.Release.Name }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "dotkv.pod" $ | nindent 10 }}
          restartPolicy: Never
          automountServiceAccountToken: false
          containers:
            - name: backup
              {{- include "dotkv.container" $ | nindent 14 }}
              args:
                - backup
                - create
                - /backups/{{ include "dotkv.name" $ }}
                - --endpoint={{ include "dotkv.founders" $ }}
                {{- if eq $kind "incremental" }}
                - --incremental
                {{- end }}
                {{- if $hasCredentials }}
                - --certs=/etc/dotkv
                {{- if $backup.tokenSecret }}
                - --token-file=/etc/dotkv/token
                {{- end }}
                {{- end }}
                {{- range $backup.options }}
                - {{ replace "$" "$$" . | quote }}
                {{- end }}
              {{- with $password }}
              env:
                - name: DOTKV_PASSWORD
                  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: password}}
              {{- end }}
              resources: {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: tmp, mountPath: /tmp}
                {{- if $hasCredentials }}
                - {name: credentials, mountPath: /etc/dotkv, readOnly: true}
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: {{ quote $backup.claim }}}
            - name: tmp
              emptyDir: {}
            {{- if $hasCredentials }}
            - name: credentials
              projected:
                defaultMode: 0440
                sources:
                  - configMap: {name: {{ quote $.Values.tls.authorities }}, items: [{key: ca.crt, path: ca.crt}]}
                  {{- with $backup.tokenSecret }}
                  - secret: {name: {{ quote . }}, items: [{key: token, path: token}]}
                  {{- end }}
            {{- end }}
{{- end }}
{{- end }}
