import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { startEtcd } from '../../test/support/etcd-process.ts';
import { type DataEnvironment, NEVER_ABORTED } from './environment.ts';
import { REFERENCE_SNAPSHOT, run } from './measure-backup.ts';
import { type JobUsage, runJob } from './run-job.ts';

/** Selects a loopback address that the three members do not use. */
const ORDINAL = 5;

/** Restores the newest backup from the store, and measures the time until the member has accepted a write. */
export async function restoreAndServe(environment: DataEnvironment, signal: AbortSignal): Promise<JobUsage> {
  const { store, program, programs, version } = environment;
  using directory = mkdtempDisposableSync(join(environment.folder, 'restored-'));
  const config = { store, programs, version, workDirectory: directory.path, peerUrl: peerUrlOf(environment) };
  const startedMs = performance.now();
  const { peakMB } = await runJob(program, { work: 'restore', ...config, revision: undefined }, signal);
  await serve(environment, join(directory.path, 'data'));
  return { ms: performance.now() - startedMs, peakMB };
}

/** Measures the baseline: a download and `etcdutl snapshot restore`, until the member has accepted a write. */
export async function restoreWithEtcdutl(
  environment: DataEnvironment,
  signal: AbortSignal,
): Promise<JobUsage> {
  using directory = mkdtempDisposableSync(join(environment.folder, 'etcdutl-'));
  const data = join(directory.path, 'data');
  const startedMs = performance.now();
  const { program, store } = environment;
  const file = join(directory.path, 'snapshot.db');
  const { peakMB } = await runJob(
    program,
    { work: 'download', store, file, name: REFERENCE_SNAPSHOT },
    signal,
  );
  const peerUrl = peerUrlOf(environment);
  await run(
    environment.programs.etcdutl,
    [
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
      '--bump-revision',
      '1000000000',
      '--mark-compacted',
    ],
    signal,
  );
  await serve(environment, data);
  return { ms: performance.now() - startedMs, peakMB };
}

function peerUrlOf({ address }: DataEnvironment): string {
  return `http://${address(ORDINAL)}:2380`;
}

async function serve({ clients, address, version }: DataEnvironment, dataDirectory: string): Promise<void> {
  await using etcd = await startEtcd({
    version: formatEtcdVersion(version),
    address: address(ORDINAL),
    dataDirectory,
    signal: NEVER_ABORTED,
  });
  await clients.of(etcd.clientUrl).put('after').value('the restore');
}
