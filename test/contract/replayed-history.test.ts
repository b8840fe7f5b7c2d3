import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { createEtcd3Clients, SNAPSHOT_WINDOW } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3SnapshotApi } from '../../src/adapters/etcd/etcd3-snapshot-api.ts';
import { createEtcd3ChangesApi } from '../../src/adapters/etcd/etcd3-watch-changes-api.ts';
import type { HashKv } from '../../src/adapters/etcd/member-api.ts';
import { openWalAppender } from '../../src/adapters/etcd/wal-appender.ts';
import type { Change } from '../../src/jobs/backup-format/change-segment-codec.ts';
import {
  decodeChanges,
  encodeChange,
  encodeHeader,
} from '../../src/jobs/backup-format/change-segment-codec.ts';
import { LeaseLedger } from '../../src/jobs/restore/lease-ledger.ts';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { allOf, inChunks } from '../jobs/byte-fixtures.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { installedEtcd } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { writeBusily } from './busy-writes.ts';

const SIGNAL = AbortSignal.timeout(240_000);
const CLUSTER = 'cdf818194e3a8c32' as EtcdId;
/** The watcher stops when this key is written. */
const LAST_KEY = 'the end';

describe('a history that is replayed through the WAL', () => {
  for (const version of TESTED_ETCD_VERSIONS) {
    it(`matches the watched history at every revision on etcd ${version}`, async (t) => {
      const folder = mkdtempSync(join(tmpdir(), 'quorate-replay-'));
      t.after(() => rmSync(folder, { recursive: true, force: true }));
      await using addresses = await claimLoopbackAddresses();
      const common = { version, signal: SIGNAL, name: 'm0' };
      const clients = createEtcd3Clients(undefined, undefined, SNAPSHOT_WINDOW);
      t.after(() => clients.close());
      const maintenance = createEtcd3MaintenanceApi(clients);
      const hashAt = async (url: string, revision: bigint): Promise<HashKv> => {
        const answer = await maintenance.hashKv(url, revision, SIGNAL);
        assert.ok(answer.kind === 'answered');
        return answer.value;
      };

      await using original = await startEtcd({
        ...common,
        address: addresses.of(0),
        dataDirectory: join(folder, 'original'),
      });
      const url = original.clientUrl;
      const client = clients.of(url);
      await client.put('before').value('the snapshot');
      const snapshot = await createEtcd3SnapshotApi(clients, maintenance).snapshot(url, SIGNAL);
      assert.ok(snapshot.kind === 'answered');
      const file = join(folder, 'snapshot.db');
      await writeFile(file, await allOf(snapshot.value.bytes));
      const first = snapshot.value.revision + 1n;

      let seen = first - 1n;
      const watching = watched(createEtcd3ChangesApi(clients), url, first, (revision) => {
        seen = revision;
      });
      const hashes = await writeBusily(client, { hashNow: () => hashAt(url, 0n), seenRevision: () => seen });
      await client.put(LAST_KEY).value('');
      const segment = await watching;
      const end = await hashAt(url, 0n);

      const data = join(folder, 'replayed');
      const peerUrl = `http://${addresses.of(1)}:2380`;
      await promisify(execFile)(join(dirname(await installedEtcd(version, SIGNAL)), 'etcdutl'), [
        'snapshot',
        'restore',
        file,
        '--data-dir',
        data,
        '--name',
        'm0',
        '--initial-cluster',
        `m0=${peerUrl}`,
        '--initial-advertise-peer-urls',
        peerUrl,
      ]);
      const log = await openWalAppender(data);
      const ledger = new LeaseLedger();
      for await (const change of decodeChanges(inChunks(segment), CLUSTER)) {
        for (const request of ledger.requestsOf(change)) {
          await log.append(request);
        }
      }
      await log.finish();
      await using replayed = await startEtcd({ ...common, address: addresses.of(1), dataDirectory: data });
      assert.equal((await hashAt(replayed.clientUrl, 0n)).revision, end.revision);
      const replayedKv = clients.of(replayed.clientUrl).kv;
      let compacted = -1n;
      for (const { revision, hash, compactRevision } of [...hashes, end]) {
        if (compactRevision > compacted) {
          await replayedKv.compact({ revision: compactRevision.toString(), physical: true });
          compacted = compactRevision;
        }
        assert.equal((await hashAt(replayed.clientUrl, revision)).hash, hash, `at revision ${revision}`);
      }
    });
  }
});

/** Returns the changes from revision `first` to the end, in their stored format. */
async function watched(
  api: ReturnType<typeof createEtcd3ChangesApi>,
  url: string,
  first: bigint,
  onRevision: (revision: bigint) => void,
): Promise<Buffer> {
  const stored = [encodeHeader(CLUSTER)];
  const known = new Set<bigint>();
  let next = first;
  for await (const { revision, events } of api.changes(url, first, SIGNAL)) {
    assert.equal(revision, next, 'no revision is missing or split');
    next += 1n;
    const leases: Change['leases'][number][] = [];
    for (const event of events) {
      if (event.kind === 'put' && event.lease !== 0n && !known.has(event.lease)) {
        known.add(event.lease);
        leases.push({ id: event.lease, ttlSeconds: (await api.ttlOf(url, event.lease, SIGNAL)) ?? 60n });
      }
    }
    stored.push(encodeChange({ revision, seenAtMs: 0, events, leases }));
    onRevision(revision);
    if (events.some(({ key }) => Buffer.from(key).toString() === LAST_KEY)) {
      break;
    }
  }
  return Buffer.concat(stored);
}
