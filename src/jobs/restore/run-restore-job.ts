/**
 * The entry point of the restore Job, which prepares the data for the cluster's first member and serves it until the
 * Job is deleted.
 */

import { once } from 'node:events';
import { createHttpObjectApi } from '../../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../adapters/kube/http-transport.ts';
import { podCredentials } from '../../adapters/kube/pod-credentials.ts';
import { serveData } from '../../adapters/transfer/serve-data-directory.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { EtcdRestoreStatus, RestoreJobReport } from '../../api/types/etcd-restore.ts';
import { historyIdOf } from '../../backup-catalog/backup-names.ts';
import type { RestoreSelection } from '../../model/restore-progress-record.ts';
import { API_ACCESS_PATH, TLS_PATH } from '../../resources/container-paths.ts';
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
import type { Environment } from '../job-runtime/create-job-status-writer.ts';
import { readAgentTlsIdentity } from '../job-runtime/read-agent-tls-identity.ts';
import { StatusWriter } from '../job-runtime/status-writer.ts';
import { describeDataLoss } from './describe-data-loss.ts';
import { type PreparedCopy, prepareCopy } from './prepare-data-to-serve.ts';
import { errorReportOf } from './restore-errors.ts';

const DOWNLOADING: RestoreJobReport = {
  reason: 'Downloading',
  message: 'Downloading and verifying the data to restore.',
};
const AWAITING_UPLOAD: RestoreJobReport = {
  reason: 'Downloading',
  message: 'Receiving and verifying the file that `kubectl etcd restore --from-file` uploads.',
};

/**
 * Runs the Job, and never resolves: the operator deletes the Job when the data is no longer needed. An evicted Pod must
 * fail, so that Kubernetes replaces it.
 */
export async function runRestoreJob(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseRestoreJobConfig(environment[RESTORE_CONFIG_VARIABLE] ?? '');
  const { generation: _unused, ...object } = config.restore;
  const podUID = environment[POD_UID_VARIABLE] ?? '';
  const transport = createHttpTransport(podCredentials(API_ACCESS_PATH, environment));
  const nowMs = (): number => performance.now();
  const writerOf = (fieldManager: string): StatusWriter<EtcdRestoreStatus> =>
    new StatusWriter({
      api: createHttpObjectApi({ transport, fieldManager }),
      type: ETCD_RESTORE,
      object,
      logger,
      nowMs,
    });
  const status = writerOf('quorate-restore');
  // With its own field manager, the selection outlives the reports of this Pod.
  const onSelected = async (selection: RestoreSelection): Promise<void> =>
    void (await writerOf('quorate-selection').writeResult({ selection }, signal));
  try {
    const before = await status.writeResult(
      { job: config.pick.kind === 'upload' ? AWAITING_UPLOAD : DOWNLOADING },
      signal,
    );
    const pinned = config.pinned ?? before?.selection;
    const identity = config.isSecure ? await readAgentTlsIdentity(`${TLS_PATH}/agent`) : undefined;
    // Each Pod produces a different cluster ID, so the ID shows which Pod's data the seed downloaded.
    const copy = await prepareCopy(
      { ...config, ...(pinned && { pinned }) },
      `${config.target.token}-${podUID}`,
      identity,
      onSelected,
      signal,
    );
    const served = await serveData(copy.dataDirectory, { host: '0.0.0.0', port: RESTORE_PORT, identity });
    using _server = { [Symbol.dispose]: () => void served.server.close() };
    const url = `${config.isSecure ? 'https' : 'http'}://${urlHostOf(environment[POD_ADDRESS_VARIABLE] ?? '')}:${RESTORE_PORT}`;
    const { listSha256, bytes } = served;
    const { clusterId: clusterID, revision, startRevision, selection } = copy;
    const member = config.pick.kind === 'survivor' ? { member: config.pick.member } : {};
    const history = copy.manifest === undefined ? {} : { history: historyIdOf(copy.manifest.cluster) };
    logger.info({ backup: copy.manifest?.stored.name, url, bytes }, 'data ready');
    await status.writeResult(
      {
        job: { reason: 'DataReady', message: await summaryOf(config, copy, signal) },
        data: {
          url,
          listSha256,
          bytes,
          podUID,
          clusterID,
          revision,
          startRevision,
          ...member,
          ...history,
          ...(selection && { selection }),
        },
      },
      signal,
    );
    signal.throwIfAborted();
    await once(signal, 'abort');
  } catch (error) {
    if (!signal.aborted) {
      await status.writeResult({ job: errorReportOf(error, config) }, signal);
      throw error;
    }
  } finally {
    await transport.close();
  }
  throw new Error(
    'the restore Job received a termination signal and stopped serving the restored data to the cluster',
  );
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
