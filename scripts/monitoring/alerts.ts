/**
 * Defines the Prometheus alerts. The rules of both charts and `manifests/monitoring` are generated from this list. Each
 * alert has a runbook in docs/runbooks.
 */

/** A release of the etcd chart. `name` is the name of its StatefulSet. */
export type Release = { readonly name: string; readonly namespace: string };

export type Alert = {
  /** The name of the alert and of its runbook. */
  readonly name: string;
  /** The PromQL expression. */
  readonly expression: string;
  /** The expression for a release of the etcd chart, which has no operator. Absent if the chart lacks the alert. */
  readonly chartExpression?: (release: Release) => string;
  /** How long the expression must be true before the alert fires. */
  readonly for: string;
  /** `critical` pages the on-call engineer. `warning` should be handled within a day, and `info` within a week. */
  readonly severity: 'critical' | 'warning' | 'info';
  readonly summary: string;
  /** A Prometheus template that says what happened, followed by the command that finds the cause. */
  readonly description: string;
};

const CLUSTER = '{{ $labels.namespace }}/{{ $labels.cluster }}';
const MEMBER = '{{ $labels.namespace }}/{{ $labels.member }}';
const WHY = '`kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}`';
const FIND_CAUSE = `Run ${WHY} to find the cause.`;
const LIST_OPERATOR_PODS =
  '`kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate`';
const LIST_CLUSTER_MESSAGES =
  '`kubectl get etcdcluster -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,MESSAGE:.status.message`';
const FAILING_UPGRADES = 'quorate_operator_upgrades{state="failing"}';

/**
 * How long the last value of an operator metric stays in use. This is longer than an operator failover, and shorter
 * than the `for` of any alert that uses it, so that a deleted cluster does not fire an alert.
 */
const FAILOVER_WINDOW = '4m';

/**
 * Returns PromQL for the maximum of an operator metric per cluster, or for its last value if the metric is missing.
 * During an operator failover, metrics are missing and then come from another Pod. Without this fallback, each failover
 * would reset the `for` timers, and alerts would never fire if the operator restarted every few minutes.
 */
function maxPerCluster(metric: string, ...extraLabels: readonly string[]): string {
  return aggregatePerCluster('max', metric, extraLabels);
}

/** Works like `maxPerCluster`, but returns PromQL for the minimum. */
function minPerCluster(metric: string, ...extraLabels: readonly string[]): string {
  return aggregatePerCluster('min', metric, extraLabels);
}

function aggregatePerCluster(
  operator: 'max' | 'min',
  metric: string,
  extraLabels: readonly string[],
): string {
  const by = `${operator} by (${['cluster', 'namespace', ...extraLabels].join(', ')})`;
  return `(${by} (${metric}) or ${by} (last_over_time(${metric}[${FAILOVER_WINDOW}])))`;
}

/** Only the chart's PodMonitor sets these labels, so the rules ignore any other etcd, such as that of the control plane. */
const MANAGED_MEMBERS = '{cluster!="",member!=""}';

/** Returns the selector for the members or the agents of a release, as the etcd chart's PodMonitor labels them. */
function scrapedFrom({ name, namespace }: Release, job: 'member' | 'agent' = 'member'): string {
  return `{cluster="${name}",namespace="${namespace}",job="quorate-${job}"}`;
}

/** Returns PromQL that is 1 for each member that has a leader, and 0 for the others, including those that are down. */
function hasLeader(release: Release): string {
  return `etcd_server_has_leader${scrapedFrom(release)} or 0 * up${scrapedFrom(release)}`;
}

function slowDisk(members: string): string {
  return `histogram_quantile(0.99, sum by (cluster, namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket${members}[5m]))) > 0.5`;
}

function frequentLeaderChanges(members: string): string {
  return `max by (cluster, namespace) (increase(etcd_server_leader_changes_seen_total${members}[15m])) >= 4`;
}

/**
 * Returns PromQL on the metrics of kube-state-metrics. It matches if no backup has succeeded since a Job failed, if the
 * last scheduled backup has not succeeded within an hour, or if a Job is an hour late. Hibernation suspends the CronJob.
 */
