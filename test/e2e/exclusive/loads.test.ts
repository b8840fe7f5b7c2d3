/** Ordinary loads on a cluster with the default resources. These tests need a cluster without TLS. */

import assert from 'node:assert/strict';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { put } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { callEtcd } from '../support/etcd-request.ts';
import type { Load } from '../support/loader-program.ts';
import { assertInvariants } from '../support/oracle.ts';
import { PROGRAM_PORT, startProgram } from '../support/program-pod.ts';
import { replacePods } from '../support/replace-pods.ts';
import { resourcesWith } from '../support/resources.ts';
import { seconds } from '../support/seconds.ts';
import { openTerminal } from '../support/terminal.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

const storage = { size: '10Gi' };
const MINUTE_MS = 60_000;

e2eTest('F65: the defaults survive continuous writes of 100 kB values', { minutes: 10 }, async (testbed) => {
  const cluster = await applyCluster(testbed, { spec: { size: 1, storage } });
  await cluster.untilSettled({ size: 1 });

  assert.equal(
    await load(cluster, { writes: 15_000, keys: 20, valueBytes: 100_000, compactEvery: 200 }),
    'done',
  );
  await assertInvariants(cluster, { size: 1 });
});

e2eTest(
  'F65: a defragmentation that exceeds the memory limit is not repeated',
  { minutes: 15 },
  async (testbed) => {
    const resources = resourcesWith({}, '512Mi');
    const etcd = { quotaBackendBytes: 600_000_000 };
    const cluster = await applyCluster(testbed, { spec: { size: 1, storage, resources, etcd } });
    const { view, namespace } = cluster.space;
    await cluster.untilSettled({ size: 1 });

    const result = await load(cluster, { writes: 12_000, keys: 8_000, valueBytes: 60_000 });
    assert.match(result, /database space exceeded/);

    // The agent tries one defragmentation as soon as the alarm is raised.
    const member = await view.until('the status reports the OOM kill', () =>
      cluster
        .status()
        .members?.find(({ reason, lastOOMKillTime }) => reason === 'OutOfMemory' && lastOOMKillTime),
    );
    testbed.note(member.message ?? '');
    const { header } = JSON.parse(await callEtcd(cluster, '/v3/maintenance/status', {}));
    await callEtcd(cluster, '/v3/kv/compaction', { revision: header.revision });

    const terminal = openTerminal(testbed, testbed.folder);
    assert.match(
      await terminal.type(`kubectl etcd -n ${namespace} doctor demo; true`),
      /demo-0 was OOMKilled/,
    );
    assert.equal(view.pod('demo-0')?.containers.find(({ name }) => name === 'etcd')?.restarts, 1);

    await cluster.edit({ resources: resourcesWith({}, '3Gi') });
    await cluster.untilSettled({ size: 1 }, 5 * MINUTE_MS);
    await put(cluster, 'small', 'again');
  },
);

e2eTest(
  'a member with a million keys is replaced while a client writes',
  { minutes: 40 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1, storage } });
    const { view } = cluster.space;
    await cluster.untilSettled({ size: 1 });
    assert.equal(await load(cluster, { writes: 1e6, keys: 1e6, valueBytes: 1_000, batch: 125 }), 'done');
    const { dbSize } = JSON.parse(await callEtcd(cluster, '/v3/maintenance/status', {}));
    assert.ok(dbSize > 1.3e9, `the database has only ${dbSize} bytes`);

    await cluster.edit({ size: 3 });
    testbed.note(
      `${dbSize} bytes; scaled to 3 in ${seconds(await cluster.untilSettled({ size: 3 }, 12 * MINUTE_MS))}`,
    );
    const writer = await startWriter(cluster);
    const lost = cluster.leader() === 'demo-2' ? 'demo-1' : 'demo-2';
    const progress = new Set<string>();
    view.onSeen(() => {
      const { message = '' } = cluster.status().members?.find(({ name }) => name === lost) ?? {};
      progress.add(/receiving the database.*: (\d+ MB) of about/.exec(message)?.[1] ?? 'other');
    });

    await writer.section('replacement');
    await replacePods(cluster, [lost], { claims: true });
    testbed.note(`replaced in ${seconds(await cluster.untilSettled({ size: 3 }, 12 * MINUTE_MS))}`);
    testbed.note(`progress in the status: ${[...progress].join(', ')}`);
    assert.ok(progress.size > 2);

    await writer.finish();
    const restarts = cluster
      .pods()
      .flatMap(({ containers }) => containers.filter((each) => each.restarts > 0));
    assert.deepEqual(restarts, []);
  },
);

/** Writes `plan` from a Pod. Returns `done`, or the error that ended the load. */
async function load(cluster: TestCluster, plan: Load): Promise<string> {
  const { testbed, space } = cluster;
  await startProgram(cluster, {
    pod: 'loader',
    files: ['loader-program.ts', 'gateway-client.ts'],
    environment: { HOST: `demo-0.demo-peer.${space.namespace}:2379`, LOAD: JSON.stringify(plan) },
    probePath: '/',
  });

  const place = { namespace: space.namespace, pod: 'loader', port: PROGRAM_PORT };
  for (; ; await pause(1_000, testbed.signal)) {
    testbed.signal.throwIfAborted();
    const answer = await testbed.access.askPod(place, { method: 'GET', path: '/' }, testbed.signal);
    const { result } = answer.kind === 'answered' && answer.status === 200 ? JSON.parse(answer.body) : {};
    if (result !== undefined) {
      return result;
    }
  }
}
