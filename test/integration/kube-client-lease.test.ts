import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  type ElectionOutcome,
  runLeaseElection,
  type Term,
} from '../../src/adapters/controller-runtime/election/lease-election.ts';
import { readLease } from '../../src/adapters/controller-runtime/election/lease-lock.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import { LEASE } from '../../src/adapters/kube/resource-type.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { seededRandom } from '../support/test-seed.ts';
import { credentialsOf, setUpRealServer } from './kube-client-fixture.ts';

const real = setUpRealServer();
const TIMES = { leaseDurationMs: 3_000, renewDeadlineMs: 2_000, retryPeriodMs: 200, renewPeriodMs: 500 };

/** A participant in the leader election on the real API server. */
type Candidate = {
  /** Resolves with the term when the candidate becomes the leader. */
  readonly leading: Promise<Term>;
  readonly isLeader: () => boolean;
  /** Stops the candidate gracefully. */
  readonly stop: () => void;
  /** Permanently disconnects the candidate from the API server. */
  readonly cutOff: () => Promise<void>;
  readonly end: Promise<ElectionOutcome>;
};

async function startCandidate(t: TestContext, namespace: string, identity: string): Promise<Candidate> {
  const transport = createHttpTransport(await credentialsOf(t, real.server()));
  const stop = new AbortController();
  const leading = Promise.withResolvers<Term>();
  let term: Term | undefined;
  const end = runLeaseElection(
    {
      leases: createHttpObjectClient({ transport, fieldManager: 'quorate' }),
      namespace,
      name: 'quorate-operator',
      identity,
      clock: systemClock,
      random: seededRandom,
      pause,
      times: TIMES,
    },
    async (begun) => {
      term = begun;
      leading.resolve(begun);
      await new Promise<void>((resolve) => begun.signal.addEventListener('abort', () => resolve()));
    },
    stop.signal,
  );
  t.after(async () => {
    stop.abort();
    await end;
    await transport.close();
  });
  return {
    leading: leading.promise,
    isLeader: () => term?.signal.aborted === false,
    stop: () => stop.abort(),
    cutOff: () => transport.close(),
    end,
  };
}

describe('a lease election on a real API server', () => {
  it('has one leader at a time: a stopped leader releases the Lease, and a disconnected leader loses it', async (t) => {
    const [api, namespace] = [await real.api(t), await real.namespace(t)];
    const record = async () => {
      const lease = await api.read(LEASE, { namespace, name: 'quorate-operator' }, t.signal);
      return lease.kind === 'done' ? readLease(lease.value) : undefined;
    };
    const a = await startCandidate(t, namespace, 'a');
    await a.leading;
    const b = await startCandidate(t, namespace, 'b');
    a.stop();
    const bTerm = await b.leading;
    assert.deepEqual([await a.end, a.isLeader()], ['stopped', false]);
    assert.partialDeepStrictEqual(await record(), { holder: 'b', durationSeconds: 3, transitions: 1 });

    const c = await startCandidate(t, namespace, 'c');
    await b.cutOff();
    const lost = new Promise<string>((resolve) =>
      bTerm.signal.addEventListener('abort', () => resolve('b stops working')),
    );
    const first = await Promise.race([lost, c.leading.then(() => 'c leads')]);
    assert.equal(first, 'b stops working');
    assert.deepEqual([await b.end, b.isLeader()], ['lost', false]);
    await c.leading;
    assert.partialDeepStrictEqual(await record(), { holder: 'c', transitions: 2 });
  });

  it('elects only one of several simultaneous candidates', async (t) => {
    const namespace = await real.namespace(t);
    const candidates = await Promise.all(['a', 'b', 'c'].map((name) => startCandidate(t, namespace, name)));
    for (let left = [...candidates]; left.length > 0; ) {
      await Promise.race(left.map((each) => each.leading));
      const leaders = left.filter((each) => each.isLeader());
      assert.equal(leaders.length, 1);
      leaders[0]?.stop();
      assert.equal(await leaders[0]?.end, 'stopped');
      left = left.filter((each) => each !== leaders[0]);
    }
  });
});
