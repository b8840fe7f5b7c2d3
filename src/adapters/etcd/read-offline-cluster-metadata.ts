/** Reads cluster metadata from a data directory whose etcd is not running. */

import { join } from 'node:path';
import * as v from 'valibot';
import { type EtcdId, etcdIdOfHex } from '../../model/member.ts';
import { decodeProtobufFields } from './protobuf-fields.ts';
import { readBoltBucket, walkBoltBucket } from './read-bbolt-bucket.ts';

const memberSchema = v.pipe(v.string(), v.parseJson(), v.object({ peerURLs: v.array(v.string()) }));

export function databaseOf(dataDirectory: string): string {
  return join(dataDirectory, 'member', 'snap', 'db');
}

/** Returns the peer URL of each member that etcd would dial. @throws Error if the database cannot be read */
export async function readStoredPeers(dataDirectory: string): Promise<ReadonlyMap<EtcdId, string>> {
  const members = await readBoltBucket(databaseOf(dataDirectory), 'members');
  return new Map(
    [...members].flatMap(([key, value]) => {
      const id = etcdIdOfHex(key);
      const [url] = v.parse(memberSchema, value.toString()).peerURLs;
      return id === undefined || url === undefined ? [] : [[id, url] as const];
    }),
  );
}

/** @throws Error if the database cannot be read */
export async function isAuthEnabledIn(dataDirectory: string): Promise<boolean> {
  return (await readDatabaseFacts(databaseOf(dataDirectory))).isAuthEnabled;
}

/** Reads a database or a snapshot. The version is empty if etcd never stored one. @throws Error if the file is damaged */
export async function readDatabaseFacts(
  file: string,
): Promise<{ readonly clusterVersion: string; readonly isAuthEnabled: boolean }> {
  return {
    clusterVersion: (await readBoltBucket(file, 'cluster')).get('clusterVersion')?.toString() ?? '',
    isAuthEnabled: (await readBoltBucket(file, 'auth')).get('authEnabled')?.[0] === 1,
  };
}

/** How far etcd has committed its work to a database file. A revision of -1 means that nothing was compacted. */
export async function readDatabaseProgress(file: string): Promise<{
  readonly index: bigint;
  readonly term: bigint;
  readonly compactRevision: bigint;
  readonly finishedCompactRevision: bigint;
}> {
  const meta = await readBoltBucket(file, 'meta');
  const numberAt = (key: string): bigint => meta.get(key)?.readBigInt64BE(0) ?? -1n;
  return {
    index: numberAt('consistent_index'),
    term: numberAt('term'),
    compactRevision: numberAt('scheduledCompactRev'),
    finishedCompactRevision: numberAt('finishedCompactRev'),
  };
}

/** Returns the active alarms as the IDs of their members and etcd's numbers of their types. */
export async function readAlarms(
  file: string,
): Promise<readonly { readonly memberId: bigint; readonly type: bigint }[]> {
  return [...(await readBoltBucket(file, 'alarm')).keys()].map((key) => {
    // etcdserverpb.AlarmMember
    const fields = decodeProtobufFields(Buffer.from(key, 'latin1'));
    return { memberId: integerOf(fields?.get(1)), type: integerOf(fields?.get(2)) };
  });
}

/** Returns the TTL in seconds of each lease. */
export async function readLeases(file: string, signal: AbortSignal): Promise<Map<bigint, bigint>> {
  const leases = new Map<bigint, bigint>();
  // leasepb.Lease
  const visit = (id: Buffer, lease: Buffer) =>
    leases.set(id.readBigInt64BE(0), integerOf(decodeProtobufFields(lease)?.get(2)));
  await walkBoltBucket(file, 'lease', visit, signal);
  return leases;
}

/** Calls `visit` for each stored put and deletion, oldest first. The lease is 0 for a deletion. */
export function walkKeyLeases(
  file: string,
  visit: (key: Uint8Array, lease: bigint) => void,
  signal: AbortSignal,
): Promise<void> {
  const visitRevision = (_revision: Buffer, value: Buffer): void => {
    // mvccpb.KeyValue
    const fields = decodeProtobufFields(value);
    const key = fields?.get(1);
    if (typeof key === 'object') {
      visit(key, BigInt.asIntN(64, integerOf(fields?.get(6))));
    }
  };
  return walkBoltBucket(file, 'key', visitRevision, signal);
}

function integerOf(field: bigint | Uint8Array | undefined): bigint {
  return typeof field === 'bigint' ? field : 0n;
}
