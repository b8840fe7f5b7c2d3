import type { Etcd3, IOperation } from 'etcd3';
import type { HashKv } from '../../src/adapters/etcd/member-api.ts';

const ROUNDS = 400;
const ROUNDS_BETWEEN_HASHES = 20;
const ROUNDS_BETWEEN_COMPACTIONS = 130;
/** etcd raises this to its minimum of 2 s (`minLeaseTTL` for an election timeout of 1 s). */
const SHORT_LEASE_SECONDS = 1;
const LARGE_VALUE = 'v'.repeat(1_400_000);

type Probes = {
  readonly hashNow: () => Promise<HashKv>;
  /** The newest revision up to which the history can be compacted. */
  readonly seenRevision: () => bigint;
};

/**
 * Writes with every operation that creates a revision: puts, transactions, nested transactions that change a key twice,
 * deletes of one or many keys, values of the maximum size, and leases that expire or are revoked. Also compacts, which
 * creates no revision.
 * @returns hashes of all keys at intervals; the last hash is of the final state
 */
export async function writeBusily(client: Etcd3, probes: Probes): Promise<readonly HashKv[]> {
  const hashes: HashKv[] = [];
  let compacted = 0n;
  const lasting = client.lease(600);
  const revoked = client.lease(600);
  const expiring = client.lease(SHORT_LEASE_SECONDS, { autoKeepAlive: false });
  await Promise.all(['a', 'b', 'c'].map((name) => expiring.put(`expiring/${name}`).value(name)));
  await Promise.all(['a', 'b', 'c'].map((name) => revoked.put(`revoked/${name}`).value(name)));
  for (let round = 0; round < ROUNDS; round++) {
    await writeOnce(client, lasting, round);
    if (round % ROUNDS_BETWEEN_HASHES === 0) {
      hashes.push(await probes.hashNow());
    }
    const seen = probes.seenRevision();
    if (round % ROUNDS_BETWEEN_COMPACTIONS === ROUNDS_BETWEEN_COMPACTIONS - 1 && seen > compacted) {
      await client.kv.compact({ revision: seen.toString(), physical: true });
      compacted = seen;
    }
  }
  await revoked.revoke();
  await client.put('large').value(LARGE_VALUE);
  await untilGone(client, 'expiring/');
  lasting.release();
  return [...hashes, await probes.hashNow()];
}

async function writeOnce(client: Etcd3, lease: ReturnType<Etcd3['lease']>, round: number): Promise<void> {
  const key = `key/${(round * 7) % 50}`;
  switch (round % 8) {
    case 0:
      await client.delete().key(key);
      return;
    case 1:
      await lease.put(key).value(`leased ${round}`);
      return;
    case 2:
      await client
        .if('nothing', 'Version', '==', 0)
        .then(
          client.put(`in/${round}`).value('1'),
          client.put(key).value(`in ${round}`),
          client.delete().key(`in/${round - 8}`),
        )
        .commit();
      return;
    case 3:
      await client.delete().prefix(`key/${round % 5}`);
      return;
    case 4:
      await client
        .if('nothing', 'Version', '==', 0)
        .then(nested(client.put(key).value('short-lived')), nested(client.delete().key(key)))
        .commit();
      return;
    default:
      await client.put(key).value(`${round}`.repeat(round % 90));
  }
}

/** Wraps an operation in a nested transaction, because a single transaction cannot change a key twice. */
function nested(operation: IOperation): IOperation {
  return { op: async () => ({ request_txn: { compare: [], success: [await operation.op()], failure: [] } }) };
}

/**
 * Waits until no key has the prefix. Reads the keys instead of relying on watch events, because watches are under test.
 */
async function untilGone(client: Etcd3, prefix: string): Promise<void> {
  const watcher = await client.watch().prefix(prefix).create();
  while ((await client.getAll().prefix(prefix).keys()).length > 0) {
    await new Promise((resolve) => watcher.once('delete', resolve));
  }
  await watcher.cancel();
}
