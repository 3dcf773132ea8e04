# Values that turn on every feature of the chart, for its checks.
imagePullSecrets: [{name: registry}]
tls:
  authorities: authorities
  certManager:
    issuerRef: {name: authority, kind: Issuer}
    extraDnsNames: ["*.example.com"]
region: {name: eu}
zones: {nodeLabel: topology.kubernetes.io/zone}
storage: {className: fast}
options: ["--log-format=json", "--audit-writes=$(a): \"b\""]
javaOptions: -XX:+UseSerialGC
extraEnv: [{name: OTEL_SERVICE_NAME, value: dotkv-shop}]
extraVolumes: [{name: keys, configMap: {name: keys}}]
extraVolumeMounts: [{name: keys, mountPath: /etc/keys}]
livenessProbe: {tcpSocket: {port: grpc}}
service: {type: NodePort, annotations: {team: shop}}
redis:
  enabled: true
  cluster: true
  shards: true
  strictDatabase: 15
  caches: [{database: 0, maxmemory: 512mb, policy: allkeys-lru}]
metrics: {podMonitor: {enabled: true, labels: {release: prometheus}}}
backup: {claim: backups, tokenSecret: backup, options: ["--rate-mib=50"]}
autoscaling: {enabled: true}
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]
nodeSelector: {disk: ssd}
tolerations: [{key: database, operator: Exists}]
priorityClassName: high
podAnnotations: {team: shop}
podLabels: {team: shop}
