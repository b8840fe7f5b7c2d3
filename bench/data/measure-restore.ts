import { mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import { startEtcd } from '../../test/support/etcd-process.ts';
import type { DataStage } from './data-stage.ts';
import { run } from './measure-backup.ts';
import { type Measured, runSubject } from './run-subject.ts';

/** Beside those of the members. */
const ORDINAL = 5;

export type Installed = { readonly etcd: string; readonly version: string; readonly parsed: EtcdVersion };

/** From the store to a member that has taken a write. */
export async function restoreAndServe(
  stage: DataStage,
  program: string,
  installed: Installed,
): Promise<Measured> {
  const place = join(stage.folder, 'restored');
  mkdirSync(place);
  const beganAtMs = performance.now();
  const { etcd, parsed } = installed;
  const { peakMB } = await runSubject(program, {
    work: 'restore',
    store: stage.store,
    programs: { etcd, etcdutl: join(dirname(etcd), 'etcdutl') },
    version: parsed,
    place,
    peerUrl: peerUrlOf(stage),
    revision: undefined,
  });
  await serve(stage, installed, join(place, 'data'));
  const ms = performance.now() - beganAtMs;
  rmSync(place, { recursive: true });
  return { ms, peakMB };
}

/** The same by hand, of a snapshot that lies on this machine already. */
export async function restoreByHand(
  stage: DataStage,
  file: string,
  installed: Installed,
  signal: AbortSignal,
): Promise<number> {
  const data = join(stage.folder, 'by-hand');
  const beganAtMs = performance.now();
  const peerUrl = peerUrlOf(stage);
  await run(
    join(dirname(installed.etcd), 'etcdutl'),
    [
      ...['snapshot', 'restore', file, '--data-dir', data, '--name', 'm0'],
      ...['--initial-cluster', `m0=${peerUrl}`, '--initial-advertise-peer-urls', peerUrl],
      ...['--bump-revision', '1000000000', '--mark-compacted'],
    ],
    signal,
  );
  await serve(stage, installed, data);
  const ms = performance.now() - beganAtMs;
  rmSync(data, { recursive: true });
  return ms;
}

function peerUrlOf({ address }: DataStage): string {
  return `http://${address(ORDINAL)}:2380`;
}

async function serve(
  { clients, address }: DataStage,
  { version }: Installed,
  dataDirectory: string,
): Promise<void> {
  await using etcd = await startEtcd({
    version,
    address: address(ORDINAL),
    dataDirectory,
    signal: new AbortController().signal,
  });
  await clients.of(etcd.clientUrl).put('after').value('the restore');
}
