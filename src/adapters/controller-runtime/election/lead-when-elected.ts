import { type LeaseElectionOptions, runLeaseElection, type Term } from './lease-election.ts';

/** How long the work may take to stop after the Lease is lost. It stops once its in-flight calls have returned. */
const STOP_TIMEOUT_MS = 15_000;

/** `stuck` means that the work continued after the Lease was lost, and only exiting the process stops it. */
export type LeadershipOutcome = 'stopped' | 'stuck';

/**
 * Runs `lead` while this process is the leader, and rejoins the election whenever the Lease is lost, for example when
 * the API server restarts. Exiting instead would cause a growing restart backoff. Errors from `lead` are rethrown.
 */
export async function leadWhenElected(
  options: LeaseElectionOptions,
  lead: (term: Term) => Promise<void>,
  signal: AbortSignal,
): Promise<LeadershipOutcome> {
  for (;;) {
    let work: Promise<void> = Promise.resolve();
    const end = await runLeaseElection(
      options,
      (term) => {
        work = lead(term);
        return work;
      },
      signal,
    );
    if (end === 'stopped') {
      return 'stopped';
    }
    if (!(await stopsInTime(work, options))) {
      return 'stuck';
    }
  }
}

/** Returns whether the work stops in time. Errors are ignored, because they come from canceled calls. */
async function stopsInTime(work: Promise<void>, { pause }: LeaseElectionOptions): Promise<boolean> {
  const waiting = new AbortController();
  const ended = work.then(
    () => true,
    () => true,
  );
  const isOver = await Promise.race([ended, pause(STOP_TIMEOUT_MS, waiting.signal).then(() => false)]);
  waiting.abort();
  return isOver;
}
