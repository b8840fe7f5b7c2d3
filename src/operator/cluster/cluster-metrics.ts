/** Per-cluster metrics of the operator. Most gauges are computed at scrape time from the last reported state. */

import { Gauge, type Registry } from 'prom-client';
import { keyOf } from '../../adapters/controller-runtime/cache/object-store.ts';
import type { ObservedSchedule } from '../../resources/read/observed-cluster.ts';
import type { Expiry } from '../tls/certificate-reconcile-types.ts';
import type { ClusterStats } from './status/compute-metric-values.ts';
import type { ClusterMetrics } from './status/publish-status-events-metrics.ts';

export type ResettableClusterMetrics = ClusterMetrics & {
  /**
   * Removes the metrics of all clusters. Called when this process loses leadership, because the values would go stale.
   */
  forgetClusters(): void;
  /** Returns the gauges that are not in the registry, in Prometheus' text format and in pieces of a limited size. */
  renderClusters(): Iterable<string>;
};

/** The last reported state of a cluster. A field is undefined until it is first reported. */
type ReportedCluster = {
  /** The labels cluster and namespace, in Prometheus' text format. */
  readonly labels: string;
  readonly figures?: ClusterStats;
  /** When each learner was first seen as a learner, in milliseconds since the Unix epoch. */
  readonly learningSinceMs?: ReadonlyMap<string, number>;
  readonly expiries?: readonly Expiry[];
  readonly schedules?: readonly ObservedSchedule[];
};

/** The value of the gauge's own label, if it has one, and the value of the sample. An undefined value is not exported. */
type Sample = { readonly labelValue?: string; readonly value: number | undefined };

type ClusterGauge = {
  readonly name: string;
  readonly help: string;
  readonly samplesOf: (state: ReportedCluster) => readonly Sample[];
  /** The name of a label in addition to cluster and namespace. */
  readonly label: string | undefined;
};

/** A piece of this size is sent and collected before the garbage collector would move it to the old generation. */
const PIECE_CHARACTERS = 16_384;

/** Registers the per-cluster gauges. `nowMs` returns the wall-clock time. */
export function createClusterMetrics(nowMs: () => number, registers: Registry[]): ResettableClusterMetrics {
  const clusters = new Map<string, ReportedCluster>();
  const update = (namespace: string, cluster: string, part: Partial<ReportedCluster>): void => {
    const key = keyOf(namespace, cluster);
    const before = clusters.get(key) ?? { labels: `cluster="${cluster}",namespace="${namespace}"` };
    clusters.set(key, { ...before, ...part });
  };

  const gauges: ClusterGauge[] = [];
  const addGauge: AddGauge = (name, help, samplesOf, label) =>
    void gauges.push({ name, help, samplesOf, label });

  const { size, health } = createSizeAndHealthGauges(registers);
  addClusterGauges(addGauge);
  addMemberGauges(addGauge);
  addCertificateGauges(addGauge, nowMs);
  addScheduleGauges(addGauge);

  return {
    setCluster: ({ namespace, cluster, members, isHealthy }) => {
      size.set({ namespace, cluster }, members);
      if (isHealthy === undefined) {
        health.remove({ namespace, cluster });
      } else {
        health.set({ namespace, cluster }, isHealthy ? 1 : 0);
      }
    },
    setStats: (namespace, cluster, figures) => {
      const before = clusters.get(keyOf(namespace, cluster))?.learningSinceMs;
      update(namespace, cluster, { figures, learningSinceMs: learnersSince(figures, before) });
    },
    setSchedules: (namespace, cluster, schedules) => update(namespace, cluster, { schedules }),
    setCertificates: (namespace, cluster, expiries) => update(namespace, cluster, { expiries }),
    forgetCluster: (namespace, cluster) => {
      size.remove({ namespace, cluster });
      health.remove({ namespace, cluster });
      clusters.delete(keyOf(namespace, cluster));
    },
    forgetClusters: () => {
      size.reset();
      health.reset();
      clusters.clear();
    },
    renderClusters: () => renderGauges(gauges, [...clusters.values()]),
  };
}

/**
 * prom-client keeps several objects for each series until the next scrape. With thousands of clusters, those objects
 * cause full garbage collections that cost more than the scrape itself, so these gauges are written directly.
 */
function* renderGauges(
  gauges: readonly ClusterGauge[],
  states: readonly ReportedCluster[],
): Iterable<string> {
  for (const gauge of gauges) {
    let piece = `\n# HELP ${gauge.name} ${gauge.help}\n# TYPE ${gauge.name} gauge\n`;
    for (const state of states) {
      piece += renderSamples(gauge, state);
      if (piece.length >= PIECE_CHARACTERS) {
        yield piece;
        piece = '';
      }
    }
    yield piece;
  }
}

function renderSamples({ name, samplesOf, label }: ClusterGauge, state: ReportedCluster): string {
  let text = '';
  for (const { labelValue = '', value } of samplesOf(state)) {
    if (value !== undefined) {
      const own = label === undefined ? '' : `,${label}="${escapeLabel(labelValue)}"`;
      text += `${name}{${state.labels}${own}} ${value}\n`;
    }
  }
  return text;
}

