import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { runPreStopHook } from '../../../src/agent/leave/run-prestop-hook.ts';
import { waitForPeerLinks } from '../../../src/agent/leave/wait-for-peer-links.ts';
import { memberId } from '../../support/member-view-fixture.ts';
import { createLeavingMember } from './leaving-member-fixture.ts';

type Network = {
  /** Pairs of a caller and the member whose old address it has cached. */
  readonly stale?: readonly string[];
  readonly silentAgent?: number;
  readonly stoppingPod?: number;
  /** The other voters have no raft connection to each other until the hook has waited. */
  readonly connectsLate?: boolean;
};

const reads = (calls: readonly string[]) => calls.filter((call) => call.startsWith('readStatefulSet'));

describe('a leader that stops', () => {
  for (const [action, replicas] of [
    ['restarts', 3],
    ['leaves', 2],
  ] as const) {
    it(`passes over a voter that another one cannot reach when it ${action}`, async (t) => {
      assert.equal((await stopLeader(t, replicas, {})).transfer, 'move-leader a0');
      assert.equal((await stopLeader(t, replicas, { stale: ['1 0'] })).transfer, 'move-leader a1');
    });

    it(`passes over a voter whose Pod is stopping when it ${action}`, async (t) => {
      assert.equal((await stopLeader(t, replicas, { stoppingPod: 0 })).transfer, 'move-leader a1');
    });
  }

  it('does not pass over a reachable voter whose agent does not respond', async (t) => {
    assert.equal((await stopLeader(t, 3, { silentAgent: 0 })).transfer, 'move-leader a0');
    assert.equal((await stopLeader(t, 3, { silentAgent: 0, stale: ['1 0'] })).transfer, 'move-leader a1');
  });

  it('observes the cluster again after a wait, and still passes over a voter that another one cannot reach', async (t) => {
    const direct = await stopLeader(t, 3, {});
    const { transfer, calls } = await stopLeader(t, 3, { connectsLate: true, stale: ['1 0'] });
    assert.equal(transfer, 'move-leader a1');
    assert.equal(reads(calls).length, reads(direct.calls).length + 1);
  });

  it('does not observe the cluster again for the check, which a short grace period has no time for', async (t) => {
    const unchecked = createLeavingMember(t);
    unchecked.cluster.scale(3);
    unchecked.etcd.lead(2);
    await unchecked.go();
    const expected = reads(unchecked.cluster.calls);
    assert.notDeepEqual(expected, []);
    assert.deepEqual(reads((await stopLeader(t, 3, {})).calls), expected);
  });
});

async function stopLeader(t: TestContext, replicas: number, network: Network) {
  const { stale = [], silentAgent, stoppingPod, connectsLate } = network;
  const { deps, cluster, etcd, changes } = createLeavingMember(t);
  cluster.scale(replicas);
  for (const ordinal of [0, 1]) {
    cluster.putPod(`demo-${ordinal}`, `pod-${ordinal}`, `127.80.0.1${ordinal}`);
  }
  if (stoppingPod !== undefined) {
    cluster.deletePod(`pod-${stoppingPod}`);
  }
  etcd.lead(2);

  let unconnectedReports = connectsLate ? 2 : 0;
  const ordinalAt = ({ origin }: { origin: string }) => Number(new URL(origin).hostname.at(-1));
  const agents = {
    status: async () => ({ kind: 'silent' }) as const,
    links: async (address: { origin: string }) => {
      const ordinal = ordinalAt(address);
      const links = {
        name: `demo-${ordinal}`,
        memberId: memberId(ordinal),
        connectedTo: (unconnectedReports-- > 0 ? [2] : [0, 1, 2]).map(memberId),
      };
      return ordinal === silentAgent ? undefined : links;
    },
    canReach: async (address: { origin: string }, target: number) =>
      !stale.includes(`${ordinalAt(address)} ${target}`),
  };
  const peers = { ...deps, agents, agentPort: 2382, agentTlsPort: 2383, channel: 'plain' } as const;
  await runPreStopHook(
    { ...deps, waitForPeers: (view, signal) => waitForPeerLinks(peers, view, signal) },
    t.signal,
  );
  return { transfer: changes()[0], calls: cluster.calls };
}
