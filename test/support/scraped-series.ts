/** Generates the series that Prometheus would scrape from the operator and etcd over a sequence of cluster states. */

import { UncachedWrites } from '../../src/operator/cluster/observe/track-uncached-writes.ts';
import type { UpgradeCounts } from '../../src/operator/cluster/reconcile/upgrade-turns.ts';
import { reportClusterState } from '../../src/operator/cluster/status/publish-status-events-metrics.ts';
import { createOperatorMetrics, type OperatorMetrics } from '../../src/operator/operator-metrics.ts';
import type { Expiry } from '../../src/operator/tls/certificate-reconcile-types.ts';
import type { ObservedSchedule } from '../../src/resources/read/observed-cluster.ts';
import { readRestore } from '../../src/resources/read/parse-restore-resource.ts';
import { type AnObservedCluster, SETTINGS } from './observed-cluster-fixture.ts';
import { scrapeText } from './scrape-text.ts';

/** A state that lasts for some minutes. */
export type Span = {
  readonly minutes: number;
  /** Undefined if the operator is down. */
  readonly cluster: AnObservedCluster | undefined;
  readonly schedule?: Partial<ObservedSchedule>;
  readonly takeover?: ObservedSchedule['takeover'];
  /** The phase of a scheduled rehearsal. */
  readonly rehearsal?: string;
  readonly upgrades?: UpgradeCounts;
  readonly expiries?: readonly Expiry[];
  /** Values by series that override or add to the metrics of a healthy etcd. */
  readonly others?: Readonly<Record<string, number>>;
  /** Leader elections per minute. */
  readonly elections?: number;
  /** The duration of a WAL fsync on demo-0. */
  readonly syncSeconds?: number;
  /** The operator runs, but does not reconcile the cluster. */
  readonly isUnobserved?: boolean;
  /** Prometheus does not scrape etcd. */
  readonly isUnscraped?: boolean;
};

/** A series in promtool's notation. */
export type ScrapedSeries = { readonly series: string; readonly values: string };

const MINUTE_MS = 60_000;
const SYNCS_A_MINUTE = 600;
const SYNC_BUCKETS_SECONDS = [0.01, 0.1, 0.5, 1, 2];

/** Returns the series with one sample per minute, starting at the Unix epoch. */
export async function scrapedSeries(spans: readonly Span[]): Promise<readonly ScrapedSeries[]> {
  const scrapes: ReadonlyMap<string, number>[] = [];
  let metrics: OperatorMetrics | undefined;
  let operators = 0;
  let counters: ReadonlyMap<string, number> = new Map();
  for (const span of spans) {
    for (let minute = 0; minute < span.minutes; minute += 1) {
      const nowMs = scrapes.length * MINUTE_MS;
      if (span.cluster === undefined) {
        metrics = undefined;
      } else {
        if (metrics === undefined) {
          operators += 1;
          metrics = createOperatorMetrics(
            () => 0,
            () => scrapes.length * MINUTE_MS,
          );
        }
        if (span.isUnobserved !== true) {
          await reportOn(metrics, span.cluster, span, nowMs);
        }
      }
      counters = countersAfter(counters, span);
      const own =
        metrics === undefined ? new Map() : seriesIn(await scrapeText(metrics), `operator-${operators}`);
      scrapes.push(new Map([...own, ...counters, ...Object.entries(span.others ?? {})]));
    }
  }
  const names = new Set(scrapes.flatMap((scrape) => [...scrape.keys()]));
  return [...names].map((series) => ({
    series,
    values: valuesOf(scrapes.map((scrape) => scrape.get(series))),
  }));
}

