import assert from 'node:assert/strict';
import { it } from 'node:test';
import { snapshotDocumentsOf, storeDocument } from '../../../src/jobs/backup-format/cluster-documents.ts';
import { inspectBackup } from '../../../src/jobs/restore/inspect-backup.ts';
import { withRunningVersion, withVersionOfBackup } from '../../../src/resources/restore/cluster-template.ts';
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
  const numbers = {
    spec: (await storeDocument(place, 'spec', () => spec, NEVER, world.nowMs)).number,
    secrets: (await storeDocument(place, 'secrets', () => secrets, NEVER, world.nowMs)).number,
  };
  world.documents = () => snapshotDocumentsOf({ spec, secrets, numbers }, key, world.nowMs);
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

it('uses a change that an earlier release has numbered by counting', async () => {
  const world = new BackupWorld();
  await change(world, { size: 1 }, '');
  world.jump(86_400_000);
  await world.backUp();
  const place = { store: world.store, key: undefined, folder: FOLDER, clusterUid: world.cluster.uid };
  await storeDocument(place, 'spec', () => ({ size: 3 }), NEVER, 0);
  assert.deepEqual(await (await inspect(world)).readSpec(), { size: 3 });
});

it('gives a point after an upgrade the new version, although its snapshot is from before', async (t) => {
  const world = await aRunningArchive(t);
  await change(world, { version: 'v3.6.16' }, '');
  await world.backUp(null);
  const before = await world.put('before');
  await change(world, { version: 'v3.7.3' }, '');
  const after = await world.put('after');
  assert.deepEqual(await (await inspect(world, { untilRevision: before })).readSpec(), {
    version: 'v3.6.16',
  });
  assert.deepEqual(await (await inspect(world, { untilRevision: after })).readSpec(), { version: 'v3.7.3' });
});

it('stores the version and the image that run, until the upgrade has finished', () => {
  const [old, next] = [
    { version: 'v3.5.35', image: 'etcd@sha256:35' },
    { version: 'v3.6.16', image: 'etcd@sha256:16', size: 3 },
  ];
  assert.deepEqual(withRunningVersion(next, '3.5.35', old), { ...old, size: 3 });
  assert.deepEqual(withRunningVersion(next, '3.6.16', old), next);
  assert.deepEqual(withRunningVersion({ version: 'v3.6.16' }, '3.5.35', undefined), { version: 'v3.5.35' });
});

it('gives the backup of an earlier release its own etcd version, although the spec names the next one', async () => {
  const world = new BackupWorld();
  await change(world, { version: 'v3.7.3' }, '');
  world.documents = undefined;
  const { stored } = await world.backUp(null);
  assert.deepEqual(await (await inspect(world, { kind: 'named', name: stored.name })).readSpec(), {
    version: 'v3.6.16',
  });
  assert.deepEqual(await (await inspect(world)).readSpec(), { version: 'v3.7.3' });
});

it('changes the tag with the version, never drops a pinned image, and never names a version older than the backup', () => {
  const image = (name: string) => withVersionOfBackup({ image: name }, '3.5.35', false)['image'];
  assert.equal(image('registry.example:5000/etcd:v3.6.16-arm64'), 'registry.example:5000/etcd:v3.5.35-arm64');
  for (const pinned of [{ image: 'etcd:stable' }, { image: 'etcd:v3.6.16@sha256:00' }]) {
    assert.deepEqual(withVersionOfBackup(pinned, '3.5.35', false), pinned);
  }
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
