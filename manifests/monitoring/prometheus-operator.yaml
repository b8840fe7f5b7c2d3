# What the Prometheus operator needs: whom to scrape, and when to alert. docs/runbooks explains each alert.
# kube-prometheus-stack selects by the label `release`. If your Helm release has another name, change that label.
# Generated from manifests/charts/etcd-operator by `make manifests`; do not edit.
# Sources: sha256:3cd2b90fcba840a2187dc0e60901aa07d5577c521d71e348c7cc2e9de628882c
#
#   kubectl apply --server-side -f prometheus-operator.yaml
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
    release: kube-prometheus-stack
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [etcd, etcd-archive]}
      - {key: app.kubernetes.io/component, operator: In, values: [database, archive]}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: 30s
      relabelings:
        # kube-prometheus-stack applies its rules for the control plane to every job with "etcd" in its name.
        - targetLabel: job
          replacement: quorate-member
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: archive
          targetLabel: job
          replacement: quorate-archive
        - sourceLabels: [__meta_kubernetes_pod_label_etcd_etcd_io_cluster, __meta_kubernetes_pod_label_etcd_etcd_io_target_cluster]
          regex: (.*);(.*)
          targetLabel: cluster
          replacement: ${1}${2}
        - sourceLabels: [cluster]
          regex: .+
          action: keep
        - sourceLabels: [cluster]
          targetLabel: etcd_cluster
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component, __meta_kubernetes_pod_name]
          regex: database;(.+)
          targetLabel: member
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component, __meta_kubernetes_pod_label_app_kubernetes_io_instance]
          regex: archive;(.+)-archive
          targetLabel: backup
    # The agents, whose port Pods do not declare.
    - port: metrics
      path: /metrics
      interval: 30s
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: database
          action: keep
        - sourceLabels: [__address__]
          regex: (.+):2381
          targetLabel: __address__
          replacement: $1:2386
        - targetLabel: job
          replacement: quorate-agent
        - sourceLabels: [__meta_kubernetes_pod_label_etcd_etcd_io_cluster, __meta_kubernetes_pod_label_etcd_etcd_io_target_cluster]
          regex: (.*);(.*)
          targetLabel: cluster
          replacement: ${1}${2}
        - sourceLabels: [cluster]
          regex: .+
          action: keep
        - sourceLabels: [cluster]
          targetLabel: etcd_cluster
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component, __meta_kubernetes_pod_name]
          regex: database;(.+)
          targetLabel: member
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component, __meta_kubernetes_pod_label_app_kubernetes_io_instance]
          regex: archive;(.+)-archive
          targetLabel: backup
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
    release: kube-prometheus-stack
