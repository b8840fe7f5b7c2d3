import assert from 'node:assert/strict';
import { it } from 'node:test';
import { snapshotDocumentsOf, storeDocument } from '../../../src/jobs/backup-format/cluster-documents.ts';
import { inspectBackup } from '../../../src/jobs/restore/inspect-backup.ts';
import { withVersionOfBackup } from '../../../src/resources/restore/cluster-template.ts';
import { aKey, BackupWorld, FOLDER } from '../support/backup-world.ts';
import { aRunningArchive } from '../support/running-archive.ts';

const NEVER = new AbortController().signal;

async function inspect({ store, key }: BackupWorld, pick: object = {}) {
  const deps = { store, key, toleratesGaps: false };
  return (await inspectBackup(deps, { kind: 'newest', folder: FOLDER, ...pick }, NEVER)) ?? assert.fail();
}

/** Changes the spec and the root password, as a backup Pod sees that. */
async function change(world: BackupWorld, spec: Record<string, unknown>, password: string): Promise<void> {
  world.jump(60_000);
  const { store, key } = world;
  const secrets = { root: { data: { password: btoa(password) } } };
  const place = { store, key, folder: FOLDER, clusterUid: world.cluster.uid };
  await storeDocument(place, 'spec', () => spec, NEVER, world.nowMs);
  await storeDocument(place, 'secrets', () => secrets, NEVER, world.nowMs);
  world.documents = () => snapshotDocumentsOf({ spec, secrets }, key, world.nowMs);
}

it('gives the spec of the restored point and the newest Secrets, and needs no older object', async () => {
  const world = new BackupWorld();
  world.key = aKey('a');
  await change(world, { size: 1 }, 'first');
  const { stored } = await world.backUp();
  const untilMs = world.nowMs;
  await change(world, { size: 3 }, 'second');

  const read = async (pick?: object) => {
    const found = await inspect(world, pick);
    return [
      (await found.readSpec())?.['size'],
      atob((await found.readSecrets())?.['root']?.data['password'] ?? ''),
    ];
  };
  assert.deepEqual(await read(), [3, 'second']);
  assert.deepEqual(await read({ untilMs }), [1, 'second']);
  assert.deepEqual(await read({ kind: 'named', name: stored.name }), [1, 'second']);

  await world.backUp();
  for (const name of [...world.memory.objects.keys()].filter((each) => each.includes('/clusters/'))) {
    world.memory.objects.delete(name);
  }
  assert.deepEqual(await read(), [3, 'second']);
  assert.ok(![...world.memory.objects.values()].some(({ bytes }) => bytes.includes(btoa('second'))));
});

it('gives the backup before an upgrade its own etcd version, although the spec names the next one', async () => {
  const world = new BackupWorld();
  await change(world, { version: 'v3.7.3' }, '');
  const { stored } = await world.backUp(null);
  assert.deepEqual(await (await inspect(world, { kind: 'named', name: stored.name })).readSpec(), {
    version: 'v3.6.16',
  });
  assert.deepEqual(await (await inspect(world)).readSpec(), { version: 'v3.7.3' });
});

it('changes the image with the version, and never names a version older than the backup', () => {
  const image = (name: string) => withVersionOfBackup({ image: name }, '3.5.35', false)['image'];
  assert.equal(
    image('registry.example:5000/etcd:v3.6.16-arm64@sha256:00'),
    'registry.example:5000/etcd:v3.5.35-arm64',
  );
  assert.equal(image('registry.example/etcd:stable'), undefined);
  assert.deepEqual(withVersionOfBackup({ version: 'v3.5.35' }, '3.6.16', true), { version: 'v3.6.16' });
  assert.deepEqual(withVersionOfBackup({}, '3.4.16', false), {});
});

it('does not date the data by changes that arrived late', async (t) => {
  const world = await aRunningArchive(t);
  await world.put('on time');
  await world.stopArchive();
  world.etcd.put('late', 'x');
  const writtenMs = world.nowMs;
  world.jump(3_600_000);
  await world.startArchive();
  const { selection, newestMs } = await inspect(world);
  assert.equal(selection?.revision, 3);
  assert.ok(
    newestMs <= writtenMs && newestMs > writtenMs - 5_000,
    `${writtenMs - newestMs} ms before the write`,
  );
});
