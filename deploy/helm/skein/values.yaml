# Install one release for each region, with the same values except `region`. Pods of all regions must reach each other
# by IP address, and resolve each other's DNS names.

# The region of this release: one of cluster.regions. Required.
region: ""

cluster:
  name: skein
  # In order of preference.
  #   founders:      how many of its storage pods found the cluster. None is ready until all founders run. A region
  #                  that joins later has 0, and needs `skein regions add` first.
  #   namespace:     the Kubernetes namespace of its release. Default: that of this release.
  #   clusterDomain: the DNS domain of its Kubernetes cluster. Default: cluster.local.
  #   publicUrl:     where browsers reach this region and no other, such as https://eu.chat.example.com or
  #                  https://eu.example.com/realtime. Default: browsers are told no address of the region.
  regions:
    - {name: us, founders: 3}
    - {name: eu, founders: 3}
    - {name: ap, founders: 3}
  # More peer addresses, as host:port, of nodes that this chart does not run.
  seeds: []
  # Created when the cluster is founded. Afterwards, change them with `skein namespaces`.
  namespaces:
    # Messages stay for ever unless you add a limit, such as retention: {age: 30d}.
    - {name: default, shards: 24}

image:
  # Build it from deploy/Dockerfile, and push it to your registry.
  repository: skein
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

tls:
  # A Secret with ca.pem, POD.pem and POD-key.pem for each storage pod, and gateway-REGION.pem and
  # gateway-REGION-key.pem. Gateways mount only their own files. Default: CLUSTER-REGION-tls.
  secretName: ""

access:
  # A Secret with root.key, the same in every region. Empty: no root key.
  rootKeySecret: skein-root-key
  # More keys of node.access, such as tokens and guests.
  config: {}

# gRPC clients. The Service selects the gateways if they are enabled, and otherwise the storage nodes.
client:
  service: {type: ClusterIP, annotations: {}}

# Browsers, the HTTP API and the console.
edge:
  enabled: true
  origins: []
  # The entries of node.edge.hooks, for storage nodes and gateways. A node refuses users where it lacks a hook.
  hooks: []
  # A Secret of the type kubernetes.io/tls. Empty: plain HTTP, for an Ingress that terminates TLS.
  tlsSecret: ""
  service: {type: ClusterIP, annotations: {}}
  # An Ingress for the region's publicUrl. It routes only what browsers need, and never the console.
  ingress:
    enabled: false
    # Default: the cluster's.
    className: ""
    annotations: {}
    # A Secret of the type kubernetes.io/tls for the URL's host. Empty: the controller chooses the certificate.
    tlsSecret: ""
    # Also routes /api, for backends outside the Kubernetes cluster.
    api: false

storage:
  # Raise it at any time; the TLS Secret needs the new pods' certificates. Lowering it is refused until you have run
  # `skein remove` for the last pods. Afterwards, delete their PersistentVolumeClaims.
  replicas: 3
  volume:
    # Raise it to grow the volumes; their storage class must allow expansion. Volumes never shrink.
    size: 100Gi
    # With a tool that only renders the chart, such as Argo CD: set this to the first size before you change `size`.
    initialSize: ""
    # Default: the cluster's. It should bind volumes with WaitForFirstConsumer, so that the pods can spread.
    storageClass: ""
  # The label of Kubernetes nodes that names their zone. Where there is none, use kubernetes.io/hostname.
  zoneLabel: topology.kubernetes.io/zone
  # true: an init container reads the label from the API server, with a ClusterRole that may get nodes.
  # false: the pod itself must have the label.
  zoneLookup: true
  # An update waits this long after a pod has caught up, before the next pod stops.
  minReadySeconds: 30
  # A deleted or evicted pod keeps running up to this long while stopping it would cost a quorum.
  stopWaitSeconds: 120
  # Creates the budget `skein-storage` if it is missing. It covers all storage pods of the Kubernetes namespace. With a
  # tool that only renders the chart, leave it on in one release for each such namespace.
  disruptionBudget: true
  # Lets the API server refuse to scale members away (Kubernetes 1.30). It is a cluster-wide resource, so the default is
  # the value of zoneLookup.
  admissionPolicy: null
  # The heap is 40 % of the memory, and direct buffers get up to 30 %. Threads follow the CPUs. A limit counts if there
  # is one, and otherwise the request.
  resources:
    requests: {cpu: "2", memory: 4Gi}
    limits: {memory: 4Gi}
  # More keys of `node`, such as catchUpBytesPerSecond.
  config: {}
  # Added to the pod and its container as they are. SKEIN_JAVA_OPTS in `env` sets JVM flags.
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

gateways:
  enabled: true
  # Used only without autoscaling.
  replicas: 2
  autoscaling:
    enabled: true
    minReplicas: 2
    maxReplicas: 20
    # utilization: skein_node_utilization, which also counts sessions. It needs a custom metrics API, such as
    # prometheus-adapter with deploy/monitoring/prometheus-adapter.yaml.
    # cpu: the share of the CPU request. It needs only metrics-server.
    metric: utilization
    targetPercent: 60
  # gRPC clients get a gateway's IP address with dashes in this domain, so that one wildcard certificate covers all.
  # Default: NAMESPACE.pod.CLUSTER_DOMAIN.
  domain: ""
  # A gateway measures its CPU use against the limit.
  resources:
    requests: {cpu: "2", memory: 2Gi}
    limits: {cpu: "2", memory: 2Gi}
  # More keys of `node`, such as sessionsMax.
  config: {}
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

# A small pod that restarts outdated storage pods when that is safe, and grows their volumes.
updater:
  resources:
    requests: {cpu: 50m, memory: 32Mi}
    limits: {memory: 64Mi}

# CronJobs for `skein backup create` and `skein backup prune`.
backup:
  # s3://BUCKET/PREFIX, or a directory in one of `volumes`. Empty: no backups.
  location: ""
  # The release that runs them. Default: the first of cluster.regions.
  region: ""
  schedule: "17 * * * *"
  # Ends a job that is pending or stuck, because no later one starts before that. The next job resumes its work.
  deadlineSeconds: 21600
  # More arguments of `create`, such as --keys or --namespace=chat.
  arguments: []
  # How far back a restore can go. Empty: the backup is never pruned.
  keep: 30d
  # Pruning rewrites a full copy.
  pruneSchedule: "47 3 * * 0"
  # The same for pruning. It starts over, so allow for copying all data once.
  pruneDeadlineSeconds: 172800
  # A Secret whose keys become variables: SKEIN_API_KEY, AWS_REGION, and the credentials unless a role provides them.
  secretName: skein-backup
  # An existing service account, for credentials from a role.
  serviceAccountName: ""
  # Puts the bucket into the URL's path, as many self-hosted stores need.
  pathStyle: false
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

# Resources of the Prometheus Operator and of Grafana's sidecar.
monitoring:
  podMonitor: false
  # Labels by which your Prometheus selects the PodMonitor and the rules.
  labels: {}
  # Install these once for each Prometheus and Grafana:
  #   --set-file monitoring.rules=deploy/monitoring/alerts.yaml
  #   --set-file monitoring.dashboard=deploy/monitoring/dashboard.json
  rules: ""
  dashboard: ""
