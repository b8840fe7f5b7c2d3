import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import type { LocalCluster } from '../../../src/playground/local/local-cluster.ts';
import {
  aLocalCluster,
  hasLoggedMessage,
  script,
  temporaryFolder,
} from '../../support/local-cluster-fixture.ts';

async function uidsOf(cluster: LocalCluster): Promise<readonly string[]> {
  return (await cluster.snapshot()).members.map((member) => member.podUid);
}

describe('a state directory', () => {
  it('preserves the size, Pods, addresses and volumes across a restart', async (t) => {
    const folder = temporaryFolder(t);
    const first = await aLocalCluster(t, { folder, size: 2, name: 'shop' });
    await first.journal.until(() => hasLoggedMessage(first.journal, 1, 'gate answered'));
    first.cluster.scale(3);
    await first.journal.until(() => hasLoggedMessage(first.journal, 2, 'gate answered'));
    const uids = await uidsOf(first.cluster);
    await first.cluster.stop();
    const second = await aLocalCluster(t, { folder });
    await second.journal.until(() => hasLoggedMessage(second.journal, 2, 'gate answered'));
    assert.deepEqual(await uidsOf(second.cluster), uids);
    assert.equal(second.cluster.template.block, first.cluster.template.block);
    assert.equal((await second.cluster.snapshot()).name, 'shop');
  });

  it('allows only one supervisor at a time', async (t) => {
    const { cluster } = await aLocalCluster(t);
    const { folder } = cluster.template.paths;
    await assert.rejects(aLocalCluster(t, { folder }), {
      code: 'CLUSTER_RUNNING',
      message: new RegExp(`${folder} .*process ${process.pid}.*quorate down`),
    });
  });

  it('takes over a lock whose process has exited, and a lock that is corrupt', async (t) => {
    const folder = temporaryFolder(t);
    for (const lock of ['{"pid":1,"startTicks":123456789012}', 'x']) {
      writeFileSync(pathsOf(folder).lockFile, lock);
      const { cluster } = await aLocalCluster(t, { folder, size: 0 });
      await cluster.stop();
    }
  });

  it('uses a new etcd version for new Pods only, and saves it', async (t) => {
    const folder = temporaryFolder(t);
    const { cluster, journal } = await aLocalCluster(t, { folder, size: 2, etcdVersion: '3.5.35' });
    await journal.until(() => [0, 1].every((ordinal) => hasLoggedMessage(journal, ordinal, 'gate answered')));
    const runs = async (each: LocalCluster): Promise<readonly unknown[]> =>
      (await each.snapshot()).members.map(({ word }) =>
        word.kind === 'answers' ? word.status.etcd.version : word.kind,
      );
    await cluster.setEtcdVersion('3.6.16', t.signal);
    assert.deepEqual(await runs(cluster), ['3.5.35', '3.5.35']);
    await cluster.deletePod(0);
    // Do not wait for the gate, because on a busy machine the first agent may have answered one etcd twice.
    await journal.until(() => hasLoggedMessage(journal, 0, 'agent started', 2));
    assert.deepEqual(await runs(cluster), ['3.6.16', '3.5.35']);
    assert.equal(cluster.template.etcdVersion, '3.6.16');
    await assert.rejects(cluster.setEtcdVersion('3.4.1', t.signal), { code: 'ETCD_UNSUPPORTED' });
    await cluster.stop();
    const { cluster: later } = await aLocalCluster(t, { folder, size: 0 });
    assert.equal(later.template.etcdVersion, '3.6.16');
  });

  it('rejects settings that differ from those of its cluster', async (t) => {
    const folder = temporaryFolder(t);
    const { cluster } = await aLocalCluster(t, { folder, size: 0 });
    await cluster.stop();
    await assert.rejects(aLocalCluster(t, { folder, name: 'other' }), {
      code: 'STATE_MISMATCH',
      message: new RegExp(`name .*${folder} is demo, not other`),
    });
    await assert.rejects(aLocalCluster(t, { folder, etcdVersion: '3.7.3' }), { code: 'STATE_MISMATCH' });
  });

  for (const file of ['cluster.json', 'api.json']) {
    for (const [what, damage] of [
      ['truncated', (path: string) => writeFileSync(path, readFileSync(path, 'utf8').slice(0, 40))],
      ['empty', (path: string) => writeFileSync(path, '')],
      ['a list', (path: string) => writeFileSync(path, '[]')],
    ] as const) {
      it(`is left unchanged if its ${file} is ${what}`, async (t) => {
        const folder = temporaryFolder(t);
        const { cluster } = await aLocalCluster(t, { folder, size: 0 });
        await cluster.stop();
        const path = join(folder, file);
        damage(path);
        const before = readFileSync(path, 'utf8');
        await assert.rejects(aLocalCluster(t, { folder }), (error: Error & { code?: string }) => {
          assert.equal(error.code, 'STATE_UNREADABLE');
          assert.match(error.message, /^[^\n]+\.json cannot be read \([^\n]+\); repair [^\n]+$/);
          return true;
        });
        assert.equal(readFileSync(path, 'utf8'), before);
      });
    }
  }

  it('does not get a new cluster if only the API state is missing', async (t) => {
    const folder = temporaryFolder(t);
    const { cluster } = await aLocalCluster(t, { folder, size: 0 });
    await cluster.stop();
    rmSync(pathsOf(folder).apiFile);
    await assert.rejects(aLocalCluster(t, { folder }), { code: 'STATE_UNREADABLE' });
  });

  it('must be writable, and short enough for a socket', async (t) => {
    const file = script(t, '');
    await assert.rejects(aLocalCluster(t, { folder: join(file, 'state') }), { code: 'STATE_UNWRITABLE' });
    const long = join(temporaryFolder(t), 'x'.repeat(100));
    await assert.rejects(aLocalCluster(t, { folder: long }), { code: 'STATE_PATH_TOO_LONG' });
  });

  it('starts with an Unformed formation record, with the learner limit of its etcd version', async (t) => {
    for (const [etcdVersion, maxLearners] of [
      ['3.5.35', 1],
      ['3.6.16', 8],
    ] as const) {
      const { cluster } = await aLocalCluster(t, { etcdVersion, size: 0 });
      const response = await fetch(
        `${cluster.template.apiUrl}/api/v1/namespaces/default/configmaps/demo-formation`,
      );
      const { data } = JSON.parse(await response.text());
      const { clusterUid, ...record } = JSON.parse(data.record);
      assert.deepEqual(record, { format: 1, phase: 'Unformed', generation: 1, maxLearners });
      assert.match(clusterUid, /^[0-9a-f-]{36}$/);
    }
  });

  it('is not created for an unsupported etcd version or size', async (t) => {
    await assert.rejects(aLocalCluster(t, { etcdVersion: '2.3.8' }), { code: 'ETCD_UNSUPPORTED' });
    await assert.rejects(aLocalCluster(t, { size: 12 }), { code: 'SIZE_INVALID' });
  });
});
