import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterUidTracker, followAgents } from '../../../src/operator/cluster/controller.ts';
import type { FollowedPod } from '../../../src/operator/cluster/observe/agent-status-poller.ts';
import { type AnObservedCluster, anObservedCluster } from '../../support/observed-cluster-fixture.ts';

describe('an observed cluster', () => {
  it('counts as re-created each time its name has a different UID', () => {
    const incarnations = new ClusterUidTracker();
    const answers = ['a', 'a', 'b', 'b', 'c', 'a'].map((uid) => incarnations.wasRecreated('shop/demo', uid));
    assert.deepEqual(answers, [false, false, true, false, true, true]);
    assert.equal(
      incarnations.wasRecreated('shop-2/demo', 'x'),
      false,
      'the same name in another namespace is tracked separately',
    );
  });

  it('does not count as re-created if the deletion of the previous cluster was observed', () => {
    const incarnations = new ClusterUidTracker();
    incarnations.wasRecreated('shop/demo', 'a');
    incarnations.forget('shop/demo');
    assert.equal(incarnations.wasRecreated('shop/demo', 'b'), false);
  });
});

const TLS = { client: 'tls', peer: 'tls' } as const;

/** Returns the TLS names under which agents are polled, and checks that a certificate is loaded only for TLS. */
async function namesIn({ observed }: AnObservedCluster): Promise<readonly (string | undefined)[]> {
  let followed: readonly FollowedPod[] = [];
  let ensured = 0;
  const deps = {
    agents: {
      follow: (_key: string, pods: readonly FollowedPod[]) => {
        followed = pods;
      },
    },
    identities: {
      ensure: async () => {
        ensured += 1;
      },
    },
    clusterDomain: 'cluster.local',
  };
  const place = { key: 'default/demo', namespace: 'default', name: 'demo' };
  await followAgents(deps, { ...observed, ...place }, new AbortController().signal);
  assert.equal(ensured, followed.some(({ secureName }) => secureName !== undefined) ? 1 : 0);
  return followed.map(({ secureName }) => secureName);
}

describe('agents', () => {
  it('are polled by IP address only, without TLS', async () => {
    assert.deepEqual(await namesIn(anObservedCluster(2)), [undefined, undefined]);
  });

  it('are polled over TLS under their current DNS names, also while the names are changing', async () => {
    const members = [
      { name: 'demo-1', peerURL: 'https://demo-1.demo-peer.default.svc.corp.internal:2380' },
      { name: 'demo-2', peerURL: 'https://adopted-from-elsewhere:2380' },
    ];
    const secure = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.pod(ordinal, { tls: TLS }),
      anObservedCluster(3),
    );
    assert.deepEqual(await namesIn(secure.withStatusFields({ members })), [
      'demo-0.demo-peer.default.svc.cluster.local',
      'demo-1.demo-peer.default.svc.corp.internal',
      'demo-2.demo-peer.default.svc.cluster.local',
    ]);
  });
});
