import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { startEtcd } from '../../test/support/etcd-process.ts';
import { type DataStage, NEVER_ABORTED } from './data-stage.ts';
import { run } from './measure-backup.ts';
import { type Measured, runSubject } from './run-subject.ts';

/** Selects a loopback address that the three members do not use. */
const ORDINAL = 5;

/** Restores the newest backup from the store, and measures the time until the member has accepted a write. */
export async function restoreAndServe(stage: DataStage, signal: AbortSignal): Promise<Measured> {
  const { store, program, programs, version } = stage;
  using directory = mkdtempDisposableSync(join(stage.folder, 'restored-'));
  const order = { store, programs, version, place: directory.path, peerUrl: peerUrlOf(stage) };
  const beganAtMs = performance.now();
  const { peakMB } = await runSubject(program, { work: 'restore', ...order, revision: undefined }, signal);
  await serve(stage, join(directory.path, 'data'));
  return { ms: performance.now() - beganAtMs, peakMB };
}

/** Measures the baseline: `etcdutl snapshot restore` of a local file, until the member has accepted a write. */
export async function restoreByHand(
  stage: DataStage,
  file: string,
  signal: AbortSignal,
): Promise<{ readonly ms: number }> {
  using directory = mkdtempDisposableSync(join(stage.folder, 'etcdutl-'));
  const data = join(directory.path, 'data');
  const beganAtMs = performance.now();
  const peerUrl = peerUrlOf(stage);
  await run(
    stage.programs.etcdutl,
    [
      ...['snapshot', 'restore', file, '--data-dir', data, '--name', 'm0'],
      ...['--initial-cluster', `m0=${peerUrl}`, '--initial-advertise-peer-urls', peerUrl],
      ...['--bump-revision', '1000000000', '--mark-compacted'],
    ],
    signal,
  );
  await serve(stage, data);
  return { ms: performance.now() - beganAtMs };
}

function peerUrlOf({ address }: DataStage): string {
  return `http://${address(ORDINAL)}:2380`;
}

async function serve({ clients, address, version }: DataStage, dataDirectory: string): Promise<void> {
  await using etcd = await startEtcd({
    version: formatEtcdVersion(version),
    address: address(ORDINAL),
    dataDirectory,
    signal: NEVER_ABORTED,
  });
  await clients.of(etcd.clientUrl).put('after').value('the restore');
}
