import { signalWithTimeout } from '../../runtime/abort-signals.ts';
import type { StatusPublisher } from './status-long-poll-publisher.ts';

export type StartedDeps = {
  readonly board: Pick<StatusPublisher, 'status' | 'waitForChange'>;
  /** Checks whether etcd serves its client port and has no startup defragmentation pending. */
  readonly hasStarted: (signal: AbortSignal) => Promise<boolean>;
};

/** An etcd that rejects its agent can start without any change of the status. */
const RECHECK_MS = 1_000;

/**
 * Returns whether etcd has started, after waiting up to `waitMs` for it. The wait includes the promotion of a learner,
 * so that the readiness probe that follows succeeds too.
 */
export async function waitUntilStarted(
  { board, hasStarted }: StartedDeps,
  waitMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const deadline = signalWithTimeout(signal, waitMs);
  // The count also ends the loop if the board has too many waiters and returns immediately.
  for (let rechecks = 0; rechecks * RECHECK_MS < waitMs && !deadline.aborted; ) {
    const { etag, etcd } = board.status;
    if (etcd.state !== 'at-gate' && !etcd.isLearner && (await hasStarted(signal))) {
      return true;
    }
    rechecks += (await board.waitForChange(etag, RECHECK_MS, deadline)).etag === etag ? 1 : 0;
  }
  return hasStarted(signal);
}
