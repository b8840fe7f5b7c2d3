/** Defines the dashboard's panels. A scenario test checks every query against the metrics of a real cluster. */

export type Panel = {
  readonly title: string;
  /** The tooltip next to the title. */
  readonly description?: string;
  readonly kind: 'stat' | 'names' | 'list' | 'states' | 'lines' | 'bars';
  /** A Grafana unit, such as `bytes`. */
  readonly unit: string;
  /** PromQL queries, keyed by legend. `$namespace` and `$cluster` are the dashboard variables that the user selects. */
  readonly queries: Readonly<Record<string, string>>;
  /** Colors, keyed by their lower threshold. The first color also applies below its threshold. */
  readonly colors?: Readonly<Record<number, string>>;
  /** Text to display instead of the values 0, 1 and so on. */
  readonly valueLabels?: readonly string[];
};

export type Section = { readonly title: string; readonly panels: readonly Panel[] };

/**
 * Matches the selected cluster. Queries must aggregate, because a member or the operator briefly has several series
 * after its Pod is replaced.
 */
const SELECTED = 'namespace="$namespace", cluster="$cluster"';
const RATE = '$__rate_interval';
const WEEK_SECONDS = 7 * 86_400;
/** Agents probe writes only once a minute, so write rates need a longer range. */
const RANGES = { read: RATE, write: '5m' } as const;

/** Matches the alerts of the selected cluster, and those about the operator, which have no cluster label. */
const RELEVANT_ALERTS = 'alertname=~"Etcd.+", namespace=~"$namespace|", cluster=~"$cluster|"';
const ALERTS = [
  `3 * ALERTS{${RELEVANT_ALERTS}, alertstate="firing", severity="critical"}`,
  `2 * ALERTS{${RELEVANT_ALERTS}, alertstate="firing"}`,
  `ALERTS{${RELEVANT_ALERTS}}`,
].join(' or ');

/** Whether each member is serving, according to the operator, or according to etcd if no operator is running. */
const SERVING = `max by (member) (quorate_member_serving{${SELECTED}} or on (member) etcd_server_has_leader{${SELECTED}})`;

const WAITS = `quorate_agent_decisions_total{${SELECTED}, decision="wait"}`;

