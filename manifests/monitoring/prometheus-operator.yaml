# Scrape targets and alerting rules for the Prometheus Operator. Each alert has a runbook in docs/runbooks.
# kube-prometheus-stack selects these objects by the `release` label. Set the label to the name of the stack's Helm release.
# Generated from manifests/charts/etcd-operator by `make manifests`; do not edit.
# Sources: sha256:7bade574ee847203e448465b7feb38314351a1c1b5d27f8f59be8bb5c8934d2a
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
        # kube-prometheus-stack applies its control plane rules to every job with "etcd" in its name.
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
    # Scrapes the agents. The Pods do not declare the agent's metrics port, so the address is rewritten.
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
            summary: etcd cluster is down
            description: Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has had no quorum of serving members for 5 minutes, so reads and writes fail. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdClusterDown.md
        - alert: EtcdNoLeader
          expr: max by (cluster, namespace) (etcd_server_has_leader{cluster!="",member!=""}) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: etcd cluster has no leader
            description: No member of cluster {{ $labels.namespace }}/{{ $labels.cluster }} has a leader, so writes fail. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdNoLeader.md
        - alert: EtcdQuorumAtRisk
          expr: (min by (cluster, namespace) (quorate_cluster_spare_voters) or min by (cluster, namespace) (last_over_time(quorate_cluster_spare_voters[4m]))) == 0 and (max by (cluster, namespace) (quorate_cluster_members_wanted) or max by (cluster, namespace) (last_over_time(quorate_cluster_members_wanted[4m]))) >= 3 and (max by (cluster, namespace) (etcd_cluster_health) or max by (cluster, namespace) (last_over_time(etcd_cluster_health[4m]))) == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: etcd cluster is one failure away from losing quorum
            description: Cluster {{ $labels.namespace }}/{{ $labels.cluster }} is available, but will lose quorum if one more voting member fails. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdQuorumAtRisk.md
        - alert: EtcdMemberDown
          expr: (min by (cluster, namespace, member) (quorate_member_serving) or min by (cluster, namespace, member) (last_over_time(quorate_member_serving[4m]))) == 0 unless on (cluster, namespace, member) quorate_member_learner_since_timestamp_seconds
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: etcd member is down
            description: Member {{ $labels.namespace }}/{{ $labels.member }} has not served clients for 10 minutes. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdMemberDown.md
        - alert: EtcdLearnerStuck
          expr: time() - max by (cluster, namespace, member) (quorate_member_learner_since_timestamp_seconds) > 900
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: etcd learner has not been promoted
            description: Member {{ $labels.namespace }}/{{ $labels.member }} has been a non-voting learner for more than 15 minutes, and can block other members from joining. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdLearnerStuck.md
        - alert: EtcdAgentSilent
          expr: (min by (cluster, namespace, member) (quorate_member_agent_answering) or min by (cluster, namespace, member) (last_over_time(quorate_member_agent_answering[4m]))) == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Agent of an etcd member is not responding
            description: The agent of member {{ $labels.namespace }}/{{ $labels.member }} has not responded to the operator for 10 minutes. etcd keeps serving, but cannot restart without its agent. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdAgentSilent.md
        - alert: EtcdNeedsHuman
          expr: (max by (cluster, namespace) (quorate_cluster_needs_human) or max by (cluster, namespace) (last_over_time(quorate_cluster_needs_human[4m]))) == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: etcd cluster requires manual intervention
            description: Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has a problem that cannot be resolved automatically. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to see the cause and what to do.
            runbook_url: docs/runbooks/EtcdNeedsHuman.md
        - alert: EtcdOperatorSilent
          expr: absent(quorate_operator_leading == 1)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: No etcd operator is active
            description: No operator has been active for 10 minutes, or Prometheus cannot scrape it. Clusters keep serving and repair lost members, but spec changes are not applied, and most other alerts cannot fire. Run `kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate` to check the operator's Pods.
            runbook_url: docs/runbooks/EtcdOperatorSilent.md
        - alert: EtcdOperatorUpgradeStopped
          expr: (max(quorate_operator_upgrades{state="failing"}) or max(last_over_time(quorate_operator_upgrades{state="failing"}[4m]))) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Upgrade of the etcd operator has stopped
            description: A cluster has been failing with the Pod template of the new operator for 10 minutes, so no further cluster is upgraded. Run `kubectl get etcdcluster -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,MESSAGE:.status.message` to find the failing cluster.
            runbook_url: docs/runbooks/EtcdOperatorUpgradeStopped.md
        - alert: EtcdStatusOutdated
          expr: time() - (max by (cluster, namespace) (quorate_cluster_observed_timestamp_seconds) or max by (cluster, namespace) (last_over_time(quorate_cluster_observed_timestamp_seconds[4m]))) > 1200
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: etcd operator is not reconciling a cluster
            description: The operator has not reconciled cluster {{ $labels.namespace }}/{{ $labels.cluster }} for more than 20 minutes, so the cluster's status and alerts may be out of date. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}`, and then read the log of the operator Pod that `kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate` lists.
            runbook_url: docs/runbooks/EtcdStatusOutdated.md
        - alert: EtcdNotScraped
          expr: (max by (cluster, namespace) (quorate_cluster_members_serving) or max by (cluster, namespace) (last_over_time(quorate_cluster_members_serving[4m]))) > 0 unless on (cluster, namespace) etcd_server_has_leader{cluster!="",member!=""}
          for: 30m
          labels:
            severity: info
          annotations:
            summary: Metrics of an etcd cluster are not scraped
            description: Prometheus is not scraping port 2381 of the members of cluster {{ $labels.namespace }}/{{ $labels.cluster }}, so the alerts for leader loss and slow disks cannot fire. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to check the cluster, and `kubectl get podmonitors -A` to check that a PodMonitor exists.
            runbook_url: docs/runbooks/EtcdNotScraped.md
        - alert: EtcdDatabaseNearQuota
          expr: (max by (cluster, namespace) (quorate_cluster_database_size_bytes) or max by (cluster, namespace) (last_over_time(quorate_cluster_database_size_bytes[4m]))) / (max by (cluster, namespace) (quorate_cluster_database_quota_bytes) or max by (cluster, namespace) (last_over_time(quorate_cluster_database_quota_bytes[4m]))) > 0.8
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: etcd database is close to its quota
            description: The database of cluster {{ $labels.namespace }}/{{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its quota. At 100%, etcd rejects writes. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to see what to do.
            runbook_url: docs/runbooks/EtcdDatabaseNearQuota.md
        - alert: EtcdDiskSlow
          expr: histogram_quantile(0.99, sum by (cluster, namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cluster!="",member!=""}[5m]))) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Disk of an etcd member is slow
            description: The 99th percentile of WAL fsync latency on member {{ $labels.namespace }}/{{ $labels.member }} is {{ $value | humanizeDuration }}. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdDiskSlow.md
        - alert: EtcdLeaderFlapping
          expr: max by (cluster, namespace) (increase(etcd_server_leader_changes_seen_total{cluster!="",member!=""}[15m])) >= 4
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: etcd cluster has frequent leader changes
            description: Cluster {{ $labels.namespace }}/{{ $labels.cluster }} has had {{ $value | humanize }} leader changes in the last 15 minutes. Writes stall at each change. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to see the leader changes and related Events.
            runbook_url: docs/runbooks/EtcdLeaderFlapping.md
        - alert: EtcdBackupStale
          expr: (max by (cluster, namespace, backup) (quorate_backup_late) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_late[4m]))) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Scheduled backup of an etcd cluster is overdue or failing
            description: Backup schedule {{ $labels.backup }} of cluster {{ $labels.namespace }}/{{ $labels.cluster }} is overdue or failing. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdBackupStale.md
        - alert: EtcdBackupUnverified
          expr: time() - ((max by (cluster, namespace, backup) (quorate_backup_last_verified_timestamp_seconds) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_last_verified_timestamp_seconds[4m]))) or (max by (cluster, namespace, backup) (quorate_backup_created_timestamp_seconds) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_created_timestamp_seconds[4m])))) > 31 * 86400
          for: 1h
          labels:
            severity: info
          annotations:
            summary: Backups of an etcd cluster have not passed a restore test for a month
            description: No backup of schedule {{ $labels.backup }} of cluster {{ $labels.namespace }}/{{ $labels.cluster }} has passed a restore test in the last 31 days. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to check for failed tests. If the EtcdBackup has no restore test, set spec.drill.
            runbook_url: docs/runbooks/EtcdBackupUnverified.md
        - alert: EtcdArchiveBehind
          expr: ((max by (cluster, namespace, backup) (quorate_archive_lag_seconds) or max by (cluster, namespace, backup) (last_over_time(quorate_archive_lag_seconds[4m]))) > 300 or ((max by (cluster, namespace, backup) (quorate_backup_continuous) or max by (cluster, namespace, backup) (last_over_time(quorate_backup_continuous[4m]))) == 1 unless on (cluster, namespace, backup) quorate_archive_lag_seconds)) and on (cluster, namespace) etcd_server_has_leader{cluster!="",member!=""} == 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Continuous backup of an etcd cluster is behind
            description: Continuous backup {{ $labels.backup }} has not stored the recent changes of cluster {{ $labels.namespace }}/{{ $labels.cluster }}, so a restore would lose them. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdArchiveBehind.md
        - alert: EtcdRehearsalFailing
          expr: (max by (cluster, namespace, restore) (quorate_rehearsal_failing) or max by (cluster, namespace, restore) (last_over_time(quorate_rehearsal_failing[4m]))) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Restore rehearsal of an etcd cluster fails or finds only old data
            description: Rehearsal {{ $labels.restore }} cannot restore recent data of cluster {{ $labels.namespace }}/{{ $labels.cluster }} at this site. Run `kubectl describe etcdrestore {{ $labels.restore }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdRehearsalFailing.md
        - alert: EtcdClusterSuperseded
          expr: max by (cluster, namespace) (quorate_cluster_superseded) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: etcd cluster was replaced by a restore
            description: A restore has taken over from cluster {{ $labels.namespace }}/{{ $labels.cluster }}, so writes to this cluster do not reach its successor. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` for details.
            runbook_url: docs/runbooks/EtcdClusterSuperseded.md
        - alert: EtcdCertificateExpiring
          expr: (min by (cluster, namespace, certificate) (quorate_certificate_expiry_seconds{certificate!=""}) or min by (cluster, namespace, certificate) (last_over_time(quorate_certificate_expiry_seconds{certificate!=""}[4m]))) < 7 * 86400
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: Certificate of an etcd cluster is about to expire
            description: Certificate {{ $labels.certificate }} of cluster {{ $labels.namespace }}/{{ $labels.cluster }} expires in {{ $value | humanizeDuration }} and has not been renewed. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdCertificateExpiring.md
        - alert: EtcdCaNotLoaded
          expr: max by (cluster, namespace) (quorate_certificate_ca_outdated{cluster!="",member!=""}) == 1
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: etcd cluster has not loaded its renewed CA
            description: Members of cluster {{ $labels.namespace }}/{{ $labels.cluster }} still trust only an earlier CA, and will reject connections when it expires. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to find the cause.
            runbook_url: docs/runbooks/EtcdCaNotLoaded.md
        - alert: EtcdVersionHasKnownBugs
          expr: (max by (cluster, namespace) (quorate_cluster_known_bugs) or max by (cluster, namespace) (last_over_time(quorate_cluster_known_bugs[4m]))) == 1
          for: 1h
          labels:
            severity: info
          annotations:
            summary: etcd cluster runs a version with known bugs
            description: Cluster {{ $labels.namespace }}/{{ $labels.cluster }} runs an etcd version with a serious bug that is fixed in a newer patch release. Run `kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}` to see which version to upgrade to.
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
      # Keeps the `namespace` label of cluster metrics, which is the namespace of the etcd cluster.
      honorLabels: true
      relabelings:
        # The default job name is the Service name, which may contain "etcd". See the PodMonitor.
        - targetLabel: job
          replacement: quorate-operator
      metricRelabelings:
        - sourceLabels: [cluster]
          targetLabel: etcd_cluster
