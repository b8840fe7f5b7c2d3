import type { TestContext } from 'node:test';
import {
  type ElectionNotification,
  type ElectionOutcome,
  runLeaseElection,
  type Term,
} from '../../../../src/adapters/controller-runtime/election/lease-election.ts';
import type { FakeRecords } from './fake-records.ts';
import type { ManualTime } from './manual-time.ts';

export const NAME = 'quorate-operator';

/** A process that takes part in the election. */
type Candidate = {
  readonly notifications: ElectionNotification[];
  readonly term: () => Term | undefined;
  readonly stop: AbortController;
  /** Makes the leader's work return on its own. */
  readonly endWork: (error?: Error) => void;
  readonly end: Promise<ElectionOutcome>;
  readonly ended: () => ElectionOutcome | undefined;
};

type CandidateOptions = {
  readonly random?: number;
  /** Whether the work stops when its signal fires, as it should. */
  readonly isObedient?: boolean;
};

export function aCandidate(
  t: TestContext,
  identity: string,
  leases: FakeRecords,
  time: ManualTime,
  options: CandidateOptions = {},
): Candidate {
  const notifications: ElectionNotification[] = [];
  const stop = new AbortController();
  const work = Promise.withResolvers<void>();
  let term: Term | undefined;
  let ended: ElectionOutcome | undefined;
  const { random = 0, isObedient: stopsOnSignal = true } = options;
  const end = runLeaseElection(
    {
      leases,
      namespace: 'system',
      name: NAME,
      identity,
      clock: time,
      random: () => random,
      pause: time.pause,
      onNotification: (each) => notifications.push(each),
    },
    (begun) => {
      term = begun;
      if (stopsOnSignal) {
        begun.signal.addEventListener('abort', () => work.resolve());
      }
      return work.promise;
    },
    stop.signal,
  ).then((how) => {
    ended = how;
    return how;
  });
  end.catch(() => {});
  t.after(() => {
    work.resolve();
    stop.abort();
  });
  return {
    notifications,
    stop,
    end,
    term: () => term,
    ended: () => ended,
    endWork: (error) => (error === undefined ? work.resolve() : work.reject(error)),
  };
}