function staleChartBackup({ name, namespace }: Release): string {
  const cronJob = (metric: string): string =>
    `max by (namespace) (kube_cronjob_${metric}{namespace="${namespace}",cronjob="${name}-backup"})`;
  const jobs = `namespace="${namespace}",job_name=~"${name}-backup-[0-9]+"`;
  const failed = `max by (namespace) (kube_job_created{${jobs}} and on (job_name) kube_job_failed{${jobs},condition="true"} == 1)`;
  const withoutSuccessSince = (time: string): string =>
    `(${time} unless ${cronJob('status_last_successful_time')} >= ${time})`;
  const stale = [
    withoutSuccessSince(failed),
    `time() - ${withoutSuccessSince(cronJob('status_last_schedule_time'))} > 3600`,
    `time() - ${cronJob('next_schedule_time')} > 3600`,
  ].join(' or ');
  const active = `(${stale}) unless ${cronJob('spec_suspend')} == 1`;
  return `label_replace(label_replace(${active}, "cluster", "${name}", "", ""), "backup", "${name}-backup", "", "")`;
}

/** The agents label a certificate by its use. The certificate for the side `client` is the server certificate. */
function expiringChartCertificate(release: Release): string {
  const bySide = `label_replace(quorate_certificate_expiry_seconds${scrapedFrom(release, 'agent')}, "certificate", "$1", "side", "(.+)")`;
  return `min by (cluster, namespace, certificate) (label_replace(${bySide}, "certificate", "server", "side", "client")) < 7 * 86400`;
}

