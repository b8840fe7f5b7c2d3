/** Has a backup made before something that cannot be taken back, where a store is known, and tells how it stands. */

import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ObjectReader, RecordKeeper } from '../../adapters/kube/object-api.ts';
import { type Failure, failureText, type Outcome } from '../../adapters/kube/outcome.ts';
import { ETCD_BACKUP } from '../../api/own-kinds.ts';
import { lastBackupName, onceLike } from '../../resources/backup/one-off-backup.ts';
import type { KeptBackup } from '../../resources/read/read-backup.ts';
import { readBackup } from '../../resources/read/read-backup.ts';
import { judgeLastBackup, type LastBackup } from './judge-last-backup.ts';

export type LastBackupDeps = {
  readonly reader: Pick<ObjectReader, 'read' | 'list'>;
  readonly records: Pick<RecordKeeper, 'create'>;
};

type LastBackupWish = {
  readonly namespace: string;
  readonly cluster: string;
  /** What it is made before, as it goes into a name, such as `end-1a2b3c4d`: the same each time it is asked for. */
  readonly occasion: string;
  /** The EtcdBackup whose store is used; undefined: that of a schedule of the cluster, if there is one. */
  readonly like: string | undefined;
  readonly nowMs: number;
};

/** Enough to find a schedule among; there is one object for each run that is kept. */
const BACKUPS_MAX = 500;

/** Undefined: no store is known. */
export async function makeLastBackup(
  { reader, records }: LastBackupDeps,
  { namespace, cluster, occasion, like, nowMs }: LastBackupWish,
  signal: AbortSignal,
): Promise<LastBackup | undefined> {
  const name = lastBackupName(cluster, occasion);
  const found = await reader.read(ETCD_BACKUP, { namespace, name }, signal);
  if (found.kind === 'done') {
    const createdAtMs = Date.parse(found.value.metadata.creationTimestamp ?? '');
    return judgeLastBackup(readBackup(found.value).status, createdAtMs, nowMs);
  }
  if (found.kind !== 'not-found') {
    return givenUp(found);
  }
  const known = await findModel(reader, { namespace, cluster, like }, signal);
  if (known === undefined || 'kind' in known) {
    return known;
  }
  const { apiVersion, kind } = ETCD_BACKUP;
  const object = { apiVersion, kind, metadata: { name, namespace }, spec: onceLike(known, cluster) };
  const made = await records.create(ETCD_BACKUP, object, signal);
  return made.kind === 'done' || made.kind === 'conflict' ? { kind: 'under-way' } : givenUp(made);
}

/** A namespace that is being deleted takes no new object, for one. */
function givenUp(failure: Failure): LastBackup {
  return failure.kind === 'refused'
    ? { kind: 'given-up', why: `no EtcdBackup can be made: ${failureText(failure)}` }
    : { kind: 'under-way' };
}

async function findModel(
  reader: LastBackupDeps['reader'],
  { namespace, cluster, like }: Pick<LastBackupWish, 'namespace' | 'cluster' | 'like'>,
  signal: AbortSignal,
): Promise<KeptBackup | LastBackup | undefined> {
  if (like !== undefined) {
    const found = await reader.read(ETCD_BACKUP, { namespace, name: like }, signal);
    return found.kind === 'not-found'
      ? {
          kind: 'given-up',
          why: `there is no EtcdBackup ${like} in this namespace, whose store was to be used`,
        }
      : modelIn(found);
  }
  const page = await reader.list(ETCD_BACKUP, { namespace, limit: BACKUPS_MAX }, signal);
  if (page.kind !== 'done') {
    return givenUp(page);
  }
  return page.value.items
    .map((object) => readBackup(object))
    .find(
      ({ spec, invalid }) =>
        invalid === undefined &&
        spec.schedule !== undefined &&
        spec.suspend !== true &&
        spec.clusterName === cluster,
    );
}

function modelIn(found: Outcome<LiveObject>): KeptBackup | LastBackup {
  if (found.kind !== 'done') {
    return givenUp(found);
  }
  const backup = readBackup(found.value);
  const { invalid, name } = backup;
  return invalid === undefined
    ? backup
    : { kind: 'given-up', why: `EtcdBackup ${name} cannot be used: ${invalid}` };
}
