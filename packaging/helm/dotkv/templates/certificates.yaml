{{- $manager := .Values.tls.certManager }}
{{- if $manager.issuerRef }}
{{- $name := include "dotkv.name" . }}
{{- range until (int .Values.tls.maxPods) }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "dotkv.metadata" (list $ (print "-" .)) }}
spec:
  secretName: {{ $name }}-{{ . }}-tls
  issuerRef: {{- toYaml $manager.issuerRef | nindent 4 }}
  commonName: {{ $name }}-{{ . }}
  uris:
    - spiffe://{{ $manager.cluster }}/node/{{ $name }}-{{ . }}
  dnsNames:
    - {{ $name }}-{{ . }}.{{ include "dotkv.domain" $ }}
    - {{ include "dotkv.host" $ }}
    - {{ $name }}.{{ $.Release.Namespace }}.svc
    - {{ $name }}.{{ $.Release.Namespace }}
    - {{ $name }}
    # For kubectl port-forward.
    - localhost
    {{- range $manager.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  duration: {{ quote $manager.duration }}
  renewBefore: {{ quote $manager.renewBefore }}
{{- end }}
{{- end }}
