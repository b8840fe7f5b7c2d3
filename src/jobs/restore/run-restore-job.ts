/**
 * The entry point of the restore Job, which prepares the data for the cluster's first member and serves it until the
 * Job is deleted.
 */

import { once } from 'node:events';
import { serveData } from '../../adapters/transfer/serve-data-directory.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { EtcdRestoreStatus, RestoredData, RestoreJobReport } from '../../api/types/etcd-restore.ts';
import { historyIdOf } from '../../backup-catalog/backup-names.ts';
import {
  POD_ADDRESS_VARIABLE,
  POD_UID_VARIABLE,
  parseRestoreJobConfig,
  RESTORE_CONFIG_VARIABLE,
  RESTORE_PORT,
  type RestoreJobConfig,
} from '../../resources/restore/restore-job-config.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { readAgentIdentity } from '../job-runtime/connect-to-etcd-cluster.ts';
import type { Environment } from '../job-runtime/create-job-status-writer.ts';
import { openJobApi } from '../job-runtime/create-job-status-writer.ts';
import { StatusWriter } from '../job-runtime/status-writer.ts';
import { describeDataLoss } from './describe-data-loss.ts';
import { type PreparedCopy, prepareCopy } from './prepare-data-to-serve.ts';
import { readBackupForCluster, takeOver } from './prepare-new-cluster.ts';
import { errorReportOf } from './restore-errors.ts';

const DOWNLOADING: RestoreJobReport = {
  reason: 'Downloading',
  message: 'Downloading and verifying the data to restore.',
};
const INSPECTING: RestoreJobReport = {
  reason: 'Downloading',
  message: 'Reading the spec that is stored with the backup.',
};
const AWAITING_UPLOAD: RestoreJobReport = {
  reason: 'Downloading',
  message: 'Receiving and verifying the file that `kubectl etcd restore --from-file` uploads.',
};

/**
 * Runs the Job. If it serves data, it never resolves: the operator deletes the Job when the data is no longer needed. An
 * evicted Pod must fail, so that Kubernetes replaces it.
 */
export async function runRestoreJob(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseRestoreJobConfig(environment[RESTORE_CONFIG_VARIABLE] ?? '');
  const { generation: _unused, ...object } = config.restore;
  await using connection = openJobApi(environment);
  // With their own field managers, the selection and the stored spec outlive the reports of this Pod.
  const report = (status: EtcdRestoreStatus, fieldManager = 'quorate-restore') => {
    const api = connection.apiOf(fieldManager);
    const writer = new StatusWriter<EtcdRestoreStatus>({ api, type: ETCD_RESTORE, object, logger });
    return writer.writeResult(status, signal);
  };
  try {
    if (config.stage === 'inspect') {
      await report({ job: INSPECTING });
      const inspected = await readBackupForCluster(config, signal);
      // The report must not count as progress of the next Job.
      await report({});
      await report(inspected, 'quorate-inspect');
      return;
    }
    const before = await report({ job: config.pick.kind === 'upload' ? AWAITING_UPLOAD : DOWNLOADING });
    const pinned = config.pinned ?? before?.selection;
    const identity = config.isSecure && !config.stage ? await readAgentIdentity('agent') : undefined;
    // Each Pod produces a different cluster ID, so the ID shows which Pod's data the seed downloaded.
    const copy = await prepareCopy(
      { ...config, ...(pinned && { pinned }) },
      `${config.target.token}-${environment[POD_UID_VARIABLE] ?? ''}`,
      identity,
      async (selection) => void (await report({ selection }, 'quorate-selection')),
      signal,
    );
    const job = { reason: 'DataReady', message: await summaryOf(config, copy, signal) };
    if (config.rehearsedSinceMs !== undefined) {
      const { dataAgeSeconds } = before?.backup ?? {};
      const durationSeconds = Math.max(0, Math.round((Date.now() - config.rehearsedSinceMs) / 1_000));
      const result = { time: timestampOf(Date.now()), revision: copy.revision, durationSeconds };
      await report({ job, rehearsal: dataAgeSeconds === undefined ? result : { ...result, dataAgeSeconds } });
      return;
    }
    if (config.takeoverTime !== undefined) {
      await takeOver(config, copy, config.takeoverTime, signal);
    }
    using served = await serve(config, copy, identity, environment);
    logger.info(
      { backup: copy.manifest?.stored.name, url: served.data.url, bytes: served.data.bytes },
      'data ready',
    );
    await report({ job, data: served.data });
    signal.throwIfAborted();
    await once(signal, 'abort');
  } catch (error) {
    if (!signal.aborted) {
      await report({ job: errorReportOf(error, config) });
      throw error;
    }
  }
  throw new Error(
    'the restore Job received a termination signal and stopped serving the restored data to the cluster',
  );
}

async function serve(
  { isSecure, pick }: RestoreJobConfig,
  { dataDirectory, clusterId: clusterID, revision, startRevision, selection, manifest }: PreparedCopy,
  identity: TlsMaterial | undefined,
  environment: Environment,
): Promise<Disposable & { readonly data: RestoredData }> {
  const { server, listSha256, bytes } = await serveData(dataDirectory, {
    host: '0.0.0.0',
    port: RESTORE_PORT,
    identity,
  });
  const data = {
    url: `${isSecure ? 'https' : 'http'}://${urlHostOf(environment[POD_ADDRESS_VARIABLE] ?? '')}:${RESTORE_PORT}`,
    listSha256,
    bytes,
    podUID: environment[POD_UID_VARIABLE] ?? '',
    clusterID,
    revision,
    startRevision,
    ...(pick.kind === 'survivor' && { member: pick.member }),
    ...(manifest && { history: historyIdOf(manifest.cluster) }),
    ...(selection && { selection }),
  };
  return { data, [Symbol.dispose]: () => void server.close() };
}

async function summaryOf(
  { pick, replaces, restore }: RestoreJobConfig,
  { manifest, revision, remarks }: PreparedCopy,
  signal: AbortSignal,
): Promise<string> {
  const source =
    pick.kind === 'survivor'
      ? `the data of ${pick.member}`
      : manifest === undefined
        ? 'the snapshot file'
        : `the backup of ${manifest.takenAt} in backup history ${historyIdOf(manifest.cluster)}`;
  const ready = [`Revision ${revision} was prepared from ${source}.`, ...remarks].join(' ');
  if (replaces === null || manifest === undefined) {
    return ready;
  }
  const address = {
    cluster: { name: replaces.cluster },
    backup: { namespace: restore.namespace },
    members: replaces.members,
  };
  return `${ready} ${await describeDataLoss(address, manifest, BigInt(revision), signal)}`;
}
