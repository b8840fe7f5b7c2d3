import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ADOPT_ANNOTATION } from '../../../../src/api/annotations.ts';
import type { AgentStatus } from '../../../../src/model/agent-status.ts';
import { planOldData } from '../../../../src/operator/cluster/plan/plan-preexisting-data-handling.ts';
import { blocked } from '../../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

/** The ordinals of the members that the volume lists, and the end of its log. Null is an empty volume. */
type Volume = readonly [members: readonly number[], term: number, index: number] | null;

const ALL = [0, 1, 2];
const EQUAL: readonly Volume[] = ALL.map(() => [ALL, 2, 20]);
/** Member 0 continued alone after a forced recovery. */
const FORCED: readonly Volume[] = [[[0], 3, 50], ...EQUAL.slice(1)];

function holding(volumes: readonly Volume[], urls: 'own' | 'foreign' = 'own'): AnObservedCluster {
  return volumes.reduce((cluster, volume, ordinal) => {
    const [members = [], term, index] = volume ?? [];
    const data = {
      clusterId: 'c7',
      memberId: `a${ordinal}`,
      generation: null,
      maxLearners: null,
      members: members.map((each) => `a${each}`),
      ...(urls === 'foreign' && members.length > 1 ? { foreignPeers: members.length } : {}),
    };
    const lastEntry = { term: String(term), index: String(index) };
    const fields = volume === null ? { hasData: false, isEmpty: true, data: null } : { data, lastEntry };
    return cluster.gated(ordinal, 'FormationBlocked', fields as Partial<AgentStatus>);
  }, anObservedCluster(volumes.length).unwritten().recorded(blocked()));
}

/** Returns the message if the adoption waits, and otherwise what the members do. */
function adopt(cluster: AnObservedCluster, value = 'true'): string {
  const plan = planOldData(cluster.withMetadata({ annotations: { [ADOPT_ANNOTATION]: value } }).observed);
  if (plan.kind !== 'decided') {
    return plan.kind === 'none' ? plan.kind : plan.message;
  }
  const { rebuildFrom, formerMembers = [] } = plan.adoption ?? {};
  return rebuildFrom === undefined ? `resume without [${formerMembers}]` : `rebuild from ${rebuildFrom}`;
}

for (const urls of ['own', 'foreign'] as const) {
  for (const value of ['true', 'c7']) {
    describe(`adopt=${value} on volumes with ${urls} peer URLs`, () => {
      it('waits for a volume that is unread, although the others are a majority', () => {
        const cluster = holding(FORCED, urls);
        const denied = cluster.gated(0, 'VolumeUnreadable', { hasData: false, isEmpty: false, data: null });
        for (const each of [cluster.withUnreachableAgents(0), cluster.withoutPod(0), denied]) {
          assert.match(adopt(each, value), /Waiting for demo-0 .*permanently lost.*adopt=demo-1 --overwrite/);
        }
      });

      it('waits for a PVC beyond the size, unless it was never bound', () => {
        const cluster = holding(EQUAL, urls).withClaims(0, 1, 2, 4);
        assert.match(adopt(cluster, value), /Waiting for demo-4 /);
        assert.match(adopt(cluster.unbound(4), value), /^re/);
      });

      it('waits for a raft log that is unread', () => {
        const cluster = holding(EQUAL, urls).withAgentStatus(2, { lastEntry: { unreadable: 'EIO' } });
        assert.match(adopt(cluster, value), /of demo-2 has not been read.*EIO/);
      });

      it('lets the user decide after a forced recovery, whichever side has the newer log', () => {
        assert.match(adopt(holding(FORCED, urls), value), /list of demo-1, demo-2 differs.*adopt=demo-0 /);
        const overtaken = holding([[[0], 2, 10], ...EQUAL.slice(1)], urls);
        assert.match(adopt(overtaken, value), /list of demo-0 differs.*adopt=demo-0 /);
      });

      it('lets the user decide if a log with a lower term is longer', () => {
        const cluster = holding([[ALL, 3, 10], ...EQUAL.slice(1)], urls);
        assert.match(adopt(cluster, value), /demo-1, demo-2 may have writes that demo-0 lacks/);
      });

      it('does not start members that were removed one at a time', () => {
        const shrunk = holding(
          [
            [[0], 2, 50],
            [[0, 1], 2, 21],
            [ALL, 2, 20],
          ],
          urls,
        );
        assert.equal(adopt(shrunk, value), 'resume without [a1,a2]');
      });
    });
  }
}

describe('a rebuild after an adoption', () => {
  const lagging: readonly Volume[] = [
    [ALL, 2, 18],
    [ALL, 2, 19],
    [ALL, 2, 20],
  ];

  it('uses the newest log, and only if the peer URLs require a rebuild', () => {
    assert.equal(adopt(holding(lagging, 'foreign')), 'rebuild from demo-2');
    assert.equal(adopt(holding(lagging)), 'resume without []');
  });

  it('is not automatic if the volume of a listed member is empty', () => {
    const cluster = holding([null, ...EQUAL.slice(1)], 'foreign');
    assert.match(adopt(cluster), /no volume has the data of member a0\b.*adopt=demo-1 /);
  });

  it('uses the Pod that the user names, whatever the other volumes hold', () => {
    assert.equal(adopt(holding(FORCED), 'demo-0'), 'rebuild from demo-0');
    const unread = holding(FORCED).withUnreachableAgents(0);
    assert.equal(adopt(unread, 'demo-2'), 'rebuild from demo-2');
    assert.match(adopt(unread, 'demo-0'), /Cannot adopt the data of demo-0/);
  });

  it('has its command in the status, however long the other details are', () => {
    const problem = { reason: 'Unschedulable', message: 'No node fits. '.repeat(100) };
    const { status } = holding(FORCED)
      .starting(0)
      .pod(0, { problem })
      .withMetadata({ annotations: { [ADOPT_ANNOTATION]: 'true' } });
    assert.match(status.message ?? '', /^Waiting for demo-0 .*adopt=demo-1 --overwrite`.*No node fits/);
  });

  it('does not start from a Pod that the size excludes', () => {
    assert.match(adopt(holding(lagging, 'foreign').withSpec({ size: 1 })), /demo-2.*"size":3/);
  });
});
