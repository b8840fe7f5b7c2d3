import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Answer, HashKv, MaintenanceApi } from '../../../src/adapters/etcd/member-api.ts';
import { compareHashes, HashComparison } from '../../../src/agent/observe/hash-comparison.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { running } from '../../support/member-view-fixture.ts';

/** The data of one voter: its latest revision, and the hash at each revision. */
type Holding = {
  readonly latest: bigint;
  readonly hashes: (revision: bigint) => number;
  readonly compacted?: bigint;
  /** The applied raft index. The default is the latest revision. */
  readonly applied?: bigint;
};

const SAME = (revision: bigint): number => Number(revision) * 31;

function voters(holdings: Readonly<Record<string, Holding | 'silent'>>): MaintenanceApi {
  return {
    ...aFakeEtcd().maintenance,
    status: async (url) => {
      const holding = holdings[url];
      if (typeof holding !== 'object') {
        return { kind: 'unknown', why: 'no answer in time' };
      }
      const { latest: revision, applied = revision } = holding;
      const etcd = running({ revision, raftIndex: applied, raftAppliedIndex: applied });
      return { kind: 'answered', value: etcd.kind === 'running' ? etcd.status : assert.fail() };
    },
    revision: async (url) => {
      const holding = holdings[url];
      return typeof holding === 'object'
        ? { kind: 'answered', value: holding.latest }
        : { kind: 'unknown', why: 'no answer in time' };
    },
    hashKv: async (url, revision): Promise<Answer<HashKv>> => {
      const holding = holdings[url];
      if (holding === undefined || holding === 'silent' || revision > holding.latest) {
        return { kind: 'unknown', why: 'no answer in time' };
      }
      const at = revision === 0n ? holding.latest : revision;
      return {
        kind: 'answered',
        value: {
          hash: holding.hashes(at),
          revision: holding.latest,
          compactRevision: holding.compacted ?? 1n,
        },
      };
    },
  };
}

describe('a comparison of hashes', () => {
  const findingOf = (t: { signal: AbortSignal }, holdings: Parameters<typeof voters>[0]) =>
    compareHashes(voters(holdings), Object.keys(holdings), t.signal);
  const verdictOf = async (t: { signal: AbortSignal }, holdings: Parameters<typeof voters>[0]) =>
    (await findingOf(t, holdings)).verdict;

  it('names the voter that differs from the majority, and none if there is no majority', async (t) => {
    const [same, odd] = [
      { latest: 9n, hashes: SAME },
      { latest: 9n, hashes: () => 4 },
    ];
    assert.equal((await findingOf(t, { a: same, b: odd, c: same })).odd, 'b');
    assert.equal((await findingOf(t, { a: same, b: odd })).odd, undefined);
    const another = { latest: 9n, hashes: () => 5 };
    assert.equal((await findingOf(t, { a: same, b: odd, c: another })).odd, undefined);
    assert.equal((await findingOf(t, { a: same, b: odd, c: same, d: another })).odd, undefined);
  });

  it('is equal if all voters match at the lowest common revision', async (t) => {
    const holdings = {
      a: { latest: 9n, hashes: SAME },
      b: { latest: 7n, hashes: SAME },
      c: { latest: 8n, hashes: SAME },
    };
    assert.equal(await verdictOf(t, holdings), 'equal');
  });

  it('names a voter that has applied the same entries but lacks their revisions (F88)', async (t) => {
    const complete = { latest: 9n, hashes: SAME };
    const found = await findingOf(t, {
      a: complete,
      b: { latest: 1n, applied: 9n, hashes: SAME },
      c: complete,
    });
    assert.deepEqual(found, { verdict: 'unequal', odd: 'b', agreeing: ['a', 'c'] });
  });

  it('does not hash a single voter', async (t) => {
    assert.equal(await verdictOf(t, { a: { latest: 9n, hashes: () => assert.fail() } }), 'equal');
  });

  it('is unequal if one voter differs at that revision', async (t) => {
    const odd = { latest: 9n, hashes: () => 4 };
    assert.equal(await verdictOf(t, { a: { latest: 9n, hashes: SAME }, b: odd }), 'unequal');
  });

  it('hashes each voter once, and never two at a time', async (t) => {
    const held = voters({ a: { latest: 9n, hashes: SAME }, b: { latest: 7n, hashes: SAME } });
    const steps: string[] = [];
    const hashKv: MaintenanceApi['hashKv'] = (url, revision, signal) => {
      steps.push(`${url} hashes`);
      return held.hashKv(url, revision, signal).finally(() => steps.push(`${url} serves`));
    };
    await compareHashes({ ...held, hashKv }, ['a', 'b'], t.signal);
    assert.deepEqual(steps, ['a hashes', 'a serves', 'b hashes', 'b serves']);
  });

  it('is unknown if one voter does not respond', async (t) => {
    assert.equal(await verdictOf(t, { a: { latest: 9n, hashes: SAME }, b: 'silent' }), 'unknown');
  });

  it('is unknown if the voters are compacted at different revisions', async (t) => {
    const compacted = { latest: 9n, hashes: () => 4, compacted: 5n };
    assert.equal(await verdictOf(t, { a: { latest: 9n, hashes: SAME }, b: compacted }), 'unknown');
  });

  it('is unknown if there are no voters', async (t) => {
    assert.equal(await verdictOf(t, {}), 'unknown');
  });

  it('is unknown if it is aborted between two voters', async (t) => {
    const stop = new AbortController();
    const maintenance = voters({ a: { latest: 9n, hashes: SAME }, b: { latest: 9n, hashes: SAME } });
    const impatient: MaintenanceApi = {
      ...maintenance,
      hashKv: async (url, revision, signal) => {
        const answer = await maintenance.hashKv(url, revision, signal);
        const late: Answer<HashKv> = { kind: 'unknown', why: 'given up' };
        const isLate = signal.aborted;
        stop.abort();
        return isLate ? late : answer;
      },
    };
    const found = await compareHashes(impatient, ['a', 'b'], AbortSignal.any([stop.signal, t.signal]));
    assert.equal(found.verdict, 'unknown');
  });

  it('finds the lowest revision beyond the safe integer range', async (t) => {
    const huge = 2n ** 60n;
    const hashes = (revision: bigint): number => Number(revision - huge);
    assert.equal(
      await verdictOf(t, { a: { latest: huge + 1n, hashes }, b: { latest: huge, hashes } }),
      'equal',
    );
  });
});

