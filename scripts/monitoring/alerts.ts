/** Every alert: the one source of the chart's rules and of `manifests/monitoring`. A page in docs/runbooks explains each. */

export type Alert = {
  /** Also of its page. */
  readonly name: string;
  /** In PromQL. */
  readonly expression: string;
  /** How long it has to hold. */
  readonly for: string;
  /** `critical` wakes somebody, `warning` waits for the day, `info` for the week. */
  readonly severity: 'critical' | 'warning' | 'info';
  readonly summary: string;
  /** A sentence about whom and what, and one command that says why; with Prometheus' `{{ … }}`. */
  readonly description: string;
};

const CLUSTER = '{{ $labels.namespace }}/{{ $labels.cluster }}';
const MEMBER = '{{ $labels.namespace }}/{{ $labels.member }}';
const DESCRIBE = '`kubectl describe etcdcluster {{ $labels.cluster }} -n {{ $labels.namespace }}` tells why.';
const DESCRIBE_BACKUP =
  '`kubectl describe etcdbackup {{ $labels.backup }} -n {{ $labels.namespace }}` tells why.';

/** Longer than one operator takes to follow another; shorter than any of these alerts waits, since clusters are deleted, too. */
const HANDOVER = '4m';

/**
 * What operators say of each cluster, the largest where two do, or else what one has last said. Figures are missing while
 * one takes over from another, and come from another Pod then: without this, every alert would begin to wait anew, and
 * those of an operator that is restarted every few minutes would never fire.
 */
function most(metric: string, ...by: readonly string[]): string {
  return ofClusters('max', metric, by);
}

/** The same, the smallest. */
function least(metric: string, ...by: readonly string[]): string {
  return ofClusters('min', metric, by);
}

function ofClusters(pick: 'max' | 'min', metric: string, more: readonly string[]): string {
  const by = `${pick} by (${['cluster', 'namespace', ...more].join(', ')})`;
  return `(${by} (${metric}) or ${by} (last_over_time(${metric}[${HANDOVER}])))`;
}

/** Only our PodMonitor sets these labels, so the rules ignore any other etcd, such as that of the control plane. */
const OURS = '{cluster!="",member!=""}';

