/** Checks and writes the takeover marks of a restore. */

import { text as textOf } from 'node:stream/consumers';
import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { valueAt } from '../../api/validation/value-at-field-path.ts';
import { Successions, unrevokedClaimsOf } from '../../backup-catalog/backup-history-lineage.ts';
import { locateSnapshot } from '../../backup-catalog/backup-names.ts';
import { ignoring } from '../../backup-catalog/catalog-errors.ts';
import { listHistories } from '../../backup-catalog/list-histories.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { marksOf, takeoverDirectoryOf, writeTakeover } from '../../backup-catalog/takeover-marks.ts';
import { REPLACES_MAX, type Replacement } from '../../model/restore-progress-record.ts';
import { streamOf } from '../../runtime/byte-stream.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { parseJson } from '../../runtime/parse-json.ts';

export type TakeoverRequest = {
  /** The kind, namespace and name of the EtcdRestore. */
  readonly author: string;
  readonly specDigest: string | undefined;
  /** When the EtcdRestore was created. */
  readonly time: string;
  /** The EtcdCluster that is restored in place, which must not mark itself. */
  readonly ownUid?: string | undefined;
};

class TakeoverError extends Error {
  readonly code = 'TAKEOVER_IMPOSSIBLE';
}

class TakeoverRepeatedError extends Error {
  readonly code = 'TAKEOVER_REPEATED';
}

/** Fails before the cluster is created and the data is downloaded. @throws TakeoverError, TakeoverRepeatedError, StoreError */
export async function checkTakeover(
  store: BackupStoreClient,
  manifest: BackupManifest | undefined,
  request: TakeoverRequest,
  signal: AbortSignal,
): Promise<void> {
  const { folder, clusterId } = placeOf(manifest);
  await refuseRepetition(store, folder, request, signal);

  const name = `${takeoverDirectoryOf(folder, clusterId)}write.check`;
  await store.write(name, streamOf([Buffer.from('\n')]), signal).catch((error: unknown) => {
    if (errorCode(error) !== 'STORE_OBJECT_EXISTS') {
      throw errorCode(error) === 'STORE_FORBIDDEN'
        ? new TakeoverError(`the takeover mark cannot be written: ${errorText(error)}`)
        : error;
    }
  });
  await store.remove(name, signal).catch(() => undefined);
}

function placeOf(manifest: BackupManifest | undefined) {
  const place = locateSnapshot(manifest?.stored.name ?? '');
  if (manifest === undefined || place === undefined) {
    throw new TakeoverError(
      'the path names no backup in the directory of a backup history, so no cluster would find the mark',
    );
  }
  return { ...place, clusterId: manifest.cluster.id };
}

/** Git re-creates an EtcdRestore without its status, and the record of its restore is deleted with the cluster. */
async function refuseRepetition(
  store: BackupStoreClient,
  folder: string,
  { author, specDigest, time }: TakeoverRequest,
  signal: AbortSignal,
): Promise<void> {
  for (const { clusterId, markNames } of await listHistories(store, folder, signal)) {
    const { revokedUntil = '' } = marksOf(clusterId, markNames);
    for (const name of markNames) {
      const { takeover } = marksOf(clusterId, [name]);
      if (takeover === undefined || takeover.time === time) {
        continue;
      }
      const read = store.read(name, signal).then(textOf);
      const mark = parseJson(
        (await read.catch(ignoring('STORE_OBJECT_MISSING', 'STORE_OBJECT_ARCHIVED'))) ?? '',
      );
      const isRevoked = takeover.time <= revokedUntil;
      if (
        valueAt(mark, 'author') === author &&
        (isRevoked || valueAt(mark, 'specDigest') === (specDigest ?? ''))
      ) {
        throw new TakeoverRepeatedError(
          `${author} already took over from cluster ${clusterId} at ${takeover.time}${isRevoked ? ', and that takeover was revoked' : ''}. A takeover never runs twice. Remove the manifest, or check that you want another failover`,
        );
      }
    }
  }
}

/**
 * Marks the cluster that the restored history has become, and returns the clusters that the new cluster replaces.
 * @throws TakeoverError, StoreError
 */
export async function takeOver(
  store: BackupStoreClient,
  { manifest, revision }: { readonly manifest: BackupManifest | undefined; readonly revision: number },
  { time, author, specDigest, ownUid = '' }: TakeoverRequest,
  signal: AbortSignal,
): Promise<Replacement[]> {
  const { folder, id, clusterId } = placeOf(manifest);
  const histories = (await readCatalog(store, folder, signal)).histories.filter(
    (each) => each.folder === folder,
  );
  const successions = new Successions(histories);
  const last = successions.unreplaced(successions.withLater(histories.filter((each) => each.id === id)));
  const current = last.filter(({ clusterUids }) => !clusterUids.includes(ownUid));

  const clusterIds = new Set(last.length === 0 ? [clusterId] : current.map((each) => each.clusterId));
  for (const clusterID of clusterIds) {
    await writeTakeover(store, folder, { clusterID, time, revision, specDigest }, author, signal);
  }
  return [
    ...current.flatMap((each) => unrevokedClaimsOf(each, histories)),
    ...[...clusterIds].map((each) => ({ id: each, since: time, isTakeover: true as const })),
  ].slice(-REPLACES_MAX);
}
