/** Restores a backup into a temporary etcd, and checks that this etcd serves the data that the cluster had. */

import { join } from 'node:path';
import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { hasherOf } from '../../adapters/etcd/etcdutl.ts';
import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import { waitUntilApplied } from '../../adapters/etcd/wait-until-applied.ts';
import { waitUntilEtcdServes } from '../../adapters/etcd/wait-until-serving.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import type { Clock } from '../../runtime/clock.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import type { BuiltData } from '../restore/build-from-restore-point.ts';
import { buildSelectedData } from '../restore/build-from-restore-point.ts';
import { findFreePort, HOST, startEtcd } from '../restore/etcd-process.ts';
import { createPrivateEtcd } from '../restore/spawn-temporary-etcd.ts';

/** The restored etcd does not serve requests, or its keys differ from the keys that the cluster had. */
class RestoreTestFailedError extends Error {
  readonly code = 'DRILL_FAILED';
}

type VerifyBackupDeps = {
  readonly store: BackupStore;
  readonly key: BackupKey | undefined;
  readonly programs: { readonly etcd: string; readonly etcdutl: string };
  readonly clock: Pick<Clock, 'nowMs' | 'pause'>;
};

/**
 * Builds the data as a restore does, for the cluster's etcd version, and verifies the result.
 * @throws RestoreTestFailedError, and the errors of a restore
 */
export async function verifyBackup(
  { store, key, programs, clock }: VerifyBackupDeps,
  pick: BackupPick,
  etcdVersion: string,
  workFolder: string,
  signal: AbortSignal,
): Promise<BuiltData> {
  const version = parseEtcdVersion(etcdVersion);
  if (version === undefined) {
    throw new RestoreTestFailedError(`"${etcdVersion}" is not an etcd version`);
  }
  const [client, peer] = [await findFreePort(), await findFreePort()];
  const [clientUrl, peerUrl] = [`http://${HOST}:${client}`, `http://${HOST}:${peer}`];
  const dataDirectory = join(workFolder, 'data');
  const options = { version, dataDirectory, memberName: 'm0', peerUrl, token: 'drill', bumpsRevision: false };
  const hasher = hasherOf(programs.etcdutl, version);
  const deps = { store, key, etcdutl: programs.etcdutl, hasher, etcd: createPrivateEtcd(programs.etcd) };
  const built = await buildSelectedData(deps, pick, options, join(workFolder, 'fetched'), signal);
  const flags = {
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
  };
  const etcd = startEtcd(programs.etcd, dataDirectory, flags, signal);
  const clients = createEtcd3Clients();
  const http = createHttpClient();
  try {
    const why = await Promise.race([waitUntilEtcdServes(http, clock, clientUrl, signal), etcd.failed]);
    if (why !== undefined) {
      throw new RestoreTestFailedError(`failed to start etcd on the restored data: ${why}`);
    }
    if (built.manifest !== undefined) {
      await compareHash(createEtcd3MaintenanceApi(clients), clientUrl, built.manifest, signal);
    }
    // The metrics are served even if the data requires authentication.
    await waitUntilApplied(http, clock, clientUrl, built.revision, signal);
    return built;
  } finally {
    clients.close();
    await http.close();
    await etcd.stop();
  }
}

/**
 * Compares the key hash through the running etcd, because etcdutl 3.5 cannot compute it. Skips the comparison if the
 * data requires authentication, because etcd then returns no hash. Also skips it if the compaction revision differs,
 * which gives a different hash for the same data.
 */
async function compareHash(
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
    throw new RestoreTestFailedError(
      `the keys restored from ${stored.name} at revision ${hash.revision} differ from the keys that the cluster had when the backup was taken (hash ${found.hash}, expected ${hash.value}); do not rely on this backup, and take a new backup`,
    );
  }
}
