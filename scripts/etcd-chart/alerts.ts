/** The alerts of the etcd chart. Most alerts of the operator need its metrics, so these use only those of etcd. */

/** `release` is the label matchers that select the members of one release. */
export function chartAlerts(release: string): readonly object[] {
  const members = `{${release},job="quorate-member"}`;
  const alert = (name: string, severity: string, minutes: number, expr: string, summary: string) => ({
    ...{ alert: name, expr, for: `${minutes}m`, labels: { severity } },
    annotations: { summary: `etcd cluster {{ $labels.namespace }}/{{ $labels.cluster }}: ${summary}` },
  });
  const by = 'by (cluster, namespace)';
  return [
    alert(
      'EtcdNoLeader',
      'critical',
      1,
      `max ${by} (etcd_server_has_leader${members} or 0 * up${members}) == 0`,
      'no member has a leader, so the cluster is unavailable. Check the logs of the container agent.',
    ),
    alert(
      'EtcdMemberDown',
      'warning',
      10,
      `min by (cluster, namespace, member) (up${members}) == 0`,
      '{{ $labels.member }} does not respond. Check the log of its container agent.',
    ),
    alert(
      'EtcdDatabaseNearQuota',
      'warning',
      10,
      `max ${by} (etcd_mvcc_db_total_size_in_bytes${members} / etcd_server_quota_backend_bytes${members}) > 0.8`,
      'the database uses more than 80% of its quota. Enable compaction, or raise quota-backend-bytes.',
    ),
    alert(
      'EtcdDiskSlow',
      'warning',
      10,
      `histogram_quantile(0.99, sum by (cluster, namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket${members}[5m]))) > 0.5`,
      'the disk of {{ $labels.member }} is slow. Use a faster StorageClass.',
    ),
    alert(
      'EtcdLeaderFlapping',
      'warning',
      5,
      `max ${by} (increase(etcd_server_leader_changes_seen_total${members}[15m])) >= 4`,
      'the leader changes often. Check the disks, the CPU and the network.',
    ),
  ];
}
