/** Reads cluster metadata from a data directory whose etcd is not running. */
import { join } from 'node:path';
import * as v from 'valibot';
import { type EtcdId, etcdIdOfHex } from '../../model/member.ts';
import { readBoltBucket } from './read-bbolt-bucket.ts';

const memberSchema = v.pipe(v.string(), v.parseJson(), v.object({ peerURLs: v.array(v.string()) }));

function databaseOf(dataDirectory: string): string {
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
