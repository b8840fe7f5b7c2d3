import assert from 'node:assert/strict';
import { it } from 'node:test';
import { planFirstRecord } from '../../src/chart/plan-first-record.ts';
import { etcdIdOfHex } from '../../src/model/member.ts';
import { type AnObservedCluster, anObservedCluster } from '../support/observed-cluster-fixture.ts';

const id = (hex: string) => etcdIdOfHex(hex) ?? assert.fail(hex);
const holding = (clusterId: string) => ({
  isEmpty: false,
  data: { clusterId: id(clusterId), memberId: id('1'), generation: 2, maxLearners: 1 },
});
const EMPTY = [0, 1, 2].reduce(
  (cluster, ordinal) => cluster.withAgentStatus(ordinal, { isEmpty: true, data: null }),
  anObservedCluster(),
);
const plan = (cluster: AnObservedCluster) => planFirstRecord(cluster.observed, 'uid');

it('a new cluster is allowed only if every volume is known to be empty', () => {
  assert.partialDeepStrictEqual(plan(EMPTY), { phase: 'Unformed' });
  assert.match(String(plan(EMPTY.withoutPod(2))), /Waiting for the agents.*demo-2/);
  assert.match(String(plan(EMPTY.withUnreachableAgents(1))), /demo-1/);
  assert.match(String(plan(EMPTY.withAgentStatus(0, { isEmpty: false, data: null }))), /demo-0/);
  assert.match(String(plan(EMPTY.withClaims(0, 1, 2, 3))), /may hold data: data-demo-3/);
});

it('the data of one cluster is adopted, and that of two clusters is not', () => {
  const one = EMPTY.withAgentStatus(1, holding('a'));
  assert.partialDeepStrictEqual(plan(one), { phase: 'Formed', clusterId: id('a'), generation: 2 });
  assert.match(String(plan(one.withAgentStatus(2, holding('b')))), /different clusters/);
});

it('the data of an unmanaged etcd is adopted only if all volumes are read and agree', () => {
  const listing = (...lists: readonly string[]) =>
    lists.reduce((cluster, list, ordinal) => {
      const member = { memberId: id(String(ordinal + 1)), members: [...list].map(id) };
      const data = { clusterId: id('a'), generation: null, maxLearners: null, ...member };
      return cluster.gated(ordinal, 'FormationUnknown', { data, lastEntry: { term: '2', index: '9' } });
    }, anObservedCluster());
  assert.partialDeepStrictEqual(plan(listing('123', '123', '123')), { phase: 'Formed' });
  assert.match(String(plan(listing('1', '123', '123'))), /list of demo-1, demo-2 differs/);
  assert.match(String(plan(listing('123', '123', '123').withClaims(0, 1, 2, 3))), /Waiting for demo-3/);
});
