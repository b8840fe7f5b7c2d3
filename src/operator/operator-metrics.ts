import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { QueueNews } from '../adapters/controller-runtime/queue/work-queue.ts';
import { describeProcess } from '../runtime/process-metrics.ts';
import { clusterMetrics, type MetricsOfClusters } from './cluster/cluster-metrics.ts';

/** The metrics of the operator and of its clusters. */
export type OperatorMetrics = MetricsOfClusters & {
  readonly registry: Registry;
  readonly apiCalls: Counter<'resource' | 'verb' | 'outcome'>;
  readonly leading: Gauge;
  readonly reviews: Counter<'outcome'>;
  noteQueue(news: QueueNews): void;
};

/** From a reconcile that changes nothing to one that waits for a slow API server. */
const DURATION_BUCKETS_SECONDS = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60];

/** Metrics in their own registry. `queueDepth`, and `nowMs` of the wall clock, are called at each scrape. */
export function createOperatorMetrics(
  queueDepth: () => number,
  nowMs: () => number = Date.now,
): OperatorMetrics {
  const registry = new Registry();
  const registers = [registry];
  const ofClusters = clusterMetrics(nowMs, registers);
  describeProcess(registers);
  new Gauge({
    name: 'quorate_operator_queue_depth',
    help: 'Clusters that wait for a worker.',
    registers,
    collect() {
      this.set(queueDepth());
    },
  });
  const reconciles = new Counter({
    name: 'quorate_operator_reconciles_total',
    help: 'Reconciles, by how they ended.',
    labelNames: ['result'],
    registers,
  });
  const durations = new Histogram({
    name: 'quorate_operator_reconcile_duration_seconds',
    help: 'How long a reconcile took.',
    buckets: DURATION_BUCKETS_SECONDS,
    registers,
  });
  return {
    ...ofClusters,
    registry,
    apiCalls: new Counter({
      name: 'quorate_operator_api_calls_total',
      help: 'Calls to the Kubernetes API, watches included.',
      labelNames: ['resource', 'verb', 'outcome'],
      registers,
    }),
    leading: new Gauge({
      name: 'quorate_operator_leading',
      help: 'Whether this process holds the Lease and works.',
      registers,
    }),
    reviews: new Counter({
      name: 'quorate_operator_reviews_total',
      help: 'Reviews that the webhook was asked for, by what became of them.',
      labelNames: ['outcome'],
      registers,
    }),
    noteQueue: (news) => {
      if (news.kind === 'finished') {
        reconciles.inc({ result: news.result });
        durations.observe(news.durationMs / 1_000);
      }
    },
  };
}
