import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { blockToTry, pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import {
  openState,
  removeState,
  saveApiState,
  saveClusterFile,
} from '../../../src/playground/local/state-directory.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';

test('a partly removed cluster cannot be opened, and its removal can be repeated', async (t) => {
  const paths = pathsOf(temporaryFolder(t));
  const { file, api } = openState(paths, {}, 0);
  saveApiState(paths, api);
  saveClusterFile(paths, { ...file, block: blockToTry(1, 0) });
  await assert.rejects(removeState({ ...paths, volumes: 'an invalid\0path' }));
  assert.throws(() => openState(paths, {}, 0), { code: 'STATE_UNREADABLE' });
  assert.ok(existsSync(paths.clusterFile), '`quorate down --purge` needs this file');
  await removeState(paths);
  assert.ok(!existsSync(paths.folder));
});
