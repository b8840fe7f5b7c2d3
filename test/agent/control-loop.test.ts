import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { aMarker, CLUSTER, formed, forming, memberId } from '../support/member-view-fixture.ts';
import { aComparingLeader, aFirstMember, aLeader, runLoop } from './control-loop-fixture.ts';

describe('the loop of an agent', () => {
  it('applies a destructive decision only after making it twice', async (t) => {
    const seen = await runLoop(t, aFirstMember(), { turns: 2 });
    assert.deepEqual(seen.decided, ['claim-seed Unformed', 'claim-seed Unformed']);
    assert.deepEqual(seen.performed, ['claim-seed']);
    assert.deepEqual(seen.pausesMs, [], 'the second observation follows immediately');
  });

  it('does not apply a destructive decision if the second view differs', async (t) => {
    const agent = aFirstMember();
    const elsewhere = forming({ ordinal: 1, volumeId: 'volume-9' });
    const seen = await runLoop(t, agent, {
      turns: 2,
      after: (number) => {
        if (number === 1) {
          agent.cluster.writeRecord(formatFormationRecord(elsewhere));
        }
      },
    });
    assert.deepEqual(seen.decided, ['claim-seed Unformed', 'wait SeedElsewhere']);
    assert.deepEqual(seen.performed, []);
  });

  it('confirms a destructive decision again if another decision came in between', async (t) => {
    const agent = aFirstMember();
    const seen = await runLoop(t, agent, {
      turns: 4,
      after: (number) => agent.cluster.fail(number === 1 ? 'unreachable' : 'not-at-all'),
    });
    assert.deepEqual(seen.decided, [
      'claim-seed Unformed',
      'wait FormationUnknown',
      'claim-seed Unformed',
      'claim-seed Unformed',
    ]);
    assert.deepEqual(seen.performed, ['claim-seed']);
  });

  it('logs a new cause of the same wait, unless the last line is very recent', async (t) => {
    const agent = aFirstMember();
    agent.cluster.fail('unreachable');
    const seen = await runLoop(t, agent, {
      turns: 4,
      after: (number) => {
        agent.cluster.fail(number === 2 ? 'unreachable' : 'unavailable');
        agent.clock.advance(number === 3 ? 10_000 : 0);
      },
    });
    assert.deepEqual(
      seen.lines.map((line) => /refusing|503/.exec(String(line['msg']))?.[0]),
      ['refusing', '503'],
    );
  });

  it('performs at most one action per iteration, and then observes again immediately', async (t) => {
    const agent = aFirstMember();
    agent.volume.putMarkerText('garbled');
    const seen = await runLoop(t, agent, {
      turns: 2,
      perform: async () => {
        agent.volume.putMarker(aMarker({ clusterId: null }));
        return { kind: 'done' };
      },
    });
    assert.deepEqual(seen.decided, ['write-marker NewVolume', 'claim-seed Unformed']);
    assert.deepEqual([seen.performed, seen.pausesMs], [['write-marker'], []]);
  });

  it('pauses after a failure in every stage, and logs what failed', async (t) => {
    const agent = aLeader(1);
    agent.volume.putMarker(aMarker({ released: true, clusterUid: null }));
    const seen = await runLoop(t, agent, {
      turns: 2,
      perform: async () => ({ kind: 'failed', why: 'The volume refused a write (ENOSPC).' }),
    });
    assert.deepEqual(seen.performed, ['write-marker', 'write-marker']);
    assert.deepEqual(seen.pausesMs, [1_000, 1_000]);
    const warning = seen.lines.find((line) => line['level'] === 'warn');
    assert.equal(warning?.['msg'], 'write-marker failed: The volume refused a write (ENOSPC).');
  });

  it('reports the cause of a persistent failure, but keeps applying the original decision', async (t) => {
    const agent = aLeader(1);
    agent.volume.putMarker(aMarker({ released: true, clusterUid: null }));
    const reasons: string[] = [];
    const seen = await runLoop(t, agent, {
      turns: 4,
      after: () => agent.clock.advance(3_000),
      perform: async (_view, decision) => {
        reasons.push(decision.reason);
        return { kind: 'failed', reason: 'VolumeUnwritable', why: 'The volume refused a write (ENOSPC).' };
      },
    });
    const [reported] = new Set(reasons);
    assert.deepEqual(new Set(reasons).size, 1, 'the reason of an action is recorded on the volume');
    assert.deepEqual(seen.decided, [
      `write-marker ${reported}`,
      `write-marker ${reported}`,
      'write-marker VolumeUnwritable',
      'write-marker VolumeUnwritable',
    ]);
    const logged = seen.lines.findLast(
      (line) => line['decision'] === 'write-marker' && line['level'] === 'info',
    );
    assert.match(String(logged?.['msg']), /keeps failing: The volume refused a write \(ENOSPC\)\.$/);
  });

  it('stops reporting a failure once the action has succeeded', async (t) => {
    const agent = aLeader(1);
    agent.volume.putMarker(aMarker({ released: true, clusterUid: null }));
    let tries = 0;
    const seen = await runLoop(t, agent, {
      turns: 5,
      after: () => agent.clock.advance(6_000),
      perform: async () => {
        tries += 1;
        return tries === 2 ? { kind: 'done' } : { kind: 'failed', why: 'EIO' };
      },
    });
    const reported = seen.decided.map((word) => word.split(' ')[1]);
    assert.equal(new Set(reported).size, 1);
    const logged = seen.lines.filter((line) => String(line['msg']).includes('keeps failing'));
    assert.equal(logged.length, 0, 'an unchanged reason is not logged again');
  });

  it('adds no pause after a slow failure, such as a change that raft dropped', async (t) => {
    const agent = aFirstMember();
    const seen = await runLoop(t, agent, {
      turns: 2,
      perform: async () => {
        agent.clock.advance(1_000);
        return { kind: 'failed', why: 'no answer in time' };
      },
    });
    assert.deepEqual([seen.performed, seen.pausesMs], [['claim-seed'], []]);
  });

  it('pauses after a rejection for the interval of that rejection', async (t) => {
    const seen = await runLoop(t, aFirstMember(), {
      turns: 2,
      perform: async () => ({ kind: 'refused', refusal: 'unhealthy-cluster' }),
    });
    assert.deepEqual(seen.pausesMs, [500]);
  });

  it('survives an iteration that throws, and logs the error', async (t) => {
    const broken = new Error('a bug');
    const agent = aFirstMember({ resolver: { ...NO_RESOLVER, addressesOf: () => Promise.reject(broken) } });
    agent.cluster.writeRecord(formatFormationRecord(formed()));
    const seen = await runLoop(t, agent, { turns: 3 });
    const errors = seen.lines.filter((line) => line['level'] === 'error');
    assert.deepEqual(
      errors.map((line) => String(line['msg']).split(': ').at(-1)),
      ['a bug', 'a bug', 'a bug'],
    );
    assert.deepEqual(seen.pausesMs.slice(0, 3), [1_000, 1_000, 1_000]);
  });

  it('notifies the probe that the gate was answered', async (t) => {
    const agent = aFirstMember();
    agent.volume.putData(CLUSTER, memberId(0));
    agent.volume.putMarker(aMarker({ released: true }));
    const seen = await runLoop(t, agent, { turns: 1, perform: async () => ({ kind: 'answered-gate' }) });
    assert.deepEqual([seen.performed, seen.gateAnswers], [['resume'], 1]);
  });

  it('keeps observing and deciding during a single hash comparison (regression: a status was 42 s old)', async (t) => {
    const { agent, comparison, perform, answer } = aComparingLeader(t);
    const seen = await runLoop(t, agent, {
      turns: 4,
      hashes: comparison,
      perform,
      after: (number) => {
        if (number === 3) {
          answer();
        }
      },
    });
    assert.deepEqual(seen.decided.slice(0, 3), [
      'compare-hashes HashesUnverified',
      'settled Serving',
      'settled Serving',
    ]);
    assert.deepEqual(seen.performed, ['compare-hashes']);
  });

  it('aborts a hash comparison when it is no longer the leader', async (t) => {
    const { agent, comparison, perform } = aComparingLeader(t);
    await runLoop(t, agent, { turns: 2, hashes: comparison, perform, after: () => agent.etcd.lead(1) });
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['', 'unknown']);
  });

  it('aborts a hash comparison when the preStop hook starts', async (t) => {
    const { agent, comparison, perform } = aComparingLeader(t);
    const isLeaving = () => comparison.check.verdict === 'under-way';
    await runLoop(t, agent, { turns: 2, hashes: comparison, perform, isLeaving });
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['', 'unknown']);
  });

  it('does not act on a view that it started building while the preStop hook ran', async (t) => {
    let calls = 0;
    const isLeaving = (): boolean => {
      calls += 1;
      return calls === 1;
    };
    const seen = await runLoop(t, aLeader(1), { turns: 1, isLeaving });
    assert.deepEqual(seen.performed, []);
  });

  it('only observes while the preStop hook runs', async (t) => {
    const seen = await runLoop(t, aLeader(1), { turns: 3, isLeaving: () => true });
    assert.deepEqual([seen.decided.length, seen.performed], [3, []]);
    assert.ok(seen.pausesMs.every((pauseMs) => pauseMs > 0));
  });

  it('logs and counts a decision once, not on every repetition', async (t) => {
    const agent = aFirstMember();
    agent.cluster.fail('unreachable');
    const seen = await runLoop(t, agent, { turns: 3 });
    assert.equal(seen.decided.length, 3);
    const decisionLines = seen.lines.filter((line) => line['decision'] !== undefined);
    assert.deepEqual(
      decisionLines.map(({ decision, reason, stage }) => [decision, reason, stage]),
      [['wait', 'FormationUnknown', 'gated']],
    );
    assert.match(
      await seen.metrics.registry.metrics(),
      /quorate_agent_decisions_total\{decision="wait",reason="FormationUnknown"\} 1/,
    );
  });

  it('slows down during a long wait', async (t) => {
    const agent = aFirstMember();
    agent.cluster.fail('unreachable');
    const seen = await runLoop(t, agent, { turns: 4, after: () => agent.clock.advance(20_000) });
    assert.deepEqual(seen.pausesMs.slice(0, 2), [20, 1_000]);
  });

  it('logs nothing about an observation that shutdown interrupted', async (t) => {
    const seen = await runLoop(t, aFirstMember(), { turns: 0 });
    assert.deepEqual([seen.decided, seen.lines], [[], []]);
  });
});

const NO_RESOLVER = {
  addressesOf: async () => ({ kind: 'no-such-name' }) as const,
};
