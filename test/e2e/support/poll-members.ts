import { pause } from '../../../src/runtime/abort-signals.ts';
import { gatewayOf } from './etcd-request.ts';
import type { TestCluster } from './test-cluster.ts';

/** A kubelet updates the files of a Secret within two minutes. */
const ANSWERS_MS_MAX = 180_000;
const RETRY_MS = 1_000;

/**
 * Polls until every member of `cluster` responds to a client, which no status field shows. Returns the elapsed
 * milliseconds.
 */
export async function untilEveryMemberAnswers(cluster: TestCluster): Promise<number> {
  const startedMs = performance.now();
  const gateway = gatewayOf(cluster);
  for (const { name } of cluster.pods()) {
    await retryUntil(() => gateway.status(name), cluster.testbed.signal, startedMs + ANSWERS_MS_MAX);
  }
  return performance.now() - startedMs;
}

export async function retryUntil(
  attempt: () => Promise<unknown>,
  signal: AbortSignal,
  deadlineMs: number,
): Promise<void> {
  for (;;) {
    try {
      await attempt();
      return;
    } catch (error) {
      if (performance.now() > deadlineMs) {
        throw error;
      }
      await pause(RETRY_MS, signal);
    }
  }
}
