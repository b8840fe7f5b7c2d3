/** Steps that the restore tests share. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import type { EtcdClusterSpec } from '../../../src/api/types/etcd-cluster.ts';
import type { EtcdRestore } from '../../../src/api/types/etcd-restore.ts';
import { backUp, beginRestore, put } from './backup-steps.ts';
import { replacePods } from './replace-pods.ts';
import { applyCluster, type TestCluster } from './test-cluster.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

export const REPLACE = { backupName: 'good', clusterName: 'demo', restoreType: 'Replace' };
/** The keys below `shop/` in the backup `good`, and in the cluster after that backup. */
export const BACKED_UP = { 'shop/kept': 'yes' };
export const CURRENT = { ...BACKED_UP, 'shop/later': 'yes' };

export async function createBackedUpCluster(
  testbed: Testbed,
  spec: EtcdClusterSpec & { size: number },
): Promise<TestCluster> {
  const cluster = await applyCluster(testbed, { spec });
  await cluster.untilSettled({ size: spec.size });
  await put(cluster, 'shop/kept', 'yes');
  await backUp(cluster, 'good');
  await put(cluster, 'shop/later', 'yes');
  return cluster;
}

export async function readRestore({ kubectl }: TestNamespace, name: string): Promise<EtcdRestore> {
  return JSON.parse(await kubectl.must(['get', 'etcdrestore', name, '-o', 'json']));
}

/** Waits until the restore has finished, and returns its phase and reason, such as `Failed NameTaken`. */
export async function resultOf(space: TestNamespace, name: string): Promise<string> {
  const { kubectl } = space;
  await kubectl.must(['wait', 'etcdrestore', name, '--for=create']);
  const stop = AbortSignal.timeout(240_000);
  for (;;) {
    const { phase, conditions } = (await readRestore(space, name)).status ?? {};
    if (phase === 'Completed' || phase === 'Failed' || stop.aborted) {
      return `${phase} ${conditions?.[0]?.reason}`;
    }
    // kubectl can wait for only one of the two final phases.
    await kubectl.run(['wait', 'etcdrestore', name, '--for=condition=Ready', '--timeout=2s']);
  }
}

export function jobPodOf({ view }: TestNamespace, restore: string): string | undefined {
  return view.pods().find(({ name, deleting }) => name.startsWith(`${restore}-restore-`) && !deleting)?.name;
}

/** Sets the maximum number of Pods in the namespace. `undefined` removes the limit. Running Pods are not affected. */
export async function limitPods({ kubectl }: TestNamespace, pods: number | undefined): Promise<void> {
  const quota = {
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: 'pods' },
    spec: { hard: { pods } },
  };
  await kubectl.must([pods === undefined ? 'delete' : 'apply', '-f', '-'], { input: JSON.stringify(quota) });
}

/** Starts a Replace, and holds it between the cutover and the commit point: no member's Pod can be created. */
export async function holdBeforeCommit(cluster: TestCluster, name: string): Promise<void> {
  const { space } = cluster;
  await beginRestore(space, name, REPLACE);
  await space.view.until('the Job has a Pod', () => jobPodOf(space, name));
  await limitPods(space, 0);
  await space.view.until('the cutover has happened', () => space.view.record('demo')?.phase !== 'Formed');
}

/** Deletes the data of all members but the first, and waits until the status reports that. */
export async function loseQuorum(cluster: TestCluster): Promise<void> {
  await replacePods(cluster, ['demo-1', 'demo-2'], {
    claims: cluster.object().spec.storage?.medium !== 'Ephemeral',
  });
  await cluster.space.view.until('the data is reported as lost', () => messageIfTrue(cluster, 'DataLost'));
}

/** Runs the command that the condition QuorumLost recommends. */
export async function followAdvice(cluster: TestCluster): Promise<void> {
  const command = await cluster.space.view.until(
    'the status recommends a recovery',
    () => /`kubectl( [^`]* patch etcdcluster [^`]*)`/.exec(messageIfTrue(cluster, 'QuorumLost') ?? '')?.[1],
  );
  assert.equal(spawnSync('sh', ['-c', `${cluster.testbed.facts.kubectl}${command}`]).status, 0, command);
}

export function messageIfTrue({ status }: TestCluster, type: string): string | undefined {
  return status().conditions?.find((each) => each.type === type && each.status === 'True')?.message;
}
