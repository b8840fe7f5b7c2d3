# Generated from values.schema.json by `make manifests`; do not edit.

# The namespaces to manage, which must already exist. The chart creates a Role in each, and no cluster-scoped
# objects other than the CRDs. If empty, the operator manages all namespaces and uses a ClusterRole. Two
# operators must never manage the same namespace.
namespaces: []

# The namespaces in which the operator can manage Secrets, which clusters with TLS, authentication or a
# connection Secret require. They must already exist, and the chart creates a RoleBinding in each. Ignored if
# `namespaces` is set, because the operator can then manage Secrets in all of those namespaces. To allow
# another namespace later, run the command in the cluster's TLSReady condition.
certificateNamespaces: []

# The number of operator Pods. One is active, and the others wait for the leader election Lease. etcd clusters
# keep running and repair lost members without an operator. With more than one replica, a PodDisruptionBudget
# keeps one available.
replicas: 1

# The container image, which the operator and the agents share.
image:
  # The image repository, without a tag.
  repository: quorate
  # The image tag. Defaults to the chart's appVersion.
  tag: ""
  # The image digest, such as `sha256:…`. If set, it is used instead of the tag.
  digest: ""
  # The image pull policy.
  pullPolicy: IfNotPresent

# The Secrets for pulling the operator's image. Agents run in the namespace of their etcd cluster, and need
# their own pull Secrets there.
imagePullSecrets: []

# The agent, the sidecar that manages etcd in each member Pod. Changing its image restarts the Pods of every
# cluster, one at a time.
agent:
  # The agent's image, with a tag or digest. Defaults to the operator's image.
  image: ""
  # The pull policy of the agent's image. Defaults to `image.pullPolicy`.
  pullPolicy: ""

# The DNS domain of the Kubernetes cluster. `auto` uses `cluster.local`, or the domain in the Pod's DNS
# configuration if `cluster.local` does not resolve.
clusterDomain: auto

# Whether the agent runs as a native sidecar or as an ordinary container. `auto` uses native sidecars on
# Kubernetes 1.32 and later.
sidecarMode: auto

# The number of clusters that are reconciled concurrently.
workers: 8

# The number of clusters whose Pods are replaced at once after an upgrade of the operator. 0 starts none.
concurrentUpgrades: 5

# The minimum level of log messages.
logLevel: info

# Node.js flags for the operator. By default, Node.js sizes its heap from the memory limit.
nodeFlags: []

# Environment variables of the operator, such as proxy settings. The defaults make glibc return freed memory
# to the operating system.
env:
  MALLOC_ARENA_MAX: "1"
  MALLOC_MMAP_THRESHOLD_: "16384"
  MALLOC_MMAP_MAX_: "100000"
  MALLOC_TOP_PAD_: "16384"
  MALLOC_TRIM_THRESHOLD_: "32768"
  UV_THREADPOOL_SIZE: "2"

# The compute resources of the operator. The CPU request lets the operator renew its Lease on an overloaded
# node. There is no default CPU limit: the operator is mostly idle, and throttling during a burst of work
# would delay every cluster.
resources:
  requests:
    cpu: 100m
    memory: 96Mi
  limits:
    memory: 512Mi

# The operator's ServiceAccount.
serviceAccount:
  # Whether to create the ServiceAccount. Set to false to use an existing one.
  create: true
  # The name of the ServiceAccount. Defaults to the name of the Deployment.
  name: ""
  # Annotations of the ServiceAccount.
  annotations: {}

# RBAC permissions of the operator and of users.
rbac:
  # Whether to create the roles and bindings. Set to false if you manage them separately.
  create: true
  # Whether to add the etcd.etcd.io resources to the built-in view, edit and admin roles. Ignored if
  # `namespaces` is set.
  aggregateToUserRoles: true

# Prometheus metrics. The operator serves metrics about itself and about every cluster on port 8080.
metrics:
  # Whether to serve the operator's metrics and create a Service for them.
  enabled: true
  # A ServiceMonitor that scrapes the operator.
  serviceMonitor:
    # Whether to create the ServiceMonitor. Requires the Prometheus Operator's CRDs.
    enabled: false
    # The scrape interval for the operator.
    interval: 30s
    # Labels that your Prometheus uses to select the ServiceMonitor.
    labels: {}
  # Alerts for clusters, members, backups, certificates and the operator.
  prometheusRule:
    # Whether to create the PrometheusRule. Requires the Prometheus Operator's CRDs.
    enabled: false
    # Labels that your Prometheus uses to select the PrometheusRule.
    labels: {}
    # The URL at which you publish docs/runbooks. It is the prefix of each alert's `runbook_url`.
    runbooks: docs/runbooks
  # A PodMonitor that scrapes etcd members, agents and continuous backup Pods.
  podMonitor:
    # Whether to create the PodMonitor, which some alerts depend on. Requires the Prometheus Operator's CRDs.
    enabled: false
    # The scrape interval for etcd members, agents and continuous backup Pods.
    interval: 30s
    # Labels that your Prometheus uses to select the PodMonitor.
    labels: {}
  # A Grafana dashboard for etcd clusters.
  dashboard:
    # Whether to create a ConfigMap with the dashboard, for Grafana's dashboard sidecar.
    enabled: false
    # Labels that Grafana's sidecar uses to select the ConfigMap.
    labels:
      grafana_dashboard: "1"

# Admission checks in addition to the validation rules in the CRDs.
admission:
  # Admission policies for the rules that a CRD schema cannot express.
  policy:
    # Whether to create ValidatingAdmissionPolicies on Kubernetes 1.30 and later. Ignored if `namespaces` is
    # set.
    enabled: true
  # Limits for etcd clusters: `max-size` is the number of members, such as `5`, and `max-volume-size` is the
  # size of each volume, such as `100Gi`. Prefix a key with `NAMESPACE.` to apply it to one namespace. If
  # empty, there are no limits.
  limits: {}
  # A validating webhook that enforces all rules, for API servers that do not support admission policies or
  # CRD validation rules.
  webhook:
    # Whether to enable the operator's validating webhook. This creates cluster-scoped objects even if
    # `namespaces` is set.
    enabled: false

# A NetworkPolicy that restricts the operator's ingress and egress traffic.
networkPolicy:
  # Whether to create the NetworkPolicy for the operator.
  enabled: false
  # The NetworkPolicy peers that can scrape the operator's metrics. If empty, all sources are allowed.
  metricsFrom: []
  # The ports of the Kubernetes API server.
  apiServerPorts:
    - 443
    - 6443

# Additional labels for all objects of the chart.
commonLabels: {}

# Additional labels for the operator's Pods.
podLabels: {}

# Annotations for the operator's Pods.
podAnnotations: {}

# The node selector of the operator's Pods.
nodeSelector: {}

# The affinity rules of the operator's Pods.
affinity: {}

# The tolerations of the operator's Pods. The defaults move the operator off a failed node after 30 s. With
# the Kubernetes default, no cluster status would be updated for 300 s.
tolerations:
  - key: node.kubernetes.io/unreachable
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 30
  - key: node.kubernetes.io/not-ready
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 30

# The PriorityClass of the operator's Pods.
priorityClassName: ""

# The name of the chart's objects. By default, it is derived from the release name.
fullnameOverride: ""
