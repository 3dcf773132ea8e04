# See docs/operate/kubernetes.md. Choose tls.authorities, password.secret or insecure; all else has a default.

# The number of pods. A lower number hands the data over first, and 0 stops the cluster and keeps its data.
replicaCount: 3

image:
  repository: dotkv
  # Default: the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# These count when the cluster forms, and cannot change afterwards.
cluster:
  # The pods that form the cluster (--expect), and that others join through. 1 is for development, and cannot grow.
  # A region with region.seeds may have fewer pods.
  founders: 3
  # A power of two, and at least 10 for each pod that the cluster may ever have.
  partitions: 256
  # How the databases of a new cluster are partitioned, such as "2=database". Change an empty database later with
  # "dotkv cluster partition-by".
  partitionBy: ""
  # Replicas of each partition. Change them later with "dotkv cluster replicas".
  replicas: 3

# For a cluster that spans several Kubernetes clusters, each of which runs one region.
region:
  # The --region of all pods. It cannot change while they hold data.
  name: ""
  # HOST:PORT of nodes in other regions. With them the pods join that cluster, and form none.
  seeds: []
  # Other regions reach a pod as POD.DOMAIN:3001. Default: the domain of the headless Service.
  domain: ""

# No TLS and no users: without a password, whoever reaches a pod can read, change and delete all data.
insecure: false

password:
  # The secret whose key "password" all ports require. Without tls.authorities, the traffic is not encrypted.
  secret: ""
  # The key of that secret which the nodes read. While the password changes, this one has several lines.
  nodeKey: password
  # Still serve callers without the password, while a running cluster gets its first one.
  optional: false

tls:
  # The config map whose key ca.crt has the trusted authorities. Setting it turns TLS and authentication on.
  authorities: ""
  # The pods with the ordinals below this number can have a certificate, each in the secret POD-tls.
  # A change restarts the pods.
  maxPods: 9
  # With an issuer, cert-manager makes these secrets.
  certManager:
    # Such as {name: dotkv-ca, kind: Issuer}.
    issuerRef: {}
    # The CLUSTER of spiffe://CLUSTER/node/POD.
    cluster: dotkv
    duration: 2160h
    # Nodes warn of a certificate that has less than 30 days left.
    renewBefore: 840h
    # Further names under which clients reach the nodes.
    extraDnsNames: []

# The replicas of a partition are in as many zones as possible. Set at most one of these.
zones:
  # The label of the Kubernetes nodes, such as topology.kubernetes.io/zone. It needs a ClusterRole that reads nodes.
  nodeLabel: ""
  # Names that the pods take in turn. They do not affect scheduling.
  names: []

# The memory of a node (--memory-mib). Its container gets 256 MiB more, for commands that run beside it.
memoryMiB: 1024
# Takes precedence over that. Without a CPU limit, a request of one CPU or more sets the --cores of the node.
resources:
  requests:
    cpu: 500m

storage:
  size: 10Gi
  # Default: that of the Kubernetes cluster.
  className: ""

# Further options of "dotkv node", such as ["--log-format=json", "--retain=orders/=7d"].
options: []
# Further options of Java. Commands of kubectl exec get them too: if they open a port, run those through
# bash -c 'DOTKV_JAVA_OPTS= dotkv …'.
javaOptions: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# How long a pod that is scaled away may hand over before it is killed and recalled. A restart takes seconds.
terminationGracePeriodSeconds: 3600
# How long a terminating pod serves before its node is told to stop, so that the Service and load balancers drop it
# first. It counts towards the grace period.
stopDelaySeconds: 5
# None by default: a node ends by itself on a fatal error, and a pod that waits for its turn has no open port.
livenessProbe: {}

service:
  type: ClusterIP
  annotations: {}
clusterDomain: cluster.local

podDisruptionBudget:
  enabled: true

redis:
  # Serves the Redis protocol on port 6379, with the TLS and the users of the gRPC port.
  enabled: false
  # Answers as a Redis cluster, for clients in cluster mode.
  cluster: false
  # Also serves port 6380, which sends clients in cluster mode to the home of each slot.
  shards: false
  # The number of the database with the strict keys: 1 to 15, or none. Empty leaves it as it is, at first 1.
  strictDatabase: ""
  # Databases that evict keys, such as [{database: 2, maxmemory: 512mb, policy: allkeys-lru}]. Taking one off the list
  # keeps its settings. To end a cache, give it maxmemory "0" and the policy noeviction.
  caches: []

metrics:
  # Serves /metrics on port 9401, without authentication.
  enabled: true
  # For the Prometheus Operator.
  podMonitor:
    enabled: false
    labels: {}

backup:
  # An existing PersistentVolumeClaim. Setting it turns backups on.
  claim: ""
  schedule: "0 2 * * 0"
  # Empty for full backups only.
  incrementalSchedule: "0 2 * * 1-6"
  # With TLS: the secret whose key "token" has the token of a user with the role operate.
  tokenSecret: ""
  # Further options of "dotkv backup create", such as ["--rate-mib=50"].
  options: []
  resources:
    requests: {cpu: 200m, memory: 512Mi}
    limits: {memory: 512Mi}

# Takes the place of replicaCount.
autoscaling:
  enabled: false
  minReplicas: 3
  maxReplicas: 9
  targetCPUUtilizationPercentage: 70
  # Each step moves data, and that uses CPU too.
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 300
      policies: [{type: Pods, value: 1, periodSeconds: 600}]
    scaleDown:
      stabilizationWindowSeconds: 1800
      policies: [{type: Pods, value: 1, periodSeconds: 1800}]

# required: each pod has a machine of its own. preferred: pods share one if they must, and fail together.
antiAffinity: required
nodeAffinity: {}
nodeSelector: {}
tolerations: []
# Default with zones.nodeLabel: an even spread over its values.
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}

# The name of the objects. Default: that of the release, with -dotkv unless it contains that.
fullnameOverride: ""
