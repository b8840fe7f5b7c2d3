/** Restores a backup into an etcd that nobody uses, and looks whether it serves what the cluster had. */

import { join } from 'node:path';
import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { hasherOf } from '../../adapters/etcd/etcdutl.ts';
import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import { untilApplied } from '../../adapters/etcd/until-applied.ts';
import { untilServing } from '../../adapters/etcd/until-serving.ts';
import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import type { BackupManifest } from '../../catalog/manifest.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import type { BackupPick } from '../../resources/restore/restore-order.ts';
import type { Clock } from '../../runtime/clock.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { BackupKey } from '../format/key.ts';
import type { BuiltData } from '../restore/build-picked.ts';
import { buildPicked } from '../restore/build-picked.ts';
import { freePort, HOST, startEtcd } from '../restore/etcd-process.ts';
import { spawnedEtcd } from '../restore/spawn-private-etcd.ts';

/** The restored etcd does not serve, or serves other keys than the cluster had. */
class DrillFailedError extends Error {
  readonly code = 'DRILL_FAILED';
}

type ProveBackupDeps = {
  readonly store: BackupStore;
  readonly key: BackupKey | undefined;
  readonly programs: { readonly etcd: string; readonly etcdutl: string };
  readonly clock: Pick<Clock, 'nowMs' | 'pause'>;
};

/** Builds the data as a restore does, for the cluster's etcd version. @throws DrillFailedError, and the errors of a restore */
export async function proveBackup(
  { store, key, programs, clock }: ProveBackupDeps,
  pick: BackupPick,
  etcdVersion: string,
  workFolder: string,
  signal: AbortSignal,
): Promise<BuiltData> {
  const version = parseEtcdVersion(etcdVersion);
  if (version === undefined) {
    throw new DrillFailedError(`"${etcdVersion}" is not an etcd version`);
  }
  const [client, peer] = [await freePort(), await freePort()];
  const [clientUrl, peerUrl] = [`http://${HOST}:${client}`, `http://${HOST}:${peer}`];
  const dataDirectory = join(workFolder, 'data');
  const wish = { version, dataDirectory, memberName: 'm0', peerUrl, token: 'drill', bumpsRevision: false };
  const hasher = hasherOf(programs.etcdutl, version);
  const deps = { store, key, etcdutl: programs.etcdutl, hasher, etcd: spawnedEtcd(programs.etcd) };
  const built = await buildPicked(deps, pick, wish, join(workFolder, 'fetched'), signal);
  const flags = {
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
  };
  const etcd = startEtcd(programs.etcd, dataDirectory, flags, signal);
  const clients = createEtcd3Clients();
  const http = createHttpClient();
  try {
    const why = await Promise.race([untilServing(http, clock, clientUrl, signal), etcd.failed]);
    if (why !== undefined) {
      throw new DrillFailedError(`the data is restored, and an etcd is started on it: ${why}`);
    }
    await compare(createEtcd3MaintenanceApi(clients), clientUrl, built.manifest, signal);
    // The metrics are served even if the data requires authentication.
    await untilApplied(http, clock, clientUrl, built.revision, signal);
    return built;
  } finally {
    clients.close();
    await http.close();
    await etcd.stop();
  }
}

/**
 * Asks for the hash as well, which etcdutl of 3.5 cannot make. Where the data has users nobody is told; and another
 * compaction than at the time of the hash makes another one of the same data.
 */
async function compare(
  maintenance: MaintenanceApi,
  clientUrl: string,
  { etcd: { hash }, stored }: BackupManifest,
  signal: AbortSignal,
): Promise<void> {
  const answer =
    hash === null ? undefined : await maintenance.hashKv(clientUrl, BigInt(hash.revision), signal);
  if (hash === null || answer?.kind !== 'answered') {
    return;
  }
  const found = answer.value;
  if (found.compactRevision === BigInt(hash.compactRevision) && found.hash !== hash.value) {
    throw new DrillFailedError(
      `${stored.name} serves other keys at revision ${hash.revision} than the cluster had (hash ${found.hash} in place of ${hash.value}): do not count on it, and make another one`,
    );
  }
}
