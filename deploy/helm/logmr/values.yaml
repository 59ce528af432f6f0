image:
  repository: localhost/logmr
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The Secret with the key cluster.json. To create it:
#   logmr cluster init && kubectl create secret generic logmr --from-file cluster.json
credentialsSecret: logmr

# Additional settings for all nodes, named like the flags of logmr-node. For example: {gone-after: 10m}
settings: {}

# Added to the nodes, the workers and the console, for example for https_proxy or a private CA:
#   extraEnv: [{name: NODE_EXTRA_CA_CERTS, value: /etc/private-ca/ca.crt}]
#   extraVolumes: [{name: private-ca, configMap: {name: private-ca}}]
#   extraVolumeMounts: [{name: private-ca, mountPath: /etc/private-ca, readOnly: true}]
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# The zone of all pods, for a cluster that spans data centers. See docs/cluster.md.
zone: ""
# The HOST:PORT of nodes outside this release to join, such as those of another zone. They need the same cluster.json,
# and must be able to reach the pods' IP addresses.
join: []

# With settings.queue: a Secret whose key "credentials" has NATS credentials, USER:PASSWORD or a token.
queueCredentialsSecret: ""

# Encryption at rest, and age-encrypted logs. See docs/encryption.md. To create the Secret:
#   logmr encryption keygen data.key && kubectl create secret generic logmr-encryption --from-file data.key
encryption:
  secret: ""
  # For each setting of logmr-node, the key in that Secret, or "" to leave it unset.
  keys:
    encryption-key-file: data.key
    old-encryption-key-file: ""
    age-identity: ""

# Keeps the logs of pods after their rotation and deletion. See docs/keeping.md.
keep:
  enabled: true
  # Names from nodes.logs.
  sources: [pods]
  age: 1d
  # The limit per source and Kubernetes node. Defaults to 2GiB in nodes.dataHostPath, and to no limit in a bucket.
  size: ""
  # Namespaces with their own age and size, so that they cannot evict other logs. A name may end with *. For example:
  # {audit: {age: 90d, size: 20GiB}, "ci-*": {size: 256MiB}, load-test: {enabled: false}}
  # Each size is in addition to the one above. An omitted age or size is the same as above.
  namespaces: {}
  # With a bucket, such as s3://example-logs/production, the logs also outlive their Kubernetes node.
  bucket: ""
  # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Not needed if the service account has a role.
  credentialsSecret: ""
  region: ""
  # The URL of an S3-compatible server. Leave it empty for Amazon S3.
  endpoint: ""

# The DaemonSet. Each pod serves the logs of its Kubernetes node.
nodes:
  # Maps each source name to a directory on the host.
  logs:
    pods: /var/log/pods
  # Reads the labels and owners of pods, and retires the members of deleted Kubernetes nodes. This creates a ClusterRole
  # that may list and watch pods, and get nodes.
  kubernetesApi: true
  # Host directories that symbolic links in the sources may point into, such as /var/lib/docker/containers.
  followLinks: []
  # The groups that can read the logs. The kubelet gives them to group 0.
  supplementalGroups: [0]
  # Each key replaces that of the default, which runs as user and group 65532 with the runtime's seccomp profile.
  # If only root can read the logs: {runAsUser: 0}. Under enforcing SELinux: {seLinuxOptions: {type: spc_t}}
  podSecurityContext: {}
  # The same for the container, which by default has no capabilities and a read-only root file system.
  securityContext: {}
  serviceAccount:
    # For example, a role for keep.bucket: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/log-keeper"}
    annotations: {}
  # Each node has its identity, jobs, cache and kept logs in DIRECTORY/NAMESPACE/RELEASE on the host. If this is "", the pod
  # uses an emptyDir, and replaces its predecessor as a new member. Without keep.bucket, kept logs then end with the pod.
  dataHostPath: /var/lib/logmr-kubernetes
  cacheSize: 2GiB
  # Under contention, the CPU request is the pod's share. Queries get half of the memory limit. The small memory request
  # makes the kernel kill this pod before those with larger requests.
  resources:
    requests: { cpu: 75m, memory: 192Mi }
    limits: { cpu: "1", memory: 1Gi }
  # imageTag overrides image.tag for these nodes. With the strategy OnDelete, only the pods that you delete are upgraded.
  imageTag: ""
  updateStrategy: RollingUpdate
  # The logs of a Kubernetes node without a pod are not part of any result.
  tolerations:
    - operator: Exists
  nodeSelector:
    kubernetes.io/os: linux
  # Fargate and the virtual nodes of AKS run no DaemonSets, so a pod for such a node would stay pending.
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions:
              - { key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate] }
              - { key: type, operator: NotIn, values: [virtual-kubelet] }
  podAnnotations: {}

