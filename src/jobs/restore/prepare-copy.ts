/** Builds the data directory that the Job of a restore serves, from a backup or from a surviving member. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { hasherOf } from '../../adapters/etcd/etcdutl.ts';
import { inspectData } from '../../adapters/etcd/inspect-data.ts';
import { fetchData } from '../../adapters/transfer/fetch-data.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import type { EtcdId } from '../../model/member.ts';
import { startRevisionOf } from '../../model/revision-bump.ts';
import { type BackupPick, type RestoreOrder, WORK_PATH } from '../../resources/restore/restore-order.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { openOrderedStore } from '../job/open-ordered-store.ts';
import type { DataWish } from './build-data.ts';
import { buildFromSurvivor } from './build-from-survivor.ts';
import type { BuiltData } from './build-picked.ts';
import { buildPicked } from './build-picked.ts';
import { findEtcdPrograms } from './etcd-programs.ts';
import { loneEtcd, spawnedEtcd } from './spawn-private-etcd.ts';

export type PreparedCopy = {
  /** Undefined if the source is a surviving member. */
  readonly manifest: BuiltData['manifest'] | undefined;
  /** The revision of the source. */
  readonly revision: number;
  /** The first revision that clients see. */
  readonly startRevision: number;
  readonly clusterId: EtcdId;
  readonly dataDirectory: string;
};

export async function prepareCopy(
  order: RestoreOrder,
  token: string,
  identity: TlsMaterial | undefined,
  signal: AbortSignal,
): Promise<PreparedCopy> {
  const { version: text, ...target } = order.target;
  const version = parseEtcdVersion(text);
  if (version === undefined) {
    throw new Error(`"${text}" is not an etcd version`);
  }
  const dataDirectory = join(WORK_PATH, 'data');
  // A restarted container may have left files.
  await rm(dataDirectory, { recursive: true, force: true });
  const programs = await findEtcdPrograms(signal);
  const data = { ...target, token, version, dataDirectory };
  const built =
    order.pick.kind === 'survivor'
      ? { manifest: undefined, revision: await makeOfSurvivor(programs, order.pick, data, identity, signal) }
      : await makeOfBackup(programs, { ...order, pick: order.pick }, data, signal);
  const revision = Number(built.revision);
  const startRevision = target.bumpsRevision ? startRevisionOf(revision, target.revisionFloor) : revision;
  const clusterId = await inspectData(dataDirectory, order.isSecure, signal);
  return { manifest: built.manifest, revision, startRevision, clusterId, dataDirectory };
}

type Programs = Awaited<ReturnType<typeof findEtcdPrograms>>;
type SurvivorPick = Exclude<RestoreOrder['pick'], BackupPick>;

async function makeOfBackup(
  { etcd, etcdutl }: Programs,
  order: RestoreOrder & { readonly pick: BackupPick },
  data: DataWish,
  signal: AbortSignal,
): Promise<BuiltData> {
  if (order.store === null) {
    throw new Error('the operator did not say where the backup is stored');
  }
  await using opened = await openOrderedStore({ ...order, store: order.store });
  const deps = { ...opened, etcdutl, hasher: hasherOf(etcdutl, data.version), etcd: spawnedEtcd(etcd) };
  return await buildPicked(deps, order.pick, data, join(WORK_PATH, 'fetched'), signal);
}

function makeOfSurvivor(
  { etcd, etcdutl }: Programs,
  { url, maxLearners }: SurvivorPick,
  { version, ...data }: DataWish,
  identity: TlsMaterial | undefined,
  signal: AbortSignal,
): Promise<bigint> {
  const bring = async (folder: string): Promise<void> => {
    // The volume is as large as those of members; should it not do, writing says so.
    await fetchData({ url }, folder, { identity, whyNoRoom: async () => undefined }, signal);
  };
  const deps = { etcdutl, etcd: loneEtcd(etcd, { ...version, maxLearners }) };
  return buildFromSurvivor(deps, bring, data, join(WORK_PATH, 'fetched'), signal);
}