export const ALERTS: readonly Alert[] = [
  {
    name: 'EtcdClusterDown',
    // Equivalent to `minPerCluster`, but written out because users search for `etcd_cluster_health == 0`.
    expression: `max by (cluster, namespace) (etcd_cluster_health == 0 or last_over_time(etcd_cluster_health[${FAILOVER_WINDOW}]) == 0 unless on (cluster, namespace) etcd_cluster_health)`,
    for: '5m',
    severity: 'critical',
    summary: 'etcd cluster is down',
    description: `Cluster ${CLUSTER} has had no quorum of serving members for 5 minutes, so reads and writes fail. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdNoLeader',
    expression: `max by (cluster, namespace) (etcd_server_has_leader${MANAGED_MEMBERS}) == 0`,
    chartExpression: (release) => `max by (cluster, namespace) (${hasLeader(release)}) == 0`,
    for: '1m',
    severity: 'critical',
    summary: 'etcd cluster has no leader',
    description: `No member of cluster ${CLUSTER} has a leader, so writes fail. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdQuorumAtRisk',
    expression: `${minPerCluster('quorate_cluster_spare_voters')} == 0 and ${maxPerCluster('quorate_cluster_members_wanted')} >= 3 and ${maxPerCluster('etcd_cluster_health')} == 1`,
    for: '10m',
    severity: 'warning',
    summary: 'etcd cluster is one failure away from losing quorum',
    description: `Cluster ${CLUSTER} is available, but will lose quorum if one more voting member fails. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdMemberDown',
    expression: `${minPerCluster('quorate_member_serving', 'member')} == 0 unless on (cluster, namespace, member) quorate_member_learner_since_timestamp_seconds`,
    chartExpression: (release) => `min by (cluster, namespace, member) (${hasLeader(release)}) == 0`,
    for: '10m',
    severity: 'warning',
    summary: 'etcd member is down',
    description: `Member ${MEMBER} has not served clients for 10 minutes. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdLearnerStuck',
    // Does not fall back to the last value, because the metric disappears when the learner is promoted.
    expression:
      'time() - max by (cluster, namespace, member) (quorate_member_learner_since_timestamp_seconds) > 900',
    for: '1m',
    severity: 'warning',
    summary: 'etcd learner has not been promoted',
    description: `Member ${MEMBER} has been a non-voting learner for more than 15 minutes, and can block other members from joining. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdAgentSilent',
    expression: `${minPerCluster('quorate_member_agent_answering', 'member')} == 0`,
    for: '10m',
    severity: 'warning',
    summary: 'Agent of an etcd member is not responding',
    description: `The agent of member ${MEMBER} has not responded to the operator for 10 minutes. etcd keeps serving, but cannot restart without its agent. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdNeedsHuman',
    expression: `${maxPerCluster('quorate_cluster_needs_human')} == 1`,
    for: '10m',
    severity: 'warning',
    summary: 'etcd cluster requires manual intervention',
    description: `Cluster ${CLUSTER} has a problem that cannot be resolved automatically. Run ${WHY} to see the cause and what to do.`,
  },
  {
    name: 'EtcdOperatorSilent',
    expression: 'absent(quorate_operator_leading == 1)',
    for: '10m',
    severity: 'warning',
    summary: 'No etcd operator is active',
    description: `No operator has been active for 10 minutes, or Prometheus cannot scrape it. Clusters keep serving and repair lost members, but spec changes are not applied, and most other alerts cannot fire. Run ${LIST_OPERATOR_PODS} to check the operator's Pods.`,
  },
  {
    name: 'EtcdOperatorUpgradeStopped',
    expression: `(max(${FAILING_UPGRADES}) or max(last_over_time(${FAILING_UPGRADES}[${FAILOVER_WINDOW}]))) > 0`,
    for: '10m',
    severity: 'warning',
    summary: 'Upgrade of the etcd operator has stopped',
    description: `A cluster has been failing with the Pod template of the new operator for 10 minutes, so no further cluster is upgraded. Run ${LIST_CLUSTER_MESSAGES} to find the failing cluster.`,
  },
  {
    name: 'EtcdStatusOutdated',
    expression: `time() - ${maxPerCluster('quorate_cluster_observed_timestamp_seconds')} > 1200`,
    for: '5m',
    severity: 'warning',
    summary: 'etcd operator is not reconciling a cluster',
    description: `The operator has not reconciled cluster ${CLUSTER} for more than 20 minutes, so the cluster's status and alerts may be out of date. Run ${WHY}, and then read the log of the operator Pod that ${LIST_OPERATOR_PODS} lists.`,
  },
  {
    name: 'EtcdNotScraped',
    expression: `${maxPerCluster('quorate_cluster_members_serving')} > 0 unless on (cluster, namespace) etcd_server_has_leader${MANAGED_MEMBERS}`,
    for: '30m',
    severity: 'info',
    summary: 'Metrics of an etcd cluster are not scraped',
    description: `Prometheus is not scraping port 2381 of the members of cluster ${CLUSTER}, so the alerts for leader loss and slow disks cannot fire. Run ${WHY} to check the cluster, and \`kubectl get podmonitors -A\` to check that a PodMonitor exists.`,
  },
  {
    name: 'EtcdDatabaseNearQuota',
    expression: `${maxPerCluster('quorate_cluster_database_size_bytes')} / ${maxPerCluster('quorate_cluster_database_quota_bytes')} > 0.8`,
    chartExpression: (release) =>
      `max by (cluster, namespace) (etcd_mvcc_db_total_size_in_bytes${scrapedFrom(release)} / etcd_server_quota_backend_bytes${scrapedFrom(release)}) > 0.8`,
    for: '10m',
    severity: 'warning',
    summary: 'etcd database is close to its quota',
    description: `The database of cluster ${CLUSTER} uses {{ $value | humanizePercentage }} of its quota. At 100%, etcd rejects writes. Run ${WHY} to see what to do.`,
  },
  {
    name: 'EtcdDiskSlow',
    expression: slowDisk(MANAGED_MEMBERS),
    chartExpression: (release) => slowDisk(scrapedFrom(release)),
    for: '10m',
    severity: 'warning',
    summary: 'Disk of an etcd member is slow',
    description: `The 99th percentile of WAL fsync latency on member ${MEMBER} is {{ $value | humanizeDuration }}. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdLeaderFlapping',
    expression: frequentLeaderChanges(MANAGED_MEMBERS),
    chartExpression: (release) => frequentLeaderChanges(scrapedFrom(release)),
    for: '5m',
    severity: 'warning',
    summary: 'etcd cluster has frequent leader changes',
    description: `Cluster ${CLUSTER} has had {{ $value | humanize }} leader changes in the last 15 minutes. Writes stall at each change. Run ${WHY} to see the leader changes and related Events.`,
  },
  {
    name: 'EtcdBackupStale',
    expression: `${maxPerCluster('quorate_backup_late', 'backup')} == 1`,
    chartExpression: staleChartBackup,
    for: '5m',
    severity: 'warning',
    summary: 'Scheduled backup of an etcd cluster is overdue or failing',
    description: `Backup schedule {{ $labels.backup }} of cluster ${CLUSTER} is overdue or failing. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdBackupUnverified',
    expression: `time() - (${maxPerCluster('quorate_backup_last_verified_timestamp_seconds', 'backup')} or ${maxPerCluster('quorate_backup_created_timestamp_seconds', 'backup')}) > 31 * 86400`,
    for: '1h',
    severity: 'info',
    summary: 'Backups of an etcd cluster have not passed a restore test for a month',
    description: `No backup of schedule {{ $labels.backup }} of cluster ${CLUSTER} has passed a restore test in the last 31 days. Run ${WHY} to check for failed tests. If the EtcdBackup has no restore test, set spec.drill.`,
  },
  {
    name: 'EtcdArchiveBehind',
    expression: `(${maxPerCluster('quorate_archive_lag_seconds', 'backup')} > 300 or (${maxPerCluster('quorate_backup_continuous', 'backup')} == 1 unless on (cluster, namespace, backup) quorate_archive_lag_seconds)) and on (cluster, namespace) etcd_server_has_leader${MANAGED_MEMBERS} == 1`,
    for: '10m',
    severity: 'warning',
    summary: 'Continuous backup of an etcd cluster is behind',
    description: `Continuous backup {{ $labels.backup }} has not stored the recent changes of cluster ${CLUSTER}, so a restore would lose them. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdRehearsalFailing',
    expression: `${maxPerCluster('quorate_rehearsal_failing', 'restore')} == 1`,
    for: '5m',
    severity: 'warning',
    summary: 'Restore rehearsal of an etcd cluster fails or finds only old data',
    description: `Rehearsal {{ $labels.restore }} cannot restore recent data of cluster ${CLUSTER} at this site. Run \`kubectl describe etcdrestore {{ $labels.restore }} -n {{ $labels.namespace }}\` to find the cause.`,
  },
  {
    name: 'EtcdClusterSuperseded',
    expression: 'max by (cluster, namespace) (quorate_cluster_superseded) == 1',
    for: '1m',
    severity: 'critical',
    summary: 'etcd cluster was replaced by a restore',
    description: `A restore has taken over from cluster ${CLUSTER}, so writes to this cluster do not reach its successor. Run ${WHY} for details.`,
  },
  {
    name: 'EtcdCertificateExpiring',
    expression: `${minPerCluster('quorate_certificate_expiry_seconds{certificate!=""}', 'certificate')} < 7 * 86400`,
    chartExpression: expiringChartCertificate,
    for: '1h',
    severity: 'warning',
    summary: 'Certificate of an etcd cluster is about to expire',
    description: `Certificate {{ $labels.certificate }} of cluster ${CLUSTER} expires in {{ $value | humanizeDuration }} and has not been renewed. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdCaNotLoaded',
    expression: `max by (cluster, namespace) (quorate_certificate_ca_outdated${MANAGED_MEMBERS}) == 1`,
    chartExpression: (release) =>
      `max by (cluster, namespace) (quorate_certificate_ca_outdated${scrapedFrom(release, 'agent')}) == 1`,
    for: '30m',
    severity: 'warning',
    summary: 'etcd cluster has not loaded its renewed CA',
    description: `Members of cluster ${CLUSTER} still trust only an earlier CA, and will reject connections when it expires. ${FIND_CAUSE}`,
  },
  {
    name: 'EtcdVersionHasKnownBugs',
    expression: `${maxPerCluster('quorate_cluster_known_bugs')} == 1`,
    for: '1h',
    severity: 'info',
    summary: 'etcd cluster runs a version with known bugs',
    description: `Cluster ${CLUSTER} runs an etcd version with a serious bug that is fixed in a newer patch release. Run ${WHY} to see which version to upgrade to.`,
  },
];
