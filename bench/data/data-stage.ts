/** Three real members with data, and a real S3 server, all on this machine. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { S3Settings } from '../../src/adapters/storage/store-settings.ts';
import { type Clients, openClients } from '../../test/contract/a-stored-cluster.ts';
import { startS3Server } from '../../test/contract/s3-server.ts';
import { type EtcdProcess, startEtcd } from '../../test/support/etcd-process.ts';
import { claimLoopbackAddresses } from '../../test/support/loopback-address.ts';

const MEMBERS = 3;
const VALUE_BYTES = 100_000;
const WRITES_AT_ONCE = 16;
/** The most that etcd recommends. */
const QUOTA_BYTES = 8 * 1_024 ** 3;

export type DataStage = {
  readonly folder: string;
  readonly store: S3Settings;
  readonly clients: Clients;
  readonly clientUrls: readonly string[];
  /** An address with all its ports, for members that are started besides. */
  readonly address: (ordinal: number) => string;
  readonly end: () => Promise<void>;
};

export async function setStage(version: string, megabytes: number, signal: AbortSignal): Promise<DataStage> {
  const ending: (() => unknown)[] = [];
  const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-data-'));
  ending.push(() => rmSync(folder, { recursive: true, force: true }));
  const store = await startS3Server({ after: (end) => void ending.push(end as () => unknown), signal });
  const addresses = await claimLoopbackAddresses();
  ending.push(() => addresses[Symbol.asyncDispose]());
  const clients = openClients();
  ending.push(() => clients.close());
  const ordinals = Array.from({ length: MEMBERS }, (_, ordinal) => ordinal);
  const startAll = (isFast: boolean): Promise<readonly EtcdProcess[]> =>
    Promise.all(
      ordinals.map((ordinal) =>
        startEtcd({
          version,
          address: addresses.of(ordinal),
          name: `m${ordinal}`,
          dataDirectory: join(folder, `m${ordinal}`),
          signal,
          extraConfig: {
            'initial-cluster': ordinals.map((each) => `m${each}=http://${addresses.of(each)}:2380`).join(','),
            'initial-cluster-token': 'bench',
            'quota-backend-bytes': QUOTA_BYTES,
            'unsafe-no-fsync': isFast,
          },
        }),
      ),
    );
  let members = await startAll(true);
  ending.push(() => Promise.all(members.map((member) => member.stop('SIGKILL'))));
  const clientUrls = members.map(({ clientUrl }) => clientUrl);
  await fill(clients, clientUrls[0] ?? '', megabytes);
  await Promise.all(members.map((member) => member.stop()));
  members = await startAll(false);
  return {
    folder,
    store,
    clients,
    clientUrls,
    address: addresses.of,
    end: async () => {
      for (const end of ending.toReversed()) {
        await end();
      }
    },
  };
}

/** Half of each value compresses, as keys and objects of Kubernetes do. */
async function fill(clients: Clients, url: string, megabytes: number): Promise<void> {
  const client = clients.of(url);
  const text = Buffer.alloc(VALUE_BYTES / 2, 'apiVersion: v1 kind: Secret ');
  const count = (megabytes * 1_000_000) / VALUE_BYTES;
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < count) {
      next += 1;
      await client.put(`data/${next}`).value(Buffer.concat([randomBytes(VALUE_BYTES / 2), text]));
    }
  };
  await Promise.all(Array.from({ length: WRITES_AT_ONCE }, write));
}
