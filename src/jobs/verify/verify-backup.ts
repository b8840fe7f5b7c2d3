/** Restores a backup into a temporary etcd, and checks that this etcd serves the data that the cluster had. */

import { join } from 'node:path';
import { waitUntilApplied } from '../../adapters/etcd/wait-until-applied.ts';
import { waitUntilEtcdServes } from '../../adapters/etcd/wait-until-serving.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import type { Clock } from '../../runtime/clock.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { KeyedStore } from '../backup-format/encryption-keys.ts';
import type { BuiltData } from '../restore/build-from-restore-point.ts';
import { buildSelectedData } from '../restore/build-from-restore-point.ts';
import { findFreePort, HOST, startEtcd } from '../restore/etcd-process.ts';
import type { EtcdBinaryPaths } from '../restore/find-etcd-binaries.ts';
import { createPrivateEtcd } from '../restore/spawn-temporary-etcd.ts';

/** The restored etcd does not serve requests, or its keys differ from the keys that the cluster had. */
class RestoreTestFailedError extends Error {
  readonly code = 'DRILL_FAILED';
}

type VerifyBackupDeps = KeyedStore & {
  readonly programs: EtcdBinaryPaths;
  /** The quota of the cluster. */
  readonly quotaBytes?: number | undefined;
  readonly clock: Pick<Clock, 'nowMs' | 'pause'>;
};

/**
 * Builds the data as a restore does, for the cluster's etcd version, and verifies the result.
 * @throws RestoreTestFailedError, and the errors of a restore
 */
export async function verifyBackup(
  { store, key, programs, clock, quotaBytes }: VerifyBackupDeps,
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
  const options = {
    version,
    dataDirectory,
    memberName: 'm0',
    peerUrl,
    token: 'drill',
    bumpsRevision: false,
    quotaBytes,
    // A cluster that has outgrown its volumes keeps its earlier quota.
    toleratesExcess: true,
  };
  const { etcdutl } = programs;
  const deps = {
    store,
    key,
    etcdutl,
    hasher: undefined,
    alwaysRunsEtcd: true,
    etcd: createPrivateEtcd(programs.etcd),
  };
  const built = await buildSelectedData(deps, pick, options, join(workFolder, 'fetched'), signal);
  if (built.dispute !== undefined) {
    throw new RestoreTestFailedError(built.dispute);
  }
  const flags = {
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
  };
  const etcd = startEtcd(programs.etcd, dataDirectory, flags, signal);
  const http = createHttpClient();
  try {
    const why = await Promise.race([waitUntilEtcdServes(http, clock, clientUrl, signal), etcd.failed]);
    if (why !== undefined) {
      throw new RestoreTestFailedError(`failed to start etcd on the restored data: ${why}`);
    }
    // The metrics are served even if the data requires authentication.
    const served = await waitUntilApplied(http, clock, clientUrl, async () => true, signal);
    // etcd expires the keys of short leases as soon as it runs.
    if (served < built.revision) {
      throw new RestoreTestFailedError(
        `etcd serves revision ${served} instead of the restored revision ${built.revision}`,
      );
    }
    return built;
  } finally {
    await http.close();
    await etcd.stop();
  }
}
