import type { LocalCluster } from '../../../src/playground/local/local-cluster.ts';
import type { Journal } from './journal.ts';

/** The duration of a long poll if nothing changes. */
const POLL_SECONDS = 20;
/** An agent that does not respond is polled again at the next event, or after this time. */
const RETRY_MS = 250;

/** Updates the journal's statuses with long polls while `cluster` runs. */
export function watchStatuses(cluster: LocalCluster, journal: Journal, pods: () => readonly number[]): void {
  const stopped = new AbortController();
  void cluster.stopped.then(() => stopped.abort());
  const watched = new Set<number>();
  const watchAll = (): void => {
    for (const ordinal of pods()) {
      if (!watched.has(ordinal)) {
        watched.add(ordinal);
        void watchOne(cluster, journal, ordinal, stopped.signal);
      }
    }
  };
  watchAll();
  cluster.onEvent(watchAll);
}

async function watchOne(
  cluster: LocalCluster,
  journal: Journal,
  ordinal: number,
  signal: AbortSignal,
): Promise<void> {
  let since: string | undefined;
  while (!signal.aborted) {
    const longPoll = since === undefined ? undefined : { since, waitSeconds: POLL_SECONDS };
    const report = await cluster.agentStatus(ordinal, signal, longPoll);
    if (signal.aborted) {
      return;
    }
    if (report.kind === 'answers') {
      since = report.status.etag;
      journal.recordStatus(ordinal, report.status);
    } else {
      since = undefined;
      journal.recordStatus(ordinal, undefined);
      await journal.next(RETRY_MS, signal);
    }
  }
}
