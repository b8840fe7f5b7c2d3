/** Backs up the etcd of a real kube-apiserver continuously while it receives Events, whose keys have leases. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { restoredData } from '../contract/lone-member.ts';
import { openClients, startTestArchive } from '../contract/stored-cluster-fixture.ts';
import { startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';

it('restores the data of a kube-apiserver to a time in a stream of Events', {
  timeout: 2 * START_TIMEOUT_MS,
}, async (t) => {
  await using server = await startRealApiServer(t.signal);
  await using api = createRealApiClient(server);
  const clients = openClients();
  t.after(() => clients.close());
  const target = {
    store: createLocalDirectoryStore(aStoreDirectory()),
    key: undefined,
    compression: 'zstd',
  } as const;
  const archive = startTestArchive(clients, server.etcdUrl, target, t.signal);
  await archive.follows;
  const emit = async (): Promise<bigint> => {
    const event = {
      metadata: { generateName: 'tick-' },
      involvedObject: { kind: 'Pod', namespace: 'default', name: 'clock' },
    };
    const { status, body } = await api.send('POST', '/api/v1/namespaces/default/events', event);
    assert.equal(status, 201);
    return BigInt(String(valueAt(body, 'metadata.resourceVersion')));
  };
  let isEmitting = true;
  const stream = (async () => {
    while (isEmitting) {
      await emit();
    }
  })();
  const emitUntilStored = async (segments: number): Promise<bigint> => {
    let revision = 0n;
    for (let count = 0; count < segments; count++) {
      revision = await emit();
      await archive.stored(revision);
    }
    return revision;
  };
  const before = await emitUntilStored(10);
  const untilMs = Date.now();
  await emitUntilStored(1);
  const after = await emitUntilStored(10);
  isEmitting = false;
  await stream;
  await archive.stop();

  const { revision, keyValues, client } = await restoredData(t, DEFAULT_ETCD_VERSION, target, { untilMs });
  assert.ok(before <= revision && revision < after, `${before} <= ${revision} < ${after}`);
  const prefix = { key: Buffer.from('/registry/events/'), range_end: Buffer.from('/registry/events0') };
  const { kvs } = await clients.of(server.etcdUrl).kv.range({ ...prefix, revision: String(revision) });
  assert.deepEqual(
    keyValues.filter(({ key }) => key.toString().startsWith('/registry/events/')),
    kvs,
  );
  const { grantedTTL } = await client.leaseTimeToLive(
    BigInt(kvs.at(-1)?.lease ?? assert.fail('no Events')),
    {},
  );
  assert.ok(Number(grantedTTL) >= 3_600, 'Events last for an hour');
});