/** The name of an etcd member, unlike that of a Kubernetes object, can contain any character. */
function escapeLabel(value: string): string {
  return value.replace(/[\\"\n]/g, (character) => (character === '\n' ? '\\n' : `\\${character}`));
}

/** Creates the size and health gauges, under the names that existing dashboards use. */
function createSizeAndHealthGauges(registers: Registry[]) {
  const labelNames = ['cluster', 'namespace'] as const;
  const size = new Gauge({
    name: 'etcd_cluster_size',
    help: 'Size of the etcd cluster',
    labelNames,
    registers,
  });
  const health = new Gauge({
    name: 'etcd_cluster_health',
    help: 'Health status of the etcd cluster',
    labelNames,
    registers,
  });
  return { size, health };
}

type AddGauge = (
  name: string,
  help: string,
  samplesOf: (state: ReportedCluster) => readonly Sample[],
  label?: string,
) => void;

function learnersSince(
  { members, observedAtMs }: ClusterStats,
  before: ReadonlyMap<string, number> | undefined,
): ReadonlyMap<string, number> {
  const learners = members.filter(({ isLearner }) => isLearner);
  return new Map(learners.map(({ name }) => [name, before?.get(name) ?? observedAtMs]));
}

function addClusterGauges(addGauge: AddGauge): void {
  const add = (name: string, help: string, of: (figures: ClusterStats) => number | undefined): void =>
    addGauge(`quorate_cluster_${name}`, help, ({ figures }) =>
      figures === undefined ? [] : [{ value: of(figures) }],
    );

  add('members_wanted', 'Desired number of members (spec.size).', ({ desiredSize }) => desiredSize);
  add('members_listed', 'Number of members in the etcd member list.', ({ listed }) => listed);
  add('members_voting', 'Number of voting members.', ({ voting }) => voting);
  add('members_serving', 'Number of members that are serving clients.', ({ serving }) => serving);
  add(
    'spare_voters',
    'Number of voting members that can still fail without losing quorum.',
    (of) => of.spareVoters,
  );

  add('needs_human', 'Whether the cluster requires manual intervention.', (of) => flag(of.needsHuman));
  add(
    'known_bugs',
    'Whether the etcd version has a serious bug that is fixed in a newer patch release.',
    (of) => flag(of.hasKnownBugs),
  );
  add('superseded', 'Whether a restore has taken over from the cluster.', (of) => flag(of.isSuperseded));
  add('observed_timestamp_seconds', 'Time when the operator last observed the cluster.', (of) =>
    seconds(of.observedAtMs),
  );

  add(
    'database_size_bytes',
    'Size of the member database that is closest to its quota.',
    ({ database }) => database?.sizeBytes,
  );
  add(
    'database_in_use_bytes',
    'Bytes in use in the member database that is closest to its quota.',
    ({ database }) => database?.inUseBytes,
  );
  add(
    'database_quota_bytes',
    'Database size at which etcd rejects writes.',
    ({ database }) => database?.quotaBytes,
  );
}

function addMemberGauges(addGauge: AddGauge): void {
  const each = (
    name: string,
    help: string,
    of: (member: ClusterStats['members'][number], state: ReportedCluster) => number | undefined,
  ): void =>
    addGauge(
      `quorate_member_${name}`,
      help,
      (state) =>
        (state.figures?.members ?? []).map((member) => ({
          labelValue: member.name,
          value: of(member, state),
        })),
      'member',
    );
  each(
    'serving',
    'Whether a member is serving clients. Covers every member that spec.size requires or that is in the etcd member list.',
    ({ serves }) => flag(serves),
  );
  each('agent_answering', 'Whether the agent of a member responds to the operator.', ({ agentAnswers }) =>
    flag(agentAnswers),
  );
  each(
    'learner_since_timestamp_seconds',
    'Time when this operator first observed the member as a learner.',
    ({ name }, { learningSinceMs }) => seconds(learningSinceMs?.get(name)),
  );
}

function addCertificateGauges(addGauge: AddGauge, nowMs: () => number): void {
  addGauge(
    'quorate_certificate_expiry_seconds',
    'Seconds until a cluster certificate expires; negative after expiry.',
    ({ expiries = [] }) =>
      expiries.map(({ certificate, notAfterMs }) => ({
        labelValue: certificate,
        value: seconds(notAfterMs - nowMs()),
      })),
    'certificate',
  );
}

function addScheduleGauges(addGauge: AddGauge): void {
  const each = (name: string, help: string, of: (schedule: ObservedSchedule) => number | undefined): void =>
    addGauge(
      `quorate_backup_${name}`,
      help,
      ({ schedules = [] }) =>
        schedules.map((schedule) => ({ labelValue: schedule.name, value: of(schedule) })),
      'backup',
    );

  each(
    'last_success_timestamp_seconds',
    'Time of the last successful backup of a schedule.',
    ({ lastSuccessMs }) => seconds(lastSuccessMs),
  );
  each(
    'last_verified_timestamp_seconds',
    'Time of the last successful restore test of a schedule.',
    ({ lastVerifiedMs }) => seconds(lastVerifiedMs),
  );
  each('created_timestamp_seconds', 'Time when a backup schedule was created.', ({ createdAtMs }) =>
    seconds(createdAtMs),
  );
  each('late', 'Whether a scheduled backup is overdue or failed its restore test.', ({ late }) =>
    flag(late !== undefined),
  );
  each(
    'continuous',
    'Whether a schedule also continuously stores the changes between its backups.',
    ({ isContinuous }) => flag(isContinuous),
  );
  each(
    'last_size_bytes',
    'Stored size of the last backup of a schedule.',
    ({ lastRun }) => lastRun?.sizeBytes,
  );
  each('last_duration_seconds', 'Duration of the last backup of a schedule.', ({ lastRun }) =>
    seconds(lastRun?.durationMs),
  );
}

function flag(value: boolean | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : Math.round(ms / 1_000);
}
