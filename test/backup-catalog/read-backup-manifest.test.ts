/** Tests which locations a manifest can be read from. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { formatManifest } from '../../src/backup-catalog/manifest.ts';
import { manifestNameOf, readManifest } from '../../src/backup-catalog/read-backup-manifest.ts';
import { BackupWorld } from '../jobs/support/backup-world.ts';

it('reads a copied manifest, unless the copy is in the directory of another history', async () => {
  const world = new BackupWorld();
  const manifest = await world.backUp();
  const file = manifestNameOf(manifest).split('/').at(-1);
  const readCopy = (directory: string) => {
    const bytes = Buffer.from(formatManifest(manifest));
    world.memory.objects.set(`${directory}${file}`, { bytes, modifiedAtMs: 0 });
    return readManifest(world.store, `${directory}${file}`, AbortSignal.timeout(10_000));
  };
  for (const directory of ['copy/', 'elsewhere/demo/a1/snapshots/']) {
    assert.ok((await readCopy(directory)).stored.name.startsWith(directory));
  }
  await assert.rejects(readCopy('elsewhere/demo/b2/snapshots/'), {
    code: 'BACKUP_DAMAGED',
    message: new RegExp(`of another backup; restore ${manifest.stored.name} instead`),
  });
});
