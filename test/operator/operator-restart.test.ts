/** How a newly started operator handles a status that another operator wrote. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterStatus } from '../../src/api/types/cluster-status.ts';
import { clusterEvents } from '../../src/operator/cluster/status/events/cluster-events.ts';
import { formed } from '../support/member-view-fixture.ts';
import { aNewCluster } from '../support/observed-cluster-fixture.ts';
import { aRow } from '../support/observed-objects-fixture.ts';

/** Written while the seed was forming the cluster, before its ID was recorded. */
const WHILE_FORMING: EtcdClusterStatus = {
  phase: 'Creating',
  size: 1,
  members: [{ name: 'demo-0', id: 'a0', role: 'Leader', ready: false, peerURL: aRow(0).peerUrl }],
};

describe('a member that was listed while its cluster was forming', () => {
  it('is not reported as removed before the next operator has a report from its agent', () => {
    const world = aNewCluster(1)
      .recorded(formed())
      .pod(0, { agent: { kind: 'never' } })
      .after(WHILE_FORMING);
    const events = clusterEvents(WHILE_FORMING, world.status).map(({ reason }) => reason);
    assert.ok(!events.includes('MemberLeft'), events.join());
  });
});