/** Updates the metrics as the operator does at each reconcile. */
async function reportOn(
  metrics: OperatorMetrics,
  { observed, plan }: AnObservedCluster,
  { schedule, takeover, rehearsal, upgrades, expiries = [] }: Span,
  nowMs: number,
): Promise<void> {
  const schedules = schedule === undefined ? [] : [{ ...SCHEDULE, ...schedule }];
  const { name, namespace = '', uid = '' } = observed.cluster.metadata;
  const key = { key: `${namespace}/${name}`, name, namespace, uid };
  const rest = {
    claimTemplates: undefined,
    olderClaims: [],
    markOf: () => undefined,
    hasPodLeft: () => false,
  };
  metrics.leading.set(1);
  metrics.followUpgrades(() => upgrades ?? { queued: 0, rolling: 0, failing: 0 });
  const restore = readRestore({
    metadata: { name: 'hourly', namespace, uid, resourceVersion: '1' },
    spec: { clusterName: name, backupName: 'nightly', dryRun: true, schedule: '@hourly' },
    status: { phase: rehearsal },
  });
  metrics.followRehearsals(() => (rehearsal === undefined ? [] : [restore]));
  await reportClusterState(
    {
      metrics,
      writer: {
        applyStatus: async () =>
          ({ kind: 'failed', why: 'status writes are not part of this test' }) as never,
      },
      events: { record: () => undefined, run: async () => undefined },
      state: { uncachedWrites: new UncachedWrites() },
      settings: SETTINGS,
      requeueAt: () => {},
    },
    { ...observed, ...key, ...rest, nowMs, schedules, takeover },
    plan,
    AbortSignal.timeout(MINUTE_MS),
  );
  metrics.setCertificates(namespace, name, expiries);
}

const SCHEDULE: ObservedSchedule = {
  name: 'nightly',
  createdAtMs: 0,
  isContinuous: false,
  lastSuccessMs: 0,
  lastVerifiedMs: 0,
  late: undefined,
};

/** Returns the metrics of each running etcd: whether it has a leader, its leader changes, and its fsync durations. */
function countersAfter(
  before: ReadonlyMap<string, number>,
  { cluster, elections = 0, syncSeconds = 0.002, isUnscraped = false }: Span,
): ReadonlyMap<string, number> {
  const pods = isUnscraped ? [] : (cluster?.observed.pods ?? []);
  const running = pods.filter(({ ready }) => ready);
  return new Map(
    running.flatMap(({ name }) => {
      const labels = `cluster="demo",namespace="default",member="${name}"`;
      const grown = (series: string, by: number): readonly [string, number] => [
        series,
        (before.get(series) ?? 0) + by,
      ];
      const bucket = (le: string): string =>
        `etcd_disk_wal_fsync_duration_seconds_bucket{${labels},le="${le}"}`;
      return [
        [`etcd_server_has_leader{${labels}}`, 1] as const,
        grown(`etcd_server_leader_changes_seen_total{${labels}}`, elections),
        ...SYNC_BUCKETS_SECONDS.map((le) =>
          grown(bucket(`${le}`), name !== 'demo-0' || syncSeconds <= le ? SYNCS_A_MINUTE : 0),
        ),
        grown(bucket('+Inf'), SYNCS_A_MINUTE),
      ];
    }),
  );
}

/** Parses the operator's metrics, and adds the `pod` target label as Prometheus does. */
function seriesIn(scrape: string, pod: string): ReadonlyMap<string, number> {
  const lines = scrape.split('\n').filter((line) => /^(etcd|quorate)_/.test(line));
  return new Map(
    lines.map((line) => {
      const end = line.lastIndexOf(' ');
      const [name = '', labels = ''] = line.slice(0, end).split(/[{}]/);
      const all = [`pod="${pod}"`, labels].filter((each) => each !== '');
      return [`${name}{${all.join(',')}}`, Number(line.slice(end + 1))];
    }),
  );
}

/** Formats the samples. Prometheus marks a series as stale as soon as it disappears. */
function valuesOf(samples: readonly (number | undefined)[]): string {
  return samples
    .map((sample, index) => sample ?? (samples[index - 1] === undefined ? '_' : 'stale'))
    .join(' ');
}
