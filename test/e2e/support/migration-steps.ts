/** Steps and checks that the migration tests share. */

import assert from 'node:assert/strict';
import { bareContainer, barePod } from './bare-pod.ts';
import { type Layout, PLAIN_SET, startForeignEtcd } from './foreign-etcd.ts';
import { openPage } from './manual-page.ts';
import { runPlanPreparations } from './printed-plan.ts';
import { applyCluster, clusterOf } from './test-cluster.ts';
import type { Testbed } from './testbed.ts';
import type { Clients } from './unchanged-clients.ts';

export const TARGET = 'my-etcd';

/** Returns the cluster ID and the members, as `ID NAME`, in the output of `member list -w json`. */
export async function membershipOf(
  etcdctl: (...args: string[]) => Promise<string>,
): Promise<{ readonly clusterId: string; readonly members: readonly string[] }> {
  const output = await etcdctl('member', 'list', '-w', 'json');
  // The IDs do not fit in a number.
  const { header, members } = JSON.parse(
    output.replaceAll(/"(ID|cluster_id)":(\d+)/g, (_, key, id) => `"${key}":"${BigInt(id).toString(16)}"`),
  );
  return {
    clusterId: header.cluster_id,
    members: members.map(({ ID, name }: { ID: string; name?: string }) => `${name} ${ID}`).toSorted(),
  };
}

export function untilState({ space }: Testbed, ...states: readonly string[]): Promise<unknown> {
  const stateOf = () => space.view.cluster(TARGET)?.status?.migration?.state ?? '';
  return space.view.until(
    `the migration is in ${states.join(' or ')}`,
    () => states.includes(stateOf()),
    300_000,
  );
}

/** Starts a source without TLS, and migrates it until the pause. `place` has the namespace of the source. */
export async function pauseMigration(
  testbed: Testbed,
  size: 1 | 3,
  place = testbed.space,
  layout: Partial<Layout> = {},
) {
  const source = await startForeignEtcd({ ...testbed, space: place }, { ...PLAIN_SET, size, ...layout });
  const before = await membershipOf(source.etcdctl);
  const migration = { endpoints: [`http://etcd.${place.namespace}.svc:2379`], skipBackup: true };
  const cluster = await applyCluster(testbed, { name: TARGET, spec: { migration, security: {} } });
  await untilState(testbed, 'Paused');
  return { source, before, cluster };
}

/** Opens the migration page for a source, and runs the plan and the commands that it prints before `kubectl apply`. */
export async function planByPage(testbed: Testbed, section: string, variables: Record<string, string> = {}) {
  const page = openPage(testbed, 'how-to/migrating.md', section);
  const run = (heading: string) => page.run(heading, variables);
  const lines = await run('Check the source');
  testbed.note(lines.slice(0, 24).join('\n'));
  await runPlanPreparations(testbed, lines);
  return { run };
}

export function editMigration({ space }: Testbed, migration: object): Promise<string> {
  const patch = JSON.stringify({ spec: { migration } });
  return space.kubectl.must(['patch', 'etcdcluster', TARGET, '--type=merge', '-p', patch]);
}

/** Waits until the status or the migration has such a message, and returns the commands in it. */
export async function untilMessage({ space }: Testbed, pattern: RegExp): Promise<readonly string[]> {
  const find = () => {
    const { message = '', migration } = space.view.cluster(TARGET)?.status ?? {};
    return [migration?.message ?? '', message].find((text) => pattern.test(text));
  };
  const text = await space.view.until(`the status matches ${pattern}`, find, 180_000);
  return [...text.matchAll(/`(kubectl [^`]+)`/g)].map(([, command = '']) => command);
}

/** Stops each member that the status names, as a user does, until the migration has completed. */
export async function stopNamedMembers(
  { space }: Testbed,
  stop: (member: string) => Promise<unknown>,
): Promise<void> {
  const statusOf = () => space.view.cluster(TARGET)?.status?.migration;
  for (let last: string | undefined; ; ) {
    const isNew = () => statusOf()?.state === 'Completed' || (statusOf()?.memberToStop ?? last) !== last;
    await space.view.until('a member is named, or the migration has completed', isNew, 300_000);
    last = statusOf()?.memberToStop;
    if (last === undefined) {
      return;
    }
    await stop(last);
  }
}

/** Checks that the EtcdCluster is the cluster that the source was, and that the clients have noticed nothing. */
export async function assertMoved(testbed: Testbed, clusterId: string, clients: Clients): Promise<void> {
  const cluster = clusterOf(testbed, testbed.space, TARGET);
  await cluster.untilSettled({ size: 3 }, 300_000);
  await clients.finish();
  const after = await membershipOf(clients.etcdctl);
  assert.equal(after.clusterId, clusterId);
  assert.equal(cluster.status().clusterID, clusterId);
  assert.deepEqual(
    after.members.map((member) => member.split(' ')[0]),
    [0, 1, 2].map((ordinal) => `${TARGET}-${ordinal}`),
  );
}

/** Returns a file from the volume of the source, packed with gzip. */
export async function readFromVolume({ space, facts }: Testbed, path: string): Promise<Buffer> {
  const program = `process.stdout.write(require('node:zlib').gzipSync(require('node:fs').readFileSync('/volume/${path}')).toString('base64'))`;
  const reader = {
    ...bareContainer('read', facts.image, ['/usr/local/bin/node', '-e', program]),
    volumeMounts: [{ name: 'data', mountPath: '/volume' }],
  };
  const pod = barePod('read', {
    containers: [reader],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-etcd-0' } }],
  });
  await space.kubectl.must(['create', '-f', '-'], { input: JSON.stringify(pod) });
  await space.view.until(
    'the file was read',
    () => space.view.pod('read')?.containers[0]?.state === 'terminated',
  );
  return Buffer.from(await space.kubectl.must(['logs', 'read']), 'base64');
}
