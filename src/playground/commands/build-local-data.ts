import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hasherOf } from '../../adapters/etcd/etcdutl.ts';
import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import { buildFromSurvivor } from '../../jobs/restore/build-from-survivor.ts';
import { buildPicked } from '../../jobs/restore/build-picked.ts';
import { loneEtcd, spawnedEtcd } from '../../jobs/restore/spawn-private-etcd.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import type { NewData } from '../local/restore-data.ts';

export type BackupPick = Parameters<typeof buildPicked>[1];

/** Makes the data of a local cluster out of what `store` holds; gives its revision. @throws as `buildPicked` */
export async function buildLocalData(
  {
    store,
    version,
    etcd,
  }: { readonly store: BackupStore; readonly version: EtcdVersion; readonly etcd: EtcdBinaries },
  pick: BackupPick,
  data: NewData,
  signal: AbortSignal,
): Promise<bigint> {
  const deps = {
    store,
    key: undefined,
    etcdutl: etcd.etcdutl,
    hasher: hasherOf(etcd.etcdutl, version),
    etcd: spawnedEtcd(etcd.etcd),
  };
  const wish = { ...data, version, bumpsRevision: true };
  const { revision } = await beside(data, (workFolder) => buildPicked(deps, pick, wish, workFolder, signal));
  return revision;
}

/** The same out of the data directory of a member that does not run, and ran `version`. */
export function buildOfSurvivor(
  { etcd, etcdutl }: EtcdBinaries,
  version: EtcdVersion,
  { dataDirectory, maxLearners }: { readonly dataDirectory: string; readonly maxLearners: number },
  data: NewData,
  signal: AbortSignal,
): Promise<bigint> {
  const deps = { etcdutl, etcd: loneEtcd(etcd, { ...version, maxLearners }) };
  const wish = { ...data, bumpsRevision: true };
  const bring = (folder: string): Promise<void> => cp(dataDirectory, folder, { recursive: true });
  return beside(data, (workFolder) => buildFromSurvivor(deps, bring, wish, workFolder, signal));
}

/** On the file system of the data, which is moved to its place as a whole. No agent takes this folder for data. */
async function beside<T>({ dataDirectory }: NewData, build: (workFolder: string) => Promise<T>): Promise<T> {
  const workFolder = join(dirname(dataDirectory), 'restore');
  try {
    return await build(workFolder);
  } finally {
    await rm(workFolder, { recursive: true, force: true });
  }
}