export const SECTIONS: readonly Section[] = [
  {
    title: 'Current state',
    panels: [
      {
        title: 'Alerts',
        description:
          'Red: a critical alert is firing. Orange: a warning or info alert is firing. Yellow: an alert is pending.',
        kind: 'names',
        unit: 'short',
        queries: {
          '{{alertname}}': `max by (alertname) (${ALERTS}) or on () label_replace(vector(0), "alertname", "none", "", "")`,
        },
        colors: { 0: 'transparent', 1: 'yellow', 2: 'orange', 3: 'red' },
      },
      statPanel('Available', 'bool_yes_no', `min(etcd_cluster_health{${SELECTED}})`, {
        0: 'red',
        1: 'green',
      }),
      statPanel('Desired members', 'short', `max(quorate_cluster_members_wanted{${SELECTED}})`),
      statPanel(
        'Unavailable members',
        'short',
        `clamp_min(max(quorate_cluster_members_wanted{${SELECTED}}) - min(quorate_cluster_members_serving{${SELECTED}}), 0)`,
        { 0: 'green', 1: 'orange' },
      ),
      // Zero is orange rather than red, because even a healthy cluster of one or two members tolerates no failure.
      statPanel('Failure tolerance', 'short', `min(quorate_cluster_spare_voters{${SELECTED}})`, {
        0: 'orange',
        1: 'green',
      }),
      statPanel(
        'Database quota usage',
        'percentunit',
        `max(quorate_cluster_database_size_bytes{${SELECTED}} / quorate_cluster_database_quota_bytes{${SELECTED}})`,
        { 0: 'green', 0.8: 'orange', 1: 'red' },
      ),
      statPanel('Needs intervention', 'bool_yes_no', `max(quorate_cluster_needs_human{${SELECTED}})`, {
        0: 'green',
        1: 'orange',
      }),
      {
        title: 'Members',
        kind: 'states',
        unit: 'short',
        queries: {
          '{{member}}': `${SERVING} * (1 + max by (member) (etcd_server_is_leader{${SELECTED}})) or ${SERVING}`,
        },
        colors: { 0: 'red', 1: 'green', 2: 'blue' },
        valueLabels: ['not serving', 'serving', 'leader'],
      },
    ],
  },
  {
    title: 'Request latency and errors',
    panels: [
      linePanel('Linearizable read latency', 's', latencyQueries('read')),
      linePanel('Write latency', 's', latencyQueries('write')),
      linePanel('Failed or timed-out requests', 'percentunit', {
        reads: failureRatio('read'),
        writes: failureRatio('write'),
      }),
    ],
  },
  {
    title: 'Member activity',
    panels: [
      {
        title: 'Agent waits by reason',
        kind: 'bars',
        unit: 'short',
        queries: {
          // A new counter starts at 1, which `increase` misses, so new series are counted separately.
          '{{reason}}': `sum by (reason) (increase(${WAITS}[${RATE}]) > 0 or ${WAITS} unless ${WAITS} offset ${RATE})`,
        },
      },
      linePanel('Average time until a member serves', 's', {
        // Averages since the agents started, because a rate would miss a change that ends before the first scrape.
        '{{change}}': `sum by (change) (quorate_agent_change_duration_seconds_sum{${SELECTED}}) / sum by (change) (quorate_agent_change_duration_seconds_count{${SELECTED}} > 0)`,
      }),
      linePanel('Peer round-trip time, p99', 's', {
        '{{member}}': p99Query('etcd_network_peer_round_trip_time_seconds', 'member'),
      }),
    ],
  },
  {
    title: 'Disks and databases',
    panels: [
      linePanel('WAL fsync latency, p99', 's', {
        '{{member}}': p99Query('etcd_disk_wal_fsync_duration_seconds', 'member'),
      }),
      linePanel('Backend commit latency, p99', 's', {
        '{{member}}': p99Query('etcd_disk_backend_commit_duration_seconds', 'member'),
      }),
      linePanel('Database size', 'bytes', {
        '{{member}}': `max by (member) (etcd_mvcc_db_total_size_in_bytes{${SELECTED}})`,
        'in use': `max(etcd_mvcc_db_total_size_in_use_in_bytes{${SELECTED}})`,
      }),
    ],
  },
  {
    title: 'Load',
    panels: [
      linePanel('Client traffic', 'Bps', {
        '{{member}}': `sum by (member) (rate(etcd_network_client_grpc_received_bytes_total{${SELECTED}}[${RATE}]) + rate(etcd_network_client_grpc_sent_bytes_total{${SELECTED}}[${RATE}]))`,
      }),
      linePanel('Proposals', 'ops', {
        applied: `max(rate(etcd_server_proposals_applied_total{${SELECTED}}[${RATE}]))`,
        failed: `sum(rate(etcd_server_proposals_failed_total{${SELECTED}}[${RATE}]))`,
      }),
      linePanel('etcd memory usage', 'bytes', {
        '{{member}}': `max by (member) (process_resident_memory_bytes{${SELECTED}, member!="", job!="quorate-agent"})`,
      }),
    ],
  },
  {
    title: 'Backups and certificates',
    panels: [
      linePanel('Age of the last backup', 's', {
        '{{backup}}': `time() - max by (backup) (quorate_backup_last_success_timestamp_seconds{${SELECTED}})`,
        '{{backup}}, verified': `time() - max by (backup) (quorate_backup_last_verified_timestamp_seconds{${SELECTED}})`,
      }),
      linePanel('Continuous backup lag', 's', {
        '{{backup}}': `max by (backup) (quorate_archive_lag_seconds{${SELECTED}})`,
      }),
      {
        title: 'Time until certificates expire',
        kind: 'list',
        unit: 's',
        queries: {
          '{{certificate}}': `bottomk(5, min by (certificate) (quorate_certificate_expiry_seconds{${SELECTED}, certificate!=""}))`,
        },
        colors: { 0: 'red', [WEEK_SECONDS]: 'green' },
      },
    ],
  },
  {
    title: 'Operator (all clusters)',
    panels: [
      linePanel('Reconciles', 'ops', {
        '{{result}}': `sum by (result) (rate(quorate_operator_reconciles_total[${RATE}]))`,
      }),
      linePanel('Reconcile duration', 's', {
        p99: `histogram_quantile(0.99, sum by (le) (rate(quorate_operator_reconcile_duration_seconds_bucket[${RATE}])))`,
      }),
      linePanel('Work queue depth', 'short', { waiting: 'sum(quorate_operator_queue_depth)' }),
    ],
  },
];

function statPanel(
  title: string,
  unit: string,
  query: string,
  colors: Panel['colors'] = { 0: 'transparent' },
): Panel {
  return { title, kind: 'stat', unit, queries: { '': query }, colors };
}

function linePanel(title: string, unit: string, queries: Panel['queries']): Panel {
  return { title, kind: 'lines', unit, queries };
}

function p99Query(histogram: string, by: string): string {
  return `histogram_quantile(0.99, sum by (${by}, le) (rate(${histogram}_bucket{${SELECTED}}[${RATE}])))`;
}

/** Returns PromQL for the per-second rate of `metric`, for the agents' read or write probes. */
function rateOf(request: keyof typeof RANGES, metric: string, by = ''): string {
  return `sum${by} (rate(${metric}{${SELECTED}, request="${request}"}[${RANGES[request]}]))`;
}

function latencyQueries(request: keyof typeof RANGES): Panel['queries'] {
  const buckets = rateOf(request, 'quorate_agent_request_duration_seconds_bucket', ' by (le)');
  return { p50: `histogram_quantile(0.5, ${buckets})`, p99: `histogram_quantile(0.99, ${buckets})` };
}

function failureRatio(request: keyof typeof RANGES): string {
  const failed = rateOf(request, 'quorate_agent_requests_unanswered_total');
  return `${failed} / (${failed} + ${rateOf(request, 'quorate_agent_request_duration_seconds_count')})`;
}
