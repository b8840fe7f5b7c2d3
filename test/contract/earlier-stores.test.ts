/**
 * Restores the stores in `earlier-stores/`, which the code of the named commits wrote from etcd 3.5. Each `points.json`
 * has the time and the keys of some revisions, as the cluster reported them.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { aKey } from '../jobs/support/backup-world.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { restoredData } from './lone-member.ts';

for (const commit of ['c71bb81', 'd8f18d8e', '1c216ef3']) {
  for (const version of TRIED_ETCD_VERSIONS) {
    it(`restores a store of ${commit} into etcd ${version}, to a revision, a time and its end`, async (t) => {
      const folder = join(import.meta.dirname, 'earlier-stores', commit);
      const [first, second, last] = JSON.parse(readFileSync(join(folder, 'points.json'), 'utf8'));
      const source = { store: createLocalDirectoryStore(folder), key: aKey('a') };
      for (const [pick, point] of [
        [{ untilRevision: first.revision }, first],
        [{ untilMs: Date.parse(first.time) }, first],
        [{ untilMs: Date.parse(second.time) }, second],
        [{}, last],
      ]) {
        const { revision, keyValues, client } = await restoredData(t, version, source, pick);
        const keys = keyValues.map(
          ({ key, value, mod_revision, version, lease }) =>
            `${key}=${value} ${mod_revision} ${version} ${lease}`,
        );
        assert.deepEqual([Number(revision), keys], [point.revision, point.keys]);
        assert.equal((await client.leaseTimeToLive(7n, {})).grantedTTL, '7200');
      }
    });
  }
}
