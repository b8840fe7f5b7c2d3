/** What the operator measures of clusters. Most gauges are read off at a scrape, from what was last reported. */

import { Gauge, type Registry } from 'prom-client';
import { keyOf } from '../../adapters/controller-runtime/cache/object-store.ts';
import type { ObservedSchedule } from '../../resources/read/observed-cluster.ts';
import type { Expiry } from '../tls/expiry.ts';
import type { ClusterFigures } from './status/cluster-figures.ts';
import type { ClusterMetrics } from './status/report-cluster.ts';

export type MetricsOfClusters = ClusterMetrics & {
  /** For a process that does not lead any more: what it knows of clusters would never change again. */
  forgetClusters(): void;
};

/** What is shown of a cluster; a part is undefined until it was shown. */
type Shown = {
  readonly namespace: string;
  readonly cluster: string;
  readonly figures?: ClusterFigures;
  /** Since when each learner has been one, in milliseconds since 1970. */
  readonly learningSinceMs?: ReadonlyMap<string, number>;
  readonly expiries?: readonly Expiry[];
  readonly schedules?: readonly ObservedSchedule[];
};

/** A sample: what tells it from others of its cluster, and its value; none where that is undefined. */
type Sample = readonly [labels: Readonly<Record<string, string>>, value: number | undefined];

/** `nowMs` is of the wall clock. */
export function clusterMetrics(nowMs: () => number, registers: Registry[]): MetricsOfClusters {
  const clusters = new Map<string, Shown>();
  const show = (namespace: string, cluster: string, part: Partial<Shown>): void => {
    const key = keyOf(namespace, cluster);
    clusters.set(key, { ...clusters.get(key), namespace, cluster, ...part });
  };
  const gaugeOf: AddGauge = (name, help, samplesOf, label) => {
    new Gauge({
      name,
      help,
      labelNames: ['cluster', 'namespace', ...(label === undefined ? [] : [label])],
      registers,
      collect() {
        this.reset();
        for (const shown of clusters.values()) {
          const { cluster, namespace } = shown;
          for (const [labels, value] of samplesOf(shown)) {
            if (value !== undefined) {
              this.set({ cluster, namespace, ...labels }, value);
            }
          }
        }
      },
    });
  };
  const { size, health } = sizeAndHealth(registers);
  describeClusters(gaugeOf);
  describeMembers(gaugeOf);
  describeCertificates(gaugeOf, nowMs);
  describeSchedules(gaugeOf);
  return {
    showCluster: ({ namespace, cluster, members, isHealthy }) => {
      size.set({ namespace, cluster }, members);
      if (isHealthy === undefined) {
        health.remove({ namespace, cluster });
      } else {
        health.set({ namespace, cluster }, isHealthy ? 1 : 0);
      }
    },
    showFigures: (namespace, cluster, figures) => {
      const before = clusters.get(keyOf(namespace, cluster))?.learningSinceMs;
      show(namespace, cluster, { figures, learningSinceMs: learnersSince(figures, before) });
    },
    showSchedules: (namespace, cluster, schedules) => show(namespace, cluster, { schedules }),
    showCertificates: (namespace, cluster, expiries) => show(namespace, cluster, { expiries }),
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
  };
}

/** With the names that existing dashboards use. */
function sizeAndHealth(registers: Registry[]) {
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
  samplesOf: (shown: Shown) => readonly Sample[],
  label?: string,
) => void;

function learnersSince(
  { members, observedAtMs }: ClusterFigures,
  before: ReadonlyMap<string, number> | undefined,
): ReadonlyMap<string, number> {
  const learners = members.filter(({ isLearner }) => isLearner);
  return new Map(learners.map(({ name }) => [name, before?.get(name) ?? observedAtMs]));
}