# Runs the DaemonSet as restricted nodes, which mount no Secret and serve only their own logs. See docs/install.md#restricted-pods.
restricted:
  enabled: false
  # Identifies the cluster to new pods. By default, Helm computes it from credentialsSecret, which `helm template` cannot read:
  #   jq -r .issuer cluster.json | openssl x509 -outform der | sha256sum | cut -c-32
  fingerprint: ""
  # Replaces nodes.kubernetesApi. With true, queries can use labels, but every host can read the specifications of all pods.
  kubernetesApi: false
  # The StatefulSet that has the cluster's key. Put it, the workers and the console on dedicated hosts. Select those with a
  # label that a kubelet cannot set, such as node-restriction.kubernetes.io/logmr.
  fullNodes:
    replicas: 3
    # The size of each volume claim. With "", the pods use an emptyDir, and rules and dashboards are lost if all stop at once, and in an upgrade.
    storage: 10Gi
    storageClass: ""
    # The others are as for the nodes.
    serviceAccount:
      annotations: {}
    podSecurityContext: {}
    securityContext: {}
    cacheSize: 2GiB
    resources:
      requests: { cpu: 250m, memory: 512Mi }
      limits: { memory: 2Gi }
    tolerations: []
    nodeSelector:
      kubernetes.io/os: linux
    # By default, the pods prefer different hosts.
    affinity: {}
    podAnnotations: {}

# Stateless workers. They scan shared sources, and help to merge large results.
workers:
  enabled: false
  # Ignored if autoscaling is enabled.
  replicas: 1
  # Maps each source name to a volume that has the same files in every pod. For example:
  #   archive: {persistentVolumeClaim: {claimName: log-archive}}
  sharedLogs: {}
  # Maps each source name to a bucket. For example:
  #   alb: s3://example-logs/AWSLogs
  buckets: {}
  s3:
    region: ""
    # The URL of an S3-compatible server. Leave it empty for Amazon S3.
    endpoint: ""
    # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Not needed if the service account has a role.
    credentialsSecret: ""
  serviceAccount:
    # Creates the service account RELEASE-worker. To use an existing one, set `name` instead.
    create: false
    name: ""
    # For example: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/log-reader"}
    annotations: {}
  supplementalGroups: []
  # As for the nodes.
  podSecurityContext: {}
  securityContext: {}
  cacheSize: 2GiB
  resources:
    requests: { cpu: 500m, memory: 256Mi }
    limits: { cpu: "2", memory: 2Gi }
  autoscaling:
    enabled: false
    minReplicas: 1
    maxReplicas: 4
    targetCPUUtilizationPercentage: 70
  # The DaemonSet needs no budget, because draining a Kubernetes node does not evict its pods.
  podDisruptionBudget:
    enabled: true
    maxUnavailable: 1
  tolerations: []
  nodeSelector:
    kubernetes.io/os: linux
  affinity: {}
  podAnnotations: {}

# The web console and its HTTP API, as the Service RELEASE-console on port 7403. See docs/console.md.
console:
  enabled: false
  # The Secret with the keys user.pem, which `logmr login` writes, and token, which people enter to sign in.
  credentialsSecret: logmr-console
  # Single sign-on, after `logmr cluster sso apply`. It needs `url` and one replica.
  sso:
    # Printed by that command. Empty turns single sign-on off.
    fingerprint: ""
    # A Secret whose key `secret` is that of the provider's client. Empty for a public client.
    secret: ""
    # With true, the token of credentialsSecret works too.
    keepToken: false
  # The address that people open, such as that of your Ingress. Not needed for kubectl port-forward.
  url: ""
  # A Secret of type kubernetes.io/tls. Without it, the console serves plain HTTP.
  tlsSecret: ""
  replicas: 1
  # As for the nodes.
  podSecurityContext: {}
  securityContext: {}
  # Each running request is a process of about 80 MiB.
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 2Gi }
  tolerations: []
  nodeSelector:
    kubernetes.io/os: linux

# To use an existing class for all pods, set `name`.
priorityClass:
  create: true
  name: ""
  # The DaemonSet's priority is above the default of 0, because queries are refused while one of its pods is missing.
  nodeValue: 1000000
  # On a full Kubernetes node, a new pod of the DaemonSet waits for room. With true, it evicts a pod of lower priority.
  nodePreempts: false
  # The workers and the console yield to other pods.
  value: -1

# The address for clients.
service:
  type: ClusterIP
  annotations: {}

# Restricts incoming connections to the cluster's own pods and to these NetworkPolicy peers.
networkPolicy:
  enabled: false
  # May sign in, run queries and open the console.
  clients: []
  # May read /metrics.
  monitoring: []

# Counters and histograms that each node computes from its logs, in the format of `logmr-node --metrics`. For example:
#   - {name: log_records_total, sources: [pods], labels: {workload: _workload, level: _level}}
metrics: []

# Needs the Prometheus Operator.
podMonitor:
  enabled: false
  # The Secret with ca.pem, cert.pem and key.pem from `logmr login --files`, and the server name that it prints.
  certificateSecret: logmr-metrics
  serverName: ""
  interval: 30s
  labels: {}
