/**
 * Runs the commands of docs/quickstart.md as written, and checks their results.
 *
 * The section "Before you begin" is skipped. It creates a kind cluster and installs the operator and the plugin, and
 * the suite provides all three. Only fenced blocks are run, so the inline `kind delete cluster` is skipped too.
 */

import assert from 'node:assert/strict';
import { openPage } from './manual-page.ts';
import { assertInvariants } from './oracle.ts';
import { clusterOf, type TestCluster } from './test-cluster.ts';
import type { Testbed } from './testbed.ts';

const SKIPPED_SECTION = 'Before you begin';

export const PLAIN_NAMESPACE = 'a newcomer starts in a plain namespace';

export async function runQuickstart(ground: Testbed): Promise<void> {
  const { run: runSection, unrun } = openPage(ground, 'quickstart.md');
  const { view } = ground.space;
  const cluster = clusterOf(ground, ground.space, 'demo');

  const status = await runSection('Create a cluster');
  assert.match(status.join('\n'), /Running · 3 of 3 serving/);
  await cluster.untilSettled({ size: 3 });

  assert.ok((await runSection('Write and read a key')).includes('hello'));

  const [oldIds, oldClaim] = [statusMemberIds(cluster), view.claims().get('data-demo-1')];
  assert.deepEqual(listedMemberIds(await runSection('Kill a member')), oldIds);

  const healed = await runSection('Watch the cluster heal');
  assert.ok(healed.includes('hello'), 'the key is intact');
  await assertInvariants(cluster, {
    size: 3,
    warnings: [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ }],
  });
  const newIds = listedMemberIds(healed);
  assert.deepEqual(newIds, statusMemberIds(cluster));
  const replaced = [...newIds.keys()].filter((name) => newIds.get(name) !== oldIds.get(name));
  assert.deepEqual(replaced, ['demo-1'], 'the members with a new ID');
  assert.notEqual(view.claims().get('data-demo-1'), oldClaim, 'demo-1 has a new PVC');

  await runSection('Clean up');
  await view.until(
    'the cluster, its Pods and its PVCs are deleted',
    () => view.clusters().length === 0 && view.pods('demo').length === 0 && view.claims().size === 0,
  );
  assert.deepEqual(unrun(), [SKIPPED_SECTION], 'sections with commands that this test does not run');
}

/** Returns the ID of each member in the output of `etcdctl member list`, which omits leading zeros. */
function listedMemberIds(lines: readonly string[]): ReadonlyMap<string, bigint> {
  const rows = lines.join('\n').matchAll(/^([0-9a-f]+), started, ([^,]+),/gm);
  return new Map([...rows].map(([, id, name = '']) => [name, BigInt(`0x${id}`)]));
}

function statusMemberIds(cluster: TestCluster): ReadonlyMap<string, bigint> {
  return new Map((cluster.status().members ?? []).map(({ name, id }) => [name, BigInt(`0x${id}`)]));
}