export const ALERTS: readonly Alert[] = [
  {
    name: 'EtcdClusterDown',
    // The same as `least` has it; `etcd_cluster_health == 0` is what people look for.
    expression: `max by (cluster, namespace) (etcd_cluster_health == 0 or last_over_time(etcd_cluster_health[${HANDOVER}]) == 0 unless on (cluster, namespace) etcd_cluster_health)`,
    for: '5m',
    severity: 'critical',
    summary: 'Etcd cluster is down',
    description: `${CLUSTER} has not served with a quorum for five minutes. ${DESCRIBE}`,
  },
  {
    name: 'EtcdNoLeader',
    expression: `max by (cluster, namespace) (etcd_server_has_leader${OURS}) == 0`,
    for: '1m',
    severity: 'critical',
    summary: 'Etcd cluster has no leader',
    description: `Members of ${CLUSTER} run and none has a leader, so that nothing can be written. ${DESCRIBE}`,
  },
  {
    name: 'EtcdQuorumAtRisk',
    expression: `${least('quorate_cluster_spare_voters')} == 0 and ${most('quorate_cluster_members_wanted')} >= 3 and ${most('etcd_cluster_health')} == 1`,
    for: '10m',
    severity: 'warning',
    summary: 'Etcd cluster is one failure away from losing its quorum',
    description: `${CLUSTER} serves, and stops to if one more voter fails. ${DESCRIBE}`,
  },
  {
    name: 'EtcdMemberDown',
    expression: `${least('quorate_member_serving', 'member')} == 0 unless on (cluster, namespace, member) quorate_member_learner_since_timestamp_seconds`,
    for: '10m',
    severity: 'warning',
    summary: 'Etcd member does not serve',
    description: `${MEMBER} has not served clients for ten minutes. ${DESCRIBE}`,
  },
  {
    name: 'EtcdLearnerStuck',
    // A moment ago is not now: it may have become a voter.
    expression:
      'time() - max by (cluster, namespace, member) (quorate_member_learner_since_timestamp_seconds) > 900',
    for: '1m',
    severity: 'warning',
    summary: 'Etcd member does not become a voter',
    description: `${MEMBER} has been a learner for a quarter of an hour; it has no vote, and holds up others that join. ${DESCRIBE}`,
  },
  {
    name: 'EtcdAgentSilent',
    expression: `${least('quorate_member_agent_answering', 'member')} == 0`,
    for: '10m',
    severity: 'warning',
    summary: 'Agent beside an etcd member does not answer',
    description: `The agent of ${MEMBER} does not answer the operator. etcd serves on, but could not start again. ${DESCRIBE}`,
  },
  {
    name: 'EtcdNeedsHuman',
    expression: `${most('quorate_cluster_needs_human')} == 1`,
    for: '10m',
    severity: 'warning',
    summary: 'Etcd cluster waits for a human',
    description: `Something in ${CLUSTER} does not go on by itself. ${DESCRIBE}`,
  },
  {
    name: 'EtcdOperatorSilent',
    expression: 'absent(quorate_operator_leading == 1)',
    for: '10m',
    severity: 'warning',
    summary: 'No etcd operator works',
    description:
      'Clusters serve and heal, but none is changed, and all alerts about them are silent. `kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate` shows the operator.',
  },
  {
    name: 'EtcdStatusOutdated',
    expression: `time() - ${most('quorate_cluster_observed_timestamp_seconds')} > 1200`,
    for: '5m',
    severity: 'warning',
    summary: 'Etcd operator does not get to a cluster',
    description: `The operator has not looked at ${CLUSTER} for twenty minutes; its status and alerts may be outdated. \`kubectl get pods -A -l app.kubernetes.io/component=operator,app.kubernetes.io/name=quorate\` shows whose log tells why.`,
  },
  {
    name: 'EtcdNotScraped',
    expression: `${most('quorate_cluster_members_serving')} > 0 unless on (cluster, namespace) etcd_server_has_leader${OURS}`,
    for: '30m',
    severity: 'info',
    summary: 'Metrics of an etcd cluster are not collected',
    description: `Prometheus does not reach port 2381 of ${CLUSTER}, so that nothing tells of a lost leader or of slow disks. \`kubectl get podmonitors -A\` shows whether there is a PodMonitor.`,
  },
  {
    name: 'EtcdDatabaseNearQuota',
    expression: `${most('quorate_cluster_database_size_bytes')} / ${most('quorate_cluster_database_quota_bytes')} > 0.8`,
    for: '10m',
    severity: 'warning',
    summary: 'Etcd database is close to its quota',
    description: `The database of ${CLUSTER} takes {{ $value | humanizePercentage }} of its quota; at 100% etcd refuses writes. ${DESCRIBE}`,
  },
  {
    name: 'EtcdDiskSlow',
    expression: `histogram_quantile(0.99, sum by (cluster, namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket${OURS}[5m]))) > 0.5`,
    for: '10m',
    severity: 'warning',
    summary: 'Disk of an etcd member is slow',
    description: `One of a hundred writes of ${MEMBER} to its disk takes {{ $value | humanizeDuration }} or longer. ${DESCRIBE}`,
  },
  {
    name: 'EtcdLeaderFlapping',
    expression: `max by (cluster, namespace) (increase(etcd_server_leader_changes_seen_total${OURS}[15m])) >= 4`,
    for: '5m',
    severity: 'warning',
    summary: 'Leader of an etcd cluster changes again and again',
    description: `${CLUSTER} has had {{ $value | humanize }} leaders within a quarter of an hour; writes wait at each change. \`kubectl get events -n {{ $labels.namespace }} --field-selector involvedObject.name={{ $labels.cluster }},reason=LeaderChanged\` shows who led.`,
  },
  {
    name: 'EtcdBackupStale',
    expression: `${most('quorate_backup_late', 'backup')} == 1`,
    for: '5m',
    severity: 'warning',
    summary: 'Backup of an etcd cluster is missing',
    description: `The schedule {{ $labels.backup }} does not back up ${CLUSTER} as its spec promises. \`kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}\` names the cause.`,
  },
  {
    name: 'EtcdBackupUnverified',
    expression: `time() - (${most('quorate_backup_last_verified_timestamp_seconds', 'backup')} or ${most('quorate_backup_created_timestamp_seconds', 'backup')}) > 31 * 86400`,
    for: '1h',
    severity: 'info',
    summary: 'Backups of an etcd cluster were not restored for a month',
    description: `Nobody knows whether a backup of {{ $labels.namespace }}/{{ $labels.backup }} can be restored. ${DESCRIBE_BACKUP}`,
  },
  {
    name: 'EtcdArchiveBehind',
    expression: `(${most('quorate_archive_lag_seconds', 'backup')} > 300 or (${most('quorate_backup_continuous', 'backup')} == 1 unless on (cluster, namespace, backup) quorate_archive_lag_seconds)) and on (cluster, namespace) etcd_server_has_leader${OURS} == 1`,
    for: '10m',
    severity: 'warning',
    summary: 'Changes of an etcd cluster are not stored',
    description: `{{ $labels.namespace }}/{{ $labels.backup }} does not store what changes in ${CLUSTER}: a restore would lose it. ${DESCRIBE_BACKUP}`,
  },
  {
    name: 'EtcdCertificateExpiring',
    expression: `${least('quorate_certificate_expiry_seconds{certificate!=""}', 'certificate')} < 7 * 86400`,
    for: '1h',
    severity: 'warning',
    summary: 'Certificate of an etcd cluster is about to expire',
    description: `The certificate {{ $labels.certificate }} of ${CLUSTER} is good for {{ $value | humanizeDuration }} more and was not renewed in time. ${DESCRIBE}`,
  },
  {
    name: 'EtcdVersionHasKnownBugs',
    expression: `${most('quorate_cluster_known_bugs')} == 1`,
    for: '1h',
    severity: 'info',
    summary: 'Etcd cluster runs a version with known bugs',
    description: `The version of ${CLUSTER} has a serious bug that a newer patch fixes. ${DESCRIBE}`,
  },
];
