/** Starts a three-member etcd cluster with data, and an S3 server, on this machine. */
import { randomBytes } from 'node:crypto';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { startS3Server } from '../../test/contract/s3-server.ts';
import { type Clients, openClients } from '../../test/contract/stored-cluster-fixture.ts';
import { type EtcdOptions, type EtcdProcess, startEtcd } from '../../test/support/etcd-process.ts';
import { installedEtcd } from '../../test/support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../../test/support/loopback-address.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import type { BenchContext } from '../harness/runner.ts';
import { bundleJobProgram } from './run-job.ts';

const MEMBERS = 3;
const VALUE_BYTES = 100_000;
const WRITES_AT_ONCE = 16;
/** The largest quota that etcd recommends. */
const QUOTA_BYTES = 8 * 1_024 ** 3;

export type DataEnvironment = {
  readonly folder: string;
  readonly store: S3Settings & { readonly bucketFolder: string };
  readonly clients: Clients;
  readonly clientUrls: readonly string[];
  /** Returns a loopback address whose ports are reserved for this benchmark, for starting additional members. */
  readonly address: (ordinal: number) => string;
  readonly version: EtcdVersion;
  readonly programs: { readonly etcd: string; readonly etcdctl: string; readonly etcdutl: string };
  /** The path of the bundled job program. */
  readonly program: string;
};

/** The signal for etcd processes. An abort would kill them while clients still write, so cleanup stops them. */
export const NEVER_ABORTED = new AbortController().signal;

/** Starts the S3 server and the members, and writes `megabytes` of data with fsync disabled. */
export async function setUpEnvironment(
  version: EtcdVersion,
  megabytes: number,
  { signal, cleanup }: BenchContext,
): Promise<DataEnvironment> {
  const etcd = await installedEtcd(formatEtcdVersion(version), signal);
  const programs = { etcd, etcdctl: join(dirname(etcd), 'etcdctl'), etcdutl: join(dirname(etcd), 'etcdutl') };
  const folder = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'quorate-bench-data-'))).path;
  const store = await startS3Server({ after: (stop) => cleanup.defer(stop as () => Promise<void>), signal });
  const addresses = cleanup.use(await claimLoopbackAddresses());
  const clients = cleanup.adopt(openClients(), (opened) => opened.close());
  const ordinals = ordinalsBelow(MEMBERS);
  const startAll = (skipsFsync: boolean): Promise<readonly EtcdProcess[]> =>
    Promise.all(
      ordinals.map((ordinal) =>
        startEtcd({
          version: formatEtcdVersion(version),
          address: addresses.of(ordinal),
          name: `m${ordinal}`,
          dataDirectory: join(folder, `m${ordinal}`),
          signal: NEVER_ABORTED,
          extraConfig: {
            'initial-cluster': ordinals.map((each) => `m${each}=http://${addresses.of(each)}:2380`).join(','),
            'initial-cluster-token': 'bench',
            'quota-backend-bytes': QUOTA_BYTES,
            'unsafe-no-fsync': skipsFsync,
          },
        }).then((member) => cleanup.use(member)),
      ),
    );
  const members = await startAll(true);
  const clientUrls = members.map(({ clientUrl }) => clientUrl);
  await fill(clients, clientUrls[0] ?? '', megabytes, signal);
  await Promise.all(members.map((member) => member.stop()));
  await startAll(false);
  const program = await bundleJobProgram(folder);
  return { folder, store, clients, clientUrls, address: addresses.of, version, programs, program };
}

/** Writes values that are half random and half compressible, to resemble Kubernetes data. */
async function fill(clients: Clients, url: string, megabytes: number, signal: AbortSignal): Promise<void> {
  const client = clients.of(url);
  const text = Buffer.alloc(VALUE_BYTES / 2, 'apiVersion: v1 kind: Secret ');
  const count = (megabytes * 1_000_000) / VALUE_BYTES;
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < count) {
      signal.throwIfAborted();
      next += 1;
      await client.put(`data/${next}`).value(Buffer.concat([randomBytes(VALUE_BYTES / 2), text]));
    }
  };
  await Promise.all(Array.from({ length: WRITES_AT_ONCE }, write));
}

/** Starts a one-member cluster at the address `ordinal`. */
export function startSingleMember(
  { version, address }: DataEnvironment,
  ordinal: number,
  dataDirectory: string,
  extraConfig: EtcdOptions['extraConfig'] = {},
): Promise<EtcdProcess> {
  const options = { version: formatEtcdVersion(version), address: address(ordinal), signal: NEVER_ABORTED };
  return startEtcd({ ...options, dataDirectory, extraConfig });
}