spec:
  # Generated from scripts/monitoring/alerts.ts by `make manifests`; do not edit.
  groups:
    - name: etcd-cluster
      rules:
        - alert: EtcdClusterDown
          expr: max by (cluster, namespace) (etcd_cluster_health == 0 or last_over_time(etcd_cluster_health[4m]) == 0 unless on (cluster, namespace) etcd_cluster_health)
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: Etcd cluster is down
            description: "{{ $labels.namespace }}/{{ $labels.cluster }} has not served with a quorum for five minutes. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why."
            runbook_url: docs/runbooks/EtcdClusterDown.md
        - alert: EtcdNoLeader
          expr: max by (cluster, namespace) (etcd_server_has_leader{cluster!="",member!=""}) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: Etcd cluster has no leader
            description: Members of {{ $labels.namespace }}/{{ $labels.cluster }} run and none has a leader, so that nothing can be written. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdNoLeader.md
        - alert: EtcdQuorumAtRisk
          expr: (min by (cluster, namespace) (quorate_cluster_spare_voters) or min by (cluster, namespace) (last_over_time(quorate_cluster_spare_voters[4m]))) == 0 and (max by (cluster, namespace) (quorate_cluster_members_wanted) or max by (cluster, namespace) (last_over_time(quorate_cluster_members_wanted[4m]))) >= 3 and (max by (cluster, namespace) (etcd_cluster_health) or max by (cluster, namespace) (last_over_time(etcd_cluster_health[4m]))) == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Etcd cluster is one failure away from losing its quorum
            description: "{{ $labels.namespace }}/{{ $labels.cluster }} serves, and stops to if one more voter fails. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why."
            runbook_url: docs/runbooks/EtcdQuorumAtRisk.md
        - alert: EtcdMemberDown
          expr: (min by (cluster, namespace, member) (quorate_member_serving) or min by (cluster, namespace, member) (last_over_time(quorate_member_serving[4m]))) == 0 unless on (cluster, namespace, member) quorate_member_learner_since_timestamp_seconds
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Etcd member does not serve
            description: "{{ $labels.namespace }}/{{ $labels.member }} has not served clients for ten minutes. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why."
            runbook_url: docs/runbooks/EtcdMemberDown.md
        - alert: EtcdLearnerStuck
          expr: time() - max by (cluster, namespace, member) (quorate_member_learner_since_timestamp_seconds) > 900
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: Etcd member does not become a voter
            description: "{{ $labels.namespace }}/{{ $labels.member }} has been a learner for a quarter of an hour; it has no vote, and holds up others that join. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why."
            runbook_url: docs/runbooks/EtcdLearnerStuck.md
        - alert: EtcdAgentSilent
          expr: (min by (cluster, namespace, member) (quorate_member_agent_answering) or min by (cluster, namespace, member) (last_over_time(quorate_member_agent_answering[4m]))) == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Agent beside an etcd member does not answer
            description: The agent of {{ $labels.namespace }}/{{ $labels.member }} does not answer the operator. etcd serves on, but could not start again. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdAgentSilent.md
        - alert: EtcdNeedsHuman
          expr: (max by (cluster, namespace) (quorate_cluster_needs_human) or max by (cluster, namespace) (last_over_time(quorate_cluster_needs_human[4m]))) == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Etcd cluster waits for a human
            description: Something in {{ $labels.namespace }}/{{ $labels.cluster }} does not go on by itself. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdNeedsHuman.md
        - alert: EtcdOperatorSilent
          expr: absent(quorate_operator_leading == 1)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: No etcd operator works
            description: Clusters serve and heal, but none is changed, and all alerts about them are silent. `kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate` shows the operator.
            runbook_url: docs/runbooks/EtcdOperatorSilent.md
        - alert: EtcdStatusOutdated
          expr: time() - (max by (cluster, namespace) (quorate_cluster_observed_timestamp_seconds) or max by (cluster, namespace) (last_over_time(quorate_cluster_observed_timestamp_seconds[4m]))) > 1200
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Etcd operator does not get to a cluster
            description: The operator has not looked at {{ $labels.namespace }}/{{ $labels.cluster }} for twenty minutes; its status and alerts may be outdated. `kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate` shows whose log tells why.
            runbook_url: docs/runbooks/EtcdStatusOutdated.md
        - alert: EtcdNotScraped
          expr: (max by (cluster, namespace) (quorate_cluster_members_serving) or max by (cluster, namespace) (last_over_time(quorate_cluster_members_serving[4m]))) > 0 unless on (cluster, namespace) etcd_server_has_leader{cluster!="",member!=""}
          for: 30m
          labels:
            severity: info
          annotations:
            summary: Metrics of an etcd cluster are not collected
            description: Prometheus does not reach port 2381 of {{ $labels.namespace }}/{{ $labels.cluster }}, so that nothing tells of a lost leader or of slow disks. `kubectl get podmonitors -A` shows whether there is a PodMonitor.
            runbook_url: docs/runbooks/EtcdNotScraped.md
        - alert: EtcdDatabaseNearQuota
          expr: (max by (cluster, namespace) (quorate_cluster_database_size_bytes) or max by (cluster, namespace) (last_over_time(quorate_cluster_database_size_bytes[4m]))) / (max by (cluster, namespace) (quorate_cluster_database_quota_bytes) or max by (cluster, namespace) (last_over_time(quorate_cluster_database_quota_bytes[4m]))) > 0.8
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Etcd database is close to its quota
            description: The database of {{ $labels.namespace }}/{{ $labels.cluster }} takes {{ $value | humanizePercentage }} of its quota; at 100% etcd refuses writes. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdDatabaseNearQuota.md
        - alert: EtcdDiskSlow
          expr: histogram_quantile(0.99, sum by (cluster, namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cluster!="",member!=""}[5m]))) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Disk of an etcd member is slow
            description: One of a hundred writes of {{ $labels.namespace }}/{{ $labels.member }} to its disk takes {{ $value | humanizeDuration }} or longer. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdDiskSlow.md
        - alert: EtcdLeaderFlapping
          expr: max by (cluster, namespace) (increase(etcd_server_leader_changes_seen_total{cluster!="",member!=""}[15m])) >= 4
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Leader of an etcd cluster changes again and again
            description: "{{ $labels.namespace }}/{{ $labels.cluster }} has had {{ $value | humanize }} leaders within a quarter of an hour; writes wait at each change. `kubectl get events -n {{ $labels.namespace }} --field-selector involvedObject.name={{ $labels.cluster }},reason=LeaderChanged` shows who led."
            runbook_url: docs/runbooks/EtcdLeaderFlapping.md
        - alert: EtcdBackupStale
          expr: (max by (cluster, namespace, backup) (quorate_backup_late) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_late[4m]))) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Backup of an etcd cluster is missing
            description: The schedule {{ $labels.backup }} does not back up {{ $labels.namespace }}/{{ $labels.cluster }} as its spec promises. `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` names the cause.
            runbook_url: docs/runbooks/EtcdBackupStale.md
        - alert: EtcdBackupUnverified
          expr: time() - ((max by (cluster, namespace, backup) (quorate_backup_last_verified_timestamp_seconds) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_last_verified_timestamp_seconds[4m]))) or (max by (cluster, namespace, backup) (quorate_backup_created_timestamp_seconds) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_created_timestamp_seconds[4m])))) > 31 * 86400
          for: 1h
          labels:
            severity: info
          annotations:
            summary: Backups of an etcd cluster were not restored for a month
            description: Nobody knows whether a backup of {{ $labels.namespace }}/{{ $labels.backup }} can be restored. `kubectl describe etcdbackup {{ $labels.backup }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdBackupUnverified.md
        - alert: EtcdArchiveBehind
          expr: ((max by (cluster, namespace, backup) (quorate_archive_lag_seconds) or max by (cluster, namespace, backup) (last_over_time(quorate_archive_lag_seconds[4m]))) > 300 or ((max by (cluster, namespace, backup) (quorate_backup_continuous) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_continuous[4m]))) == 1 unless on (cluster, namespace, backup) quorate_archive_lag_seconds)) and on (cluster, namespace) etcd_server_has_leader{cluster!="",member!=""} == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Changes of an etcd cluster are not stored
            description: "{{ $labels.namespace }}/{{ $labels.backup }} does not store what changes in {{ $labels.namespace }}/{{ $labels.cluster }}: a restore would lose it. `kubectl describe etcdbackup {{ $labels.backup }} -n {{ $labels.namespace }}` tells why."
            runbook_url: docs/runbooks/EtcdArchiveBehind.md
        - alert: EtcdCertificateExpiring
          expr: (min by (cluster, namespace, certificate) (quorate_certificate_expiry_seconds{certificate!=""}) or min by (cluster, namespace, certificate) (last_over_time(quorate_certificate_expiry_seconds{certificate!=""}[4m]))) < 7 * 86400
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: Certificate of an etcd cluster is about to expire
            description: The certificate {{ $labels.certificate }} of {{ $labels.namespace }}/{{ $labels.cluster }} is good for {{ $value | humanizeDuration }} more and was not renewed in time. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdCertificateExpiring.md
        - alert: EtcdVersionHasKnownBugs
          expr: (max by (cluster, namespace) (quorate_cluster_known_bugs) or max by (cluster, namespace) (last_over_time(quorate_cluster_known_bugs[4m]))) == 1
          for: 1h
          labels:
            severity: info
          annotations:
            summary: Etcd cluster runs a version with known bugs
            description: The version of {{ $labels.namespace }}/{{ $labels.cluster }} has a serious bug that a newer patch fixes. `kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.
            runbook_url: docs/runbooks/EtcdVersionHasKnownBugs.md
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
    release: kube-prometheus-stack
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: operator
      app.kubernetes.io/instance: "quorate"
  endpoints:
    - port: metrics
      path: /metrics
      interval: 30s
      # Gauges of clusters carry the cluster's own namespace.
      honorLabels: true
      relabelings:
        # The default, the name of the Service, may contain "etcd"; see the PodMonitor.
        - targetLabel: job
          replacement: quorate-operator
      metricRelabelings:
        - sourceLabels: [cluster]
          targetLabel: etcd_cluster
