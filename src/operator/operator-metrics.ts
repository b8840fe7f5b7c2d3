import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { QueueNotification } from '../adapters/controller-runtime/queue/work-queue.ts';
import type { ApiTransport } from '../adapters/kube/api-transport.ts';
import { pluralInPath } from '../adapters/kube/resource-type.ts';
import type { CachedRestore } from '../resources/read/parse-restore-resource.ts';
import { registerProcessMetrics } from '../runtime/process-metrics.ts';
import { createClusterMetrics, type ResettableClusterMetrics } from './cluster/cluster-metrics.ts';
import type { UpgradeCounts } from './cluster/reconcile/upgrade-turns.ts';

/** The metrics of the operator and of its clusters. */
export type OperatorMetrics = ResettableClusterMetrics & {
  /** Returns all metrics in Prometheus' text format, in pieces. */
  scrape(): Promise<Iterable<string>>;
  readonly apiCalls: Counter<'resource' | 'verb' | 'outcome'>;
  readonly leading: Gauge;
  readonly reviews: Counter<'outcome'>;
  readonly followRehearsals: ReturnType<typeof createRehearsalMetrics>;
  /** Sets the source of the counts, which is read at each scrape. */
  followUpgrades(source: () => UpgradeCounts | undefined): void;
  observeQueue(notification: QueueNotification): void;
};

/** The buckets range from a no-op reconcile to one that waits for a slow API server. */
const DURATION_BUCKETS_SECONDS = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60];

/** Creates the metrics in their own registry. `queueDepth` and `nowMs` (wall clock) are called at each scrape. */
export function createOperatorMetrics(
  queueDepth: () => number,
  nowMs: () => number = Date.now,
): OperatorMetrics {
  const registry = new Registry();
  const registers = [registry];
  const ofClusters = createClusterMetrics(nowMs, registers);
  registerProcessMetrics(registers);

  new Gauge({
    name: 'quorate_operator_queue_depth',
    help: 'Number of clusters waiting for a worker.',
    registers,
    collect() {
      this.set(queueDepth());
    },
  });
  const reconciles = new Counter({
    name: 'quorate_operator_reconciles_total',
    help: 'Total number of reconciles, by result.',
    labelNames: ['result'],
    registers,
  });
  const durations = new Histogram({
    name: 'quorate_operator_reconcile_duration_seconds',
    help: 'Duration of reconciles, in seconds.',
    buckets: DURATION_BUCKETS_SECONDS,
    registers,
  });

  return {
    ...ofClusters,
    scrape: async () => prepend(await registry.metrics(), ofClusters.renderClusters()),
    followRehearsals: createRehearsalMetrics(registers),
    followUpgrades: createUpgradeMetrics(registers),
    apiCalls: new Counter({
      name: 'quorate_operator_api_calls_total',
      help: 'Total number of Kubernetes API requests, including watches.',
      labelNames: ['resource', 'verb', 'outcome'],
      registers,
    }),
    leading: new Gauge({
      name: 'quorate_operator_leading',
      help: 'Whether this process is the active leader (1) or not (0).',
      registers,
    }),
    reviews: new Counter({
      name: 'quorate_operator_reviews_total',
      help: 'Total number of admission reviews received by the webhook, by outcome.',
      labelNames: ['outcome'],
      registers,
    }),
    observeQueue: (notification) => {
      if (notification.kind === 'finished') {
        reconciles.inc({ result: notification.result });
        durations.observe(notification.durationMs / 1_000);
      }
    },
  };
}

function* prepend(first: string, rest: Iterable<string>): Iterable<string> {
  yield first;
  yield* rest;
}

function createUpgradeMetrics(registers: Registry[]): OperatorMetrics['followUpgrades'] {
  let counts = (): UpgradeCounts | undefined => undefined;
  new Gauge({
    name: 'quorate_operator_upgrades',
    help: 'Number of clusters that do not run the Pod template of this operator yet, by state.',
    labelNames: ['state'],
    registers,
    collect() {
      this.reset();
      for (const [state, count] of Object.entries(counts() ?? {})) {
        this.set({ state }, count);
      }
    },
  });
  return (source) => {
    counts = source;
  };
}

/** Wraps a transport so that every request to the Kubernetes API is counted. */
export function withCallMetrics(transport: ApiTransport, metrics: OperatorMetrics): ApiTransport {
  return {
    ...transport,
    exchange: async (request, signal) => {
      const answer = await transport.exchange(request, signal);
      const outcome = answer.kind === 'answered' ? String(answer.status) : 'unknown';
      metrics.apiCalls.inc({ resource: resourceOf(request), verb: request.method, outcome });
      return answer;
    },
    stream: async (request, signal) => {
      const answer = await transport.stream(request, signal);
      metrics.apiCalls.inc({ resource: resourceOf(request), verb: 'WATCH', outcome: answer.kind });
      return answer;
    },
  };
}

function resourceOf({ path }: { readonly path: string }): string {
  return pluralInPath(path) ?? '';
}

type Rehearsals = () => readonly CachedRestore[];

const GAUGES: readonly (readonly [
  name: string,
  help: string,
  of: (restore: CachedRestore) => number | undefined,
])[] = [
  [
    'data_age_seconds',
    'Age of the newest restorable write at the last rehearsal.',
    ({ status }) => status.rehearsal?.dataAgeSeconds,
  ],
  [
    'duration_seconds',
    'Time that the last rehearsal took to restore the data.',
    ({ status }) => status.rehearsal?.durationSeconds,
  ],
  [
    'timestamp_seconds',
    'Time when a rehearsal last restored the data.',
    ({ status }) => status.rehearsal && Date.parse(status.rehearsal.time) / 1_000,
  ],
  [
    'failing',
    'Whether a scheduled rehearsal failed, is overdue, or found only old data.',
    ({ spec, status }) => (spec.schedule === undefined ? undefined : Number(status.phase === 'Failed')),
  ],
];

/** Registers the gauges of rehearsals. Returns the function that sets their source, which is read at each scrape. */
function createRehearsalMetrics(registers: Registry[]): (source: Rehearsals) => void {
  let rehearsals: Rehearsals = () => [];
  for (const [name, help, measure] of GAUGES) {
    new Gauge({
      name: `quorate_rehearsal_${name}`,
      help,
      labelNames: ['cluster', 'namespace', 'restore'],
      registers,
      collect() {
        this.reset();
        for (const restore of rehearsals()) {
          const value = measure(restore);
          if (value !== undefined) {
            this.set(
              { cluster: restore.spec.clusterName, namespace: restore.namespace, restore: restore.name },
              value,
            );
          }
        }
      },
    });
  }
  return (source) => {
    rehearsals = source;
  };
}
