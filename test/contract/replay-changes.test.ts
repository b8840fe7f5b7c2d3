/** Archives a real etcd, and restores it as the Jobs do. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { describe, it } from 'node:test';
import { createEtcd3SnapshotApi } from '../../src/adapters/etcd/etcd3-snapshot-api.ts';
import { revisionIn } from '../../src/adapters/etcd/etcdutl.ts';
import { databaseOf } from '../../src/adapters/etcd/read-offline-cluster-metadata.ts';
import { formatManifest } from '../../src/backup-catalog/manifest.ts';
import { encodeChange } from '../../src/jobs/backup-format/change-segment-codec.ts';
import { writeSegment } from '../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import { readChanges } from '../../src/jobs/continuous-backup/read-stored-changes.ts';
import { verdictOf } from '../../src/jobs/verify/run-restore-test.ts';
import { type Clock, systemClock } from '../../src/runtime/clock.ts';
import { inChunks } from '../jobs/byte-fixtures.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { aSource, dump, leasesOf } from './archived-source.ts';

const MEBIBYTE = 1024 ** 2;

const STOPPED_CLOCK: Clock = {
  ...systemClock,
  nowMs: () => 0,
  pause: async (ms, signal) => void (ms > 0 && !signal.aborted && (await once(signal, 'abort'))),
};

for (const version of TRIED_ETCD_VERSIONS) {
  describe(`etcd ${version}`, () => {
    it('a restore test compares the snapshot and the changes, with leases and authentication', async (t) => {
      const source = await aSource(t, version);
      const { client, store } = source;
      const lease = await source.grant(3_600);
      await source.put('leased', 'x', lease);
      await client.role('root').create();
      await client.user('root').create('secret');
      await client.user('root').addRole('root');
      await client.auth.authEnable();
      const { token } = await client.auth.authenticate({ name: 'root', password: 'secret' });
      client.useTokens({ get: async () => token, invalidate() {} });

      const archive = await source.archive();
      assert.match(
        verdictOf(await source.verify()).message,
        /at revision 2 matches the hash that the cluster reported\.$/,
      );
      const { manifest, stem } = (await source.history()).snapshots[0] ?? assert.fail();
      assert.ok(!(manifest instanceof Error) && manifest.etcd.hash !== null);
      const replaceManifest = async (hash: typeof manifest.etcd.hash): Promise<void> => {
        await store.remove(`${stem}.json`, t.signal);
        const text = formatManifest({ ...manifest, etcd: { ...manifest.etcd, hash } });
        await store.write(`${stem}.json`, inChunks(Buffer.from(text)), t.signal);
      };
      await replaceManifest({ ...manifest.etcd.hash, value: 1 });
      await assert.rejects(source.verify(), { code: 'BACKUP_DAMAGED' });
      await replaceManifest({
        ...manifest.etcd.hash,
        witness: { memberId: manifest.etcd.memberId, agrees: false },
      });
      await assert.rejects(source.verify(), {
        code: 'DRILL_FAILED',
        message: /differed from those of member/,
      });
      await replaceManifest(manifest.etcd.hash);

      await client.kv.compact({ revision: String(await source.put('leased', 'y', lease)) });
      let verified: Awaited<ReturnType<typeof source.verify>>;
      // On a busy machine, a hash can arrive too late for its own segment.
      do {
        await archive.stored(await source.put('last'));
        verified = await source.verify();
      } while ((verified.comparedRevision ?? 0n) < 4n);
      await archive.stop();
      assert.equal(verdictOf(verified).status, 'True');

      const { segments, clusterId } = await source.history();
      const segment = segments[0] ?? assert.fail();
      const changes = await Array.fromAsync(
        readChanges({ store, key: undefined }, clusterId, [segment], 2n, t.signal),
      );
      const forged = changes.map((change) => ({
        ...change,
        events: change.events.map((event) => ({ ...event, value: Buffer.from('z') })),
      }));
      await store.remove(segment.name, t.signal);
      await writeSegment({ store, key: undefined }, segment, clusterId, forged.map(encodeChange), t.signal);
      await assert.rejects(source.verify(), {
        code: 'BACKUP_DAMAGED',
        message: /and the later changes at revision/,
      });
    });

    it('a replay of many times the quota stays below it, and data that cannot fit is refused', async (t) => {
      const source = await aSource(t, version);
      const archive = await source.archive({ volumeBytesMin: Infinity });
      let revision = 0n;
      for (let round = 0; round < 12; round++) {
        const before = revision;
        for (let key = 0; key < 10; key++) {
          revision = await source.put(`k${key}`, Buffer.alloc(200_000, round));
        }
        await archive.stored(revision);
        await (before > 0n && source.client.kv.compact({ revision: String(before) }));
      }
      // A compaction at a deletion removes the last revision from the database of some versions.
      await source.client.delete().key('k0');
      await archive.stored(revision + 1n);
      await archive.stop();
      const restored = await source.restore({}, { quotaBytes: 4 * MEBIBYTE });
      assert.ok(restored.bytes < 4 * MEBIBYTE, `${restored.bytes} bytes`);
      assert.deepEqual(await dump(restored.client), await dump(source.client));
      assert.equal(BigInt((await restored.client.put('next').value('x')).header.revision), revision + 2n);
      await assert.rejects(source.restore({ untilRevision: 11 }, { quotaBytes: MEBIBYTE }), {
        code: 'DATA_EXCEEDS_QUOTA',
        message: /quota of the cluster.* is 1 MiB/,
      });
    });

    it('does not count the space that bbolt has preallocated against the quota', async (t) => {
      const source = await aSource(t, version);
      for (let key = 0; key < 20; key++) {
        await source.put(`k${key}`, Buffer.alloc(MEBIBYTE));
      }
      await (await source.archive()).stop();
      const { client } = await source.restore({}, { quotaBytes: 32 * MEBIBYTE });
      assert.equal(await client.getAll().count(), 20);
    });

    it('replays changes onto a snapshot that was taken during an alarm', async (t) => {
      const source = await aSource(t, version);
      const [url, { maintenance }] = [source.etcd.clientUrl, source.apis];
      const status = await maintenance.status(url, t.signal);
      assert.ok(status.kind === 'answered');
      await maintenance.raiseSpaceAlarm(url, status.value.memberId, t.signal);
      await assert.rejects(source.put('refused'), /space exceeded/);
      const archive = await source.archive();
      await maintenance.disarmAlarms(url, 'NOSPACE', t.signal);
      await archive.stored(await source.put('after'));
      await archive.stop();
      const { client } = await source.restore();
      await client.put('writable').value('x');
      assert.deepEqual(await client.getAll().keys(), ['after', 'writable']);
    });

    it('restores the leases and TTLs that the cluster had', async (t) => {
      const source = await aSource(t, version);
      const revoke = (ID: string) => source.client.leaseClient.leaseRevoke({ ID });
      const [inSnapshot, endsLater, withoutKeys] = [
        await source.grant(500),
        await source.grant(600),
        await source.grant(700),
      ];
      await source.put('kept', 'x', inSnapshot);
      await source.put('ends', 'x', endsLater);
      // The archive stores a segment without its leases if etcd is slow, so its clock must stand still.
      const archive = await source.archive({ maxLagMs: 0 }, STOPPED_CLOCK);
      for (let count = 0; count < 30; count++) {
        const id = await source.grant(3_600);
        await source.put('lock', 'x', id);
        await revoke(id);
      }
      await archive.stored(await source.put('again', 'x', await source.grant(300, '-7')));
      await revoke('-7');
      const middle = await source.put('again', 'x', await source.grant(86_400, '-7'));
      await archive.stored(middle);
      await Promise.all([revoke(endsLater), revoke(withoutKeys), source.grant(800)]);
      await archive.stored(await source.put('last'));
      await archive.stop();
      const latest = await source.restore({}, { batchBytes: 4_000 });
      assert.deepEqual(await leasesOf(latest.client), await leasesOf(source.client));
      assert.deepEqual(await dump(latest.client), await dump(source.client));
      const earlier = await source.restore({ untilRevision: Number(middle) });
      assert.deepEqual(await leasesOf(earlier.client), {
        [inSnapshot]: '500',
        [endsLater]: '600',
        [withoutKeys]: '700',
        '-7': '86400',
      });
    });

    it('records the exact revision of a snapshot that is taken under load', async (t) => {
      const source = await aSource(t, version);
      let isWriting = true;
      const write = async (writer: number): Promise<void> => {
        for (let count = 0; isWriting && count < 400; count++) {
          await source.put(
            `k${writer}/${count % 50}`,
            Buffer.alloc([10, 3_000, 4_090, 20_000][count % 4] ?? 0),
          );
        }
      };
      // A write between the status and the snapshot makes the name's revision too low.
      const snapshot: typeof source.apis.snapshots.snapshot = async (url, signal) => {
        const revision = (await source.put('between')) - 1n;
        const answer = await source.apis.snapshots.snapshot(url, signal);
        return answer.kind === 'answered' ? { ...answer, value: { ...answer.value, revision } } : answer;
      };
      const backUp = () =>
        source.backUp({ compression: 'none', snapshots: { ...source.apis.snapshots, snapshot } });
      const manifests = [await backUp()];
      const writers = Promise.all([0, 1, 2, 3].map(write));
      for (let count = 0; count < 8; count++) {
        manifests.push(await backUp());
      }
      isWriting = false;
      await writers;
      for (const { stored, etcd } of manifests) {
        assert.equal(
          BigInt(etcd.revision),
          await revisionIn(source.etcdutl, `${source.store.place}${stored.name}`, t.signal),
        );
      }
      const revision = manifests.at(-1)?.etcd.revision ?? 0;
      const restored = await source.restore({ untilRevision: revision });
      assert.deepEqual(await dump(restored.client), await dump(source.client, BigInt(revision)));
    });

    it('compares the hashes of a cluster that was compacted at its last revision', async (t) => {
      const source = await aSource(t, version);
      await source.put('a');
      await source.client.kv.compact({ revision: String(await source.put('a', 'y')), physical: true });
      const archive = await source.archive({ maxLagMs: 1_000 });
      assert.equal((await source.verify()).comparedRevision, 3n);
      const { header } = await source.client.delete().all();
      await source.client.kv.compact({ revision: header.revision, physical: true });
      await archive.stored(BigInt(header.revision));
      await archive.stop();
      assert.equal((await source.verify()).revision, 4n);
    });

    it('reads the revision that etcd reports from a database without writes', async (t) => {
      const { dataDirectory, etcd, client, etcdutl } = await aSource(t, version);
      const { header } = await client.get('key').exec();
      await etcd.stop();
      assert.equal(await revisionIn(etcdutl, databaseOf(dataDirectory), t.signal), BigInt(header.revision));
    });
  });
}

const [VERSION = ''] = TRIED_ETCD_VERSIONS;

it('archives and backs up a cluster whose watch responses exceed 4 MiB', async (t) => {
  const source = await aSource(t, VERSION, { 'max-request-bytes': 10 * MEBIBYTE });
  const archive = await source.archive();
  await archive.stored(await source.put('large', randomBytes(5 * MEBIBYTE)));
  await archive.stop();
  assert.equal((await source.backUp()).cluster.timeline, undefined);
});

it('a backup ends if its member stops in the middle of the snapshot', async (t) => {
  const source = await aSource(t, VERSION);
  for (let key = 0; key < 20; key++) {
    await source.put(`k${key}`, randomBytes(1_000_000));
  }
  const snapshots = createEtcd3SnapshotApi(source.clients, source.apis.maintenance, 2_000);
  const onProgress = (): void => void process.kill(source.etcd.pid, 'SIGSTOP');
  await assert.rejects(source.backUp({ snapshots, onProgress }), {
    code: 'BACKUP_NO_MEMBER',
    message: /sent nothing for 2 s/,
  });
  assert.deepEqual(await Array.fromAsync(source.store.list('', t.signal)), []);
});
