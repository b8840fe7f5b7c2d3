import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { followAgents } from '../../../src/operator/cluster/controller.ts';
import type { FollowedPod } from '../../../src/operator/cluster/observe/agent-status-poller.ts';
import { type AnObservedCluster, anObservedCluster } from '../../support/observed-cluster-fixture.ts';

const TLS = { client: 'tls', peer: 'tls' } as const;

/** Returns the TLS names under which agents are polled, and checks that a certificate is loaded only for TLS. */
async function namesIn({ observed }: AnObservedCluster): Promise<readonly (string | undefined)[]> {
  let followed: readonly FollowedPod[] = [];
  let ensured = 0;
  const deps = {
    agents: {
      follow: (pods: readonly FollowedPod[]) => {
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
  const place = { namespace: 'default', name: 'demo' };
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
