/** What Prometheus has after it scraped the operator's own metrics, and those of etcd, through the states of a cluster. */

import { OwnWrites } from '../../src/operator/cluster/observe/own-writes.ts';
import { reportClusterState } from '../../src/operator/cluster/status/report-cluster.ts';
import { createOperatorMetrics, type OperatorMetrics } from '../../src/operator/operator-metrics.ts';
import type { Expiry } from '../../src/operator/tls/expiry.ts';
import type { ObservedSchedule } from '../../src/resources/read/observed-cluster.ts';
import { type AnObservedCluster, SETTINGS } from './an-observed-cluster.ts';

/** How things are for some minutes. */
export type Span = {
  readonly minutes: number;
  /** Undefined: the operator is gone. */
  readonly cluster: AnObservedCluster | undefined;
  readonly schedule?: Partial<ObservedSchedule>;
  readonly expiries?: readonly Expiry[];
  /** What etcd and others say, by series, in place of what a healthy etcd does. */
  readonly others?: Readonly<Record<string, number>>;
  /** Elections in each minute. */
  readonly elections?: number;
  /** What a sync of the log takes at demo-0. */
  readonly syncSeconds?: number;
  /** The operator runs, and does not look at the cluster. */
  readonly isUnobserved?: boolean;
  /** Nobody scrapes etcd. */
  readonly isUnscraped?: boolean;
};

/** A series in the words of promtool. */
export type ScrapedSeries = { readonly series: string; readonly values: string };

const MINUTE_MS = 60_000;
const SYNCS_A_MINUTE = 600;
const SYNC_BUCKETS_SECONDS = [0.01, 0.1, 0.5, 1, 2];

/** One sample a minute, from the epoch on. */
export async function scrapedSeries(spans: readonly Span[]): Promise<readonly ScrapedSeries[]> {
  const pages: ReadonlyMap<string, number>[] = [];
  let metrics: OperatorMetrics | undefined;
  let operators = 0;
  let counters: ReadonlyMap<string, number> = new Map();
  for (const span of spans) {
    for (let minute = 0; minute < span.minutes; minute += 1) {
      const nowMs = pages.length * MINUTE_MS;
      if (span.cluster === undefined) {
        metrics = undefined;
      } else {
        if (metrics === undefined) {
          operators += 1;
          metrics = createOperatorMetrics(
            () => 0,
            () => pages.length * MINUTE_MS,
          );
        }
        if (span.isUnobserved !== true) {
          await reportOn(metrics, span.cluster, span, nowMs);
        }
      }
      counters = countersAfter(counters, span);
      const own =
        metrics === undefined
          ? new Map()
          : seriesIn(await metrics.registry.metrics(), `operator-${operators}`);
      pages.push(new Map([...own, ...counters, ...Object.entries(span.others ?? {})]));
    }
  }
  const names = new Set(pages.flatMap((page) => [...page.keys()]));
  return [...names].map((series) => ({ series, values: valuesOf(pages.map((page) => page.get(series))) }));
}

/** As the operator does it at each reconcile. */
async function reportOn(
  metrics: OperatorMetrics,
  { observed, plan }: AnObservedCluster,
  { schedule, expiries = [] }: Span,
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
  await reportClusterState(
    {
      metrics,
      writer: { applyStatus: async () => ({ kind: 'failed', why: 'nobody writes here' }) as never },
      events: { record: () => undefined, run: async () => undefined },
      own: new OwnWrites(),
      clusterDomain: SETTINGS.clusterDomain,
    },
    { ...observed, ...key, ...rest, nowMs, schedules },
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

/** What each etcd that runs serves: whether it has a leader, how many it has seen, and how long its disk took. */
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

/** Prometheus adds whom it has scraped. */
function seriesIn(page: string, pod: string): ReadonlyMap<string, number> {
  const lines = page.split('\n').filter((line) => /^(etcd|quorate)_/.test(line));
  return new Map(
    lines.map((line) => {
      const end = line.lastIndexOf(' ');
      const [name = '', labels = ''] = line.slice(0, end).split(/[{}]/);
      const all = [`pod="${pod}"`, labels].filter((each) => each !== '');
      return [`${name}{${all.join(',')}}`, Number(line.slice(end + 1))];
    }),
  );
}

/** Prometheus notes at once that a series is gone. */
function valuesOf(samples: readonly (number | undefined)[]): string {
  return samples
    .map((sample, index) => sample ?? (samples[index - 1] === undefined ? '_' : 'stale'))
    .join(' ');
}
