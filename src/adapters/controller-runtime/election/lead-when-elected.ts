import { type LeaseElectionOptions, runLeaseElection, type Term } from './lease-election.ts';

/** Work is told to stop when the Lease is lost, and ends once the calls under way have ended. */
const WORK_ENDS_MS = 15_000;

/** `stuck`: the work went on after the Lease was lost, and only ending the process stops it. */
export type LeadingEnd = 'stopped' | 'stuck';

/**
 * Leads, and stands for election again whenever the Lease is lost, for instance when the API server restarts. If the
 * process ended instead, its kubelet would restart it later and later. What `lead` throws is thrown on.
 */
export async function leadWhenElected(
  options: LeaseElectionOptions,
  lead: (term: Term) => Promise<void>,
  signal: AbortSignal,
): Promise<LeadingEnd> {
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
    if (!(await endsInTime(work, options))) {
      return 'stuck';
    }
  }
}

/** An error now comes from calls that were cut off. */
async function endsInTime(work: Promise<void>, { pause }: LeaseElectionOptions): Promise<boolean> {
  const waiting = new AbortController();
  const ended = work.then(
    () => true,
    () => true,
  );
  const isOver = await Promise.race([ended, pause(WORK_ENDS_MS, waiting.signal).then(() => false)]);
  waiting.abort();
  return isOver;
}