function describeClusters(gaugeOf: AddGauge): void {
  const figure = (name: string, help: string, of: (figures: ClusterFigures) => number | undefined): void =>
    gaugeOf(`quorate_cluster_${name}`, help, ({ figures }) =>
      figures === undefined ? [] : [[{}, of(figures)]],
    );
  figure('members_wanted', 'Members that the spec asks for.', ({ wanted }) => wanted);
  figure('members_listed', 'Members in the member list of etcd.', ({ listed }) => listed);
  figure('members_voting', 'Members that vote.', ({ voting }) => voting);
  figure('members_serving', 'Members that serve clients.', ({ serving }) => serving);
  figure('spare_voters', 'Voters that may still fail before there is no quorum.', (of) => of.spareVoters);
  figure('needs_human', 'Whether something waits until a human acts.', (of) => flag(of.needsHuman));
  figure('known_bugs', 'Whether its version has a serious bug that a newer patch fixes.', (of) =>
    flag(of.hasKnownBugs),
  );
  figure('observed_timestamp_seconds', 'When the operator last looked at the cluster.', (of) =>
    seconds(of.observedAtMs),
  );
  figure(
    'database_size_bytes',
    'Size of the database that is nearest to its quota.',
    ({ database }) => database?.sizeBytes,
  );
  figure('database_in_use_bytes', 'What of that holds data.', ({ database }) => database?.inUseBytes);
  figure(
    'database_quota_bytes',
    'Size at which etcd refuses writes.',
    ({ database }) => database?.quotaBytes,
  );
}

function describeMembers(gaugeOf: AddGauge): void {
  const each = (
    name: string,
    help: string,
    of: (member: ClusterFigures['members'][number], shown: Shown) => number | undefined,
  ): void =>
    gaugeOf(
      `quorate_member_${name}`,
      help,
      (shown) => (shown.figures?.members ?? []).map((member) => [{ member: member.name }, of(member, shown)]),
      'member',
    );
  each('serving', 'Whether a member that is wanted or listed serves clients.', ({ serves }) => flag(serves));
  each('agent_answering', 'Whether the agent of a member answers the operator.', ({ agentAnswers }) =>
    flag(agentAnswers),
  );
  each(
    'learner_since_timestamp_seconds',
    'Since when a member has been a learner, as far as this operator has seen it.',
    ({ name }, { learningSinceMs }) => seconds(learningSinceMs?.get(name)),
  );
}

function describeCertificates(gaugeOf: AddGauge, nowMs: () => number): void {
  gaugeOf(
    'quorate_certificate_expiry_seconds',
    'Seconds until a certificate of a cluster expires; negative once it has.',
    ({ expiries = [] }) =>
      expiries.map(({ certificate, notAfterMs }) => [{ certificate }, seconds(notAfterMs - nowMs())]),
    'certificate',
  );
}

function describeSchedules(gaugeOf: AddGauge): void {
  const each = (name: string, help: string, of: (schedule: ObservedSchedule) => number | undefined): void =>
    gaugeOf(
      `quorate_backup_${name}`,
      help,
      ({ schedules = [] }) => schedules.map((schedule) => [{ backup: schedule.name }, of(schedule)]),
      'backup',
    );
  each('last_success_timestamp_seconds', 'When a schedule last stored a backup.', ({ lastSuccessMs }) =>
    seconds(lastSuccessMs),
  );
  each(
    'last_verified_timestamp_seconds',
    'When a backup of a schedule was last restored to prove it.',
    ({ lastVerifiedMs }) => seconds(lastVerifiedMs),
  );
  each('created_timestamp_seconds', 'When a schedule was made.', ({ createdAtMs }) => seconds(createdAtMs));
  each('late', 'Whether a backup that was due is missing, or could not be restored.', ({ late }) =>
    flag(late !== undefined),
  );
  each('continuous', 'Whether a schedule stores the changes between its backups, too.', ({ isContinuous }) =>
    flag(isContinuous),
  );
  each(
    'last_size_bytes',
    'What the last backup of a schedule takes in the store.',
    ({ lastRun }) => lastRun?.sizeBytes,
  );
  each('last_duration_seconds', 'How long the last backup of a schedule took.', ({ lastRun }) =>
    seconds(lastRun?.durationMs),
  );
}

function flag(value: boolean | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : Math.round(ms / 1_000);
}
