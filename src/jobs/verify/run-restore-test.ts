/**
 * The entry point of a restore test Job, which restores the latest state of a schedule and reports the result in the
 * EtcdBackup status.
 */

import { join } from 'node:path';
import { waitUntilApplied } from '../../adapters/etcd/wait-until-applied.ts';
import { waitUntilEtcdServes } from '../../adapters/etcd/wait-until-serving.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import { transitionTime } from '../../api/transition-time.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import {
  BACKUP_CONFIG_VARIABLE,
  type BackupJobConfig,
  parseBackupJobConfig,
  STATUS_OWNERS,
} from '../../resources/backup/backup-job-config.ts';
import { type BackupPick, schedulePickOf, WORK_PATH } from '../../resources/restore/restore-job-config.ts';
import { type Clock, systemClock } from '../../runtime/clock.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { problemOf } from '../job-runtime/job-errors.ts';
import { openJobStore } from '../job-runtime/open-job-store.ts';
import { backupFolderOf } from '../job-runtime/report-stored-backups.ts';
import { type JobEnvironment, openJobStatus, readBackupStatus } from '../job-runtime/status-writer.ts';
import {
  type BuiltData,
  buildFromRestorePoint,
  describeComparison,
} from '../restore/build-from-restore-point.ts';
import { type EtcdBinaryPaths, findEtcdContainerBinaries } from '../restore/find-etcd-binaries.ts';
import { createPrivateEtcd, findFreePort, HOST, startEtcd } from '../restore/temporary-etcd.ts';

/** Runs the Job. On failure, reports the error in the status and then rejects. */
export async function runRestoreTest(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  const before = await readBackupStatus(status.api, config.backup, signal);

  const report = (
    conditionStatus: Condition['status'],
    problem: BackupProblem,
    lastVerifiedTime: string | undefined,
  ): Promise<unknown> => {
    const verified = { type: 'Verified', status: conditionStatus };
    const lastTransitionTime = transitionTime(before.conditions, verified, timestampOf(Date.now()));
    const conditions = [
      { ...verified, ...problem, observedGeneration: config.backup.generation, lastTransitionTime },
    ];
    // Server-side apply removes a field that its owner omits, so a failure report repeats the time of the last success.
    const fields = { conditions, ...(lastVerifiedTime === undefined ? {} : { lastVerifiedTime }) };
    return status.writerOf(config.backup, STATUS_OWNERS.drill).writeResult(fields, signal);
  };

  try {
    const { status: verdict, ...result } = verdictOf(await testRestore(config, before, signal));
    logger.info(result.message);
    await report(verdict, result, verdict === 'True' ? timestampOf(Date.now()) : before.lastVerifiedTime);
  } catch (error) {
    if (errorCode(error) === 'BACKUP_MISSING' && before.lastSuccessfulTime === undefined) {
      await report(
        'Unknown',
        {
          reason: 'BackupAwaited',
          message: 'The schedule has not stored a backup yet, so there is nothing to test.',
        },
        undefined,
      );
      return;
    }
    await report('False', problemOf(error), before.lastVerifiedTime).catch(() => undefined);
    throw error;
  }
}

async function testRestore(
  config: BackupJobConfig,
  status: EtcdBackupStatus,
  signal: AbortSignal,
): Promise<BuiltData> {
  await using opened = await openJobStore(config);
  const programs = await findEtcdContainerBinaries(signal);
  const pick = {
    ...schedulePickOf(backupFolderOf(config), config.backup.name, status),
    clusterUid: config.cluster.uid,
    ignoresPredecessor: true as const,
  };
  const deps = { ...opened, programs, clock: systemClock, quotaBytes: config.cluster.quotaBytes };
  return await verifyBackup(deps, pick, config.cluster.version, WORK_PATH, signal);
}

/** A test that has compared nothing proves only that etcd starts. */
export function verdictOf(built: BuiltData): BackupProblem & Pick<Condition, 'status'> {
  const { manifest, revision, comparedRevision, remarks } = built;
  const replayed = revision - BigInt(manifest?.etcd.revision ?? revision);
  const changes = replayed === 0n ? '' : `, and ${replayed} later revisions were replayed`;
  const witness = manifest?.etcd.hash?.witness;
  const message = [
    `The backup of ${manifest?.takenAt} was restored into a separate etcd${changes}. That test instance served revision ${revision}.`,
    describeComparison(built),
    ...(witness === undefined
      ? []
      : [`A second member, ${witness.memberId}, had the same keys as the source of the backup.`]),
    ...(comparedRevision === undefined
      ? [
          'The member reported no hash, or compacted its history while the backup started. The next backup records a new hash.',
        ]
      : []),
    ...remarks,
  ].join(' ');
  return comparedRevision === undefined
    ? { status: 'Unknown', reason: 'NotCompared', message }
    : { status: 'True', reason: 'Restored', message };
}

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
 * Builds the data as a restore does, and checks that a temporary etcd serves the data that the cluster had.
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
  const built = await buildFromRestorePoint(deps, pick, options, join(workFolder, 'fetched'), signal);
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