describe('a background comparison', () => {
  function aComparison(maintenance: MaintenanceApi) {
    const clock = aManualClock();
    const ended = Promise.withResolvers<void>();
    const ends: string[] = [];
    const comparison: HashComparison = new HashComparison({
      maintenance,
      clock,
      onEnd: () => {
        ends.push(comparison.check.verdict);
        ended.resolve();
      },
    });
    return { clock, comparison, ends, ended: ended.promise };
  }

  const ofVoters = (...clientUrls: string[]) => ({
    membershipKey: clientUrls.join(),
    clientUrls,
    raftIndex: 20n,
  });
  const SAME_HELD = { a: { latest: 9n, hashes: SAME }, b: { latest: 7n, hashes: SAME } };
  const NEVER: MaintenanceApi = { ...voters(SAME_HELD), hashKv: () => new Promise(() => undefined) };

  it('is reported as running immediately, and later reports its result and time', async (t) => {
    const { clock, comparison, ends, ended } = aComparison(voters(SAME_HELD));
    assert.deepEqual(comparison.check, { membershipKey: '', verdict: 'unknown', checkedAtMs: clock.nowMs() });
    comparison.start(ofVoters('a', 'b'), t.signal);
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['a,b', 'under-way']);
    clock.advance(5);
    await ended;
    const checkedAtMs = clock.nowMs();
    assert.deepEqual(comparison.check, {
      membershipKey: 'a,b',
      verdict: 'equal',
      checkedAtMs,
      raftIndex: 20n,
    });
    assert.deepEqual(ends, ['equal']);
  });

  it('is due again if revisions conflict while the voters stay the same', async (t) => {
    const { clock, comparison, ended } = aComparison(
      voters({ ...SAME_HELD, b: { ...SAME_HELD.b, applied: 9n } }),
    );
    comparison.watchRevisions(['a', 'b'], t.signal);
    clock.advance(10_000);
    comparison.watchRevisions(['a', 'b'], t.signal);
    await ended;
    assert.equal(comparison.check.isContradicted, true);
  });

  it('leaves no result if it is abandoned', async (t) => {
    const { comparison, ends } = aComparison(NEVER);
    comparison.abandon();
    assert.deepEqual(ends, [], 'no comparison was running');
    comparison.start(ofVoters('a', 'b'), t.signal);
    comparison.abandon();
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['', 'unknown']);
    assert.deepEqual(ends, ['unknown']);
  });

  it('reports the latest request, and ignores a late result of the previous one', async (t) => {
    const first = Promise.withResolvers<Answer<HashKv>>();
    const later = voters({ ...SAME_HELD, slow: SAME_HELD.a });
    const { comparison, ends, ended } = aComparison({
      ...later,
      hashKv: (url, revision, signal) =>
        url === 'slow' ? first.promise : later.hashKv(url, revision, signal),
    });
    comparison.start(ofVoters('slow', 'a'), t.signal);
    comparison.start(ofVoters('a', 'b'), t.signal);
    await ended;
    first.resolve({ kind: 'unknown', why: 'given up' });
    await first.promise;
    assert.deepEqual([comparison.check.membershipKey, ends], ['a,b', ['equal']]);
  });

  it('is unknown if a request throws', async (t) => {
    const broken: MaintenanceApi = { ...voters(SAME_HELD), hashKv: () => Promise.reject(new Error('a bug')) };
    const { comparison, ended } = aComparison(broken);
    comparison.start(ofVoters('a', 'b'), t.signal);
    await ended;
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['a,b', 'unknown']);
  });
});
