/** Regression tests on real etcd, for sequences in which a restore returned wrong or stale data. */

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import { takeCatalogedBackup } from '../../src/jobs/backup/take-backup.ts';
import type { BackupKey } from '../../src/jobs/backup-format/encryption.ts';
import { verifyBackup } from '../../src/jobs/verify/run-restore-test.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { aKey } from '../jobs/support/backup-world.ts';
import { etcdutlOf, installedEtcd } from '../support/installed-etcd.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { restoredKeys, startLoneMember } from './lone-member.ts';
import { setEnvironment } from './server-process.ts';
import { apisOf, openClients, STORED_CLUSTER, startTestArchive } from './stored-cluster-fixture.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  const open = async (t: TestContext) => {
    const member = await startLoneMember(t, version);
    const store = createLocalDirectoryStore(aStoreDirectory());
    const target = (key?: BackupKey) => ({ store, key, compression: 'none' as const });
    return {
      ...member,
      store,
      /** Runs the archive until it has stored the revision that `write` returns. */
      archive: async (write: () => Promise<bigint>, key?: BackupKey) => {
        const archive = startTestArchive(member.clients, member.url, target(key), t.signal);
        await archive.follows;
        await archive.stored(await write());
        await archive.stop();
      },
      backUp: () =>
        takeCatalogedBackup(
          { ...member.apis, ...target(), nowMs: Date.now, onMember() {}, onProgress() {} },
          { ...STORED_CLUSTER, uid: null, generation: 1, schedule: null, clientUrls: [member.url] },
          t.signal,
        ),
      restore: (pick = {}, key?: BackupKey) => restoredKeys(t, version, target(key), pick),
    };
  };

  describe(`a restore of etcd ${version}`, () => {
    it('returns either history of a cluster that was rolled back, and never a mix', async (t) => {
      const { archive, copy, put, restore, store } = await open(t);
      await archive(() => put('base'));
      const rollBack = await copy();
      await archive(() => put('undone').then(() => put('same')));
      await rollBack();
      await put('new');
      await put('same');
      await archive(() => put('after'));
      assert.equal(await restore(), 'after base new same');
      const { histories } = await readCatalog(store, folderOf(STORED_CLUSTER), t.signal);
      assert.equal(
        await restore({ history: histories.find(({ timeline }) => timeline === 1)?.id }),
        'base same undone',
      );
    });

    it('needs only the new key after the key was replaced', async (t) => {
      const { archive, put, restore } = await open(t);
      await archive(() => put('before'), aKey('one'));
      await archive(() => put('after'), aKey('two'));
      assert.equal(await restore({}, aKey('two')), 'after before');
    });

    it('replays the changes after a single backup, and skips that backup if it is damaged', async (t) => {
      const { archive, backUp, put, restore, store } = await open(t);
      await archive(() => put('before'));
      const { stored } = await backUp();
      await archive(() => put('after'));
      assert.equal(await restore(), 'after before');
      writeFileSync(join(store.place, stored.name), 'damaged');
      assert.equal(await restore(), 'after before');
    });

    it('rejects a time at which the archive was not running', async (t) => {
      const { archive, put, restore } = await open(t);
      await archive(() => put('before'));
      await put('unseen');
      const untilMs = Date.now();
      await put('later');
      await archive(() => put('after'));
      await assert.rejects(restore({ untilMs }), {
        code: 'POINT_MISSING',
        message: /revision 2\b.*revision [345]\b/,
      });
    });

    it('replays a lease whose ID was granted again after a snapshot', async (t) => {
      const { archive, backUp, call, put, restore } = await open(t);
      const lock = () => call('lease/grant', { ID: 42, TTL: 600 }).then(() => put('lock', 42));
      await archive(async () => {
        await lock();
        await call('lease/revoke', { ID: 42 });
        await backUp();
        await lock();
        return put('after');
      });
      assert.equal(await restore(), 'after lock');
    });

    it('replays the changes in a restore test, which fails if a segment is damaged', async (t) => {
      const { archive, put, store } = await open(t);
      await archive(() => put('a'));
      await archive(() => put('b'));
      const programs = {
        etcd: await installedEtcd(version, t.signal),
        etcdutl: await etcdutlOf(version, t.signal),
      };
      const verify = () =>
        verifyBackup(
          { store, key: undefined, programs, clock: systemClock },
          { kind: 'newest', folder: folderOf(STORED_CLUSTER) },
          version,
          aStoreDirectory(),
          t.signal,
        );
      assert.equal((await verify()).revision, 3n);
      const [history] = (await readCatalog(store, folderOf(STORED_CLUSTER), t.signal)).histories;
      const segment = join(store.place, history?.segments[0]?.name ?? '');
      writeFileSync(segment, 'damaged');
      await assert.rejects(verify, { code: /^(CHANGES_UNREADABLE|BACKUP_DAMAGED)$/ });
      rmSync(segment);
      await assert.rejects(verify, { code: 'POINT_MISSING' });
    });
  });

  describe(`a store that commit c71bb81 wrote, restored into etcd ${version}`, () => {
    const store = createLocalDirectoryStore(join(import.meta.dirname, 'format-1-store'));
    const keys = {
      plain: undefined,
      compressed: undefined,
      encrypted: aKey('one'),
      rotated: aKey('two', 'one'),
    };
    for (const [name, key] of Object.entries(keys)) {
      it(`has the snapshot and every change: ${name}`, async (t) => {
        const restore = (pick: object) =>
          restoredKeys(t, version, { store, key }, { folder: `team/${name}/`, ...pick });
        assert.equal(await restore({}), 'base first second');
        assert.equal(await restore({ untilRevision: 3 }), 'base first');
        assert.equal(await restore({ untilMs: Date.parse('2026-12-26T13:18:56.200Z') }), 'base first');
      });
    }
  });

  it(`connects to etcd ${version} directly although proxy variables are set`, async (t) => {
    const { url } = await startLoneMember(t, version);
    // Nothing listens on this port of the member's address.
    const proxy = url.replace(':2379', ':3128');
    setEnvironment(t, {
      https_proxy: proxy,
      http_proxy: proxy,
      grpc_proxy: proxy,
      no_proxy: '',
      no_grpc_proxy: '',
    });
    const clients = openClients();
    t.after(() => clients.close());
    assert.equal((await apisOf(clients).maintenance.status(url, t.signal)).kind, 'answered');
  });
}
