import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { createBitnamiFilesUpdater } from '../../../src/agent/act/update-bitnami-files.ts';
import { aMember, aQuorum, memberId, running } from '../../support/member-view-fixture.ts';

async function openVolume(t: TestContext) {
  const volume = await mkdtemp(join(tmpdir(), 'quorate-volume-'));
  t.after(() => rm(volume, { recursive: true }));
  await mkdir(join(volume, 'data'));
  const update = createBitnamiFilesUpdater(volume, { warn: () => assert.fail('a warning was logged') });
  return {
    volume,
    /** Returns the files after an observation with these members. */
    observe: async (...members: ReturnType<typeof aMember>[]) => {
      await update({ etcd: running(), voters: aQuorum(members) });
      return (await readdir(volume, { recursive: true })).toSorted();
    },
  };
}

it('the log of a removal, for which Bitnami’s scripts erase the data, stays only until the member votes', async (t) => {
  const { volume, observe } = await openVolume(t);
  await writeFile(join(volume, 'member_removal.log'), 'any');
  assert.deepEqual(await observe(aMember(0)), ['data', 'member_removal.log']);
  assert.deepEqual(await observe(aMember(0), aMember(1, { isLearner: true })), [
    'data',
    'member_removal.log',
  ]);
  assert.deepEqual(await observe(aMember(0), aMember(1)), ['data', 'data/member_id']);
  assert.equal(await readFile(join(volume, 'data', 'member_id'), 'utf8'), `${memberId(1)}\n`);
});

it('other volumes get no files for Bitnami’s scripts', async (t) => {
  const { observe } = await openVolume(t);
  assert.deepEqual(await observe(aMember(0), aMember(1)), ['data']);
});
