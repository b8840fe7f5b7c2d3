/**
 * The entry point of the restore Job, which prepares the data for the cluster's first member and serves it until the
 * Job is deleted.
 */

import { once } from 'node:events';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { EtcdRestoreStatus, RestoredData, RestoreJobReport } from '../../api/types/etcd-restore.ts';
import { historyIdOf } from '../../backup-catalog/backup-names.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import {
  type BackupPick,
  POD_UID_VARIABLE,
  parseRestoreJobConfig,
  RESTORE_CONFIG_VARIABLE,
  type RestoreJobConfig,
} from '../../resources/restore/restore-job-config.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { findMember } from '../backup/query-snapshot-candidates.ts';
import { sealDocument } from '../backup-format/cluster-documents.ts';
import {
  type ClusterAddress,
  connectToEtcdCluster,
  readAgentIdentity,
} from '../job-runtime/connect-to-etcd-cluster.ts';
import { errorReportOf } from '../job-runtime/job-errors.ts';
import { type JobEnvironment, openJobApi, StatusWriter } from '../job-runtime/status-writer.ts';
import { inspectBackup } from './inspect-backup.ts';
import { openRestoreStore, type PreparedCopy, prepareCopy, serveCopy } from './prepare-data-to-serve.ts';
import { checkTakeover, type TakeoverRequest, takeOver } from './take-over.ts';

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

const FENCING_POLL_MS = 200;

/**
 * Runs the Job. If it serves data, it never resolves: the operator deletes the Job when the data is no longer needed. An
 * evicted Pod must fail, so that Kubernetes replaces it.
 */
export async function runRestoreJob(
  environment: JobEnvironment,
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

    let before = await report({ job: config.pick.kind === 'upload' ? AWAITING_UPLOAD : DOWNLOADING });
    // The data of a member can change until it has stopped.
    while (config.pick.kind === 'survivor' && (before?.state ?? 'Fencing') === 'Fencing') {
      await pause(FENCING_POLL_MS, signal);
      before = await report({ job: DOWNLOADING });
    }
    const pinned = config.pinned ?? before?.selection;
    const identity = config.isSecure && !config.stage ? await readAgentIdentity('agent') : undefined;

    // Each Pod produces a different cluster ID, so the ID shows which Pod's data the seed downloaded.
    const copy = await prepareCopy(
      { ...config, pick: withAddress(config.pick, before?.survivorAddress), ...(pinned && { pinned }) },
      `${config.target.token}-${environment[POD_UID_VARIABLE] ?? ''}`,
      identity,
      async (selection) => void (await report({ selection }, 'quorate-selection')),
      signal,
    );
    const job = { reason: 'DataReady', message: await summaryOf(config, copy, signal) };

    if (config.rehearsedSinceMs !== undefined) {
      await report({ job, rehearsal: rehearsalResultOf(config.rehearsedSinceMs, copy.revision, before) });
      return;
    }
    const replaces = await takeOverIfRequested(config, copy, signal);

    using served = await serve(config, copy, identity, environment);
    logger.info(
      { backup: copy.manifest?.stored.name, url: served.data.url, bytes: served.data.bytes },
      'data ready',
    );
    await report({ job, data: { ...served.data, ...(replaces && { replaces }) } });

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

function rehearsalResultOf(
  sinceMs: number,
  revision: number,
  before: EtcdRestoreStatus | undefined,
): NonNullable<EtcdRestoreStatus['rehearsal']> {
  const { dataAgeSeconds } = before?.backup ?? {};
  const durationSeconds = Math.max(0, Math.round((Date.now() - sinceMs) / 1_000));
  const result = { time: timestampOf(Date.now()), revision, durationSeconds };
  return dataAgeSeconds === undefined ? result : { ...result, dataAgeSeconds };
}

async function serve(
  { pick }: RestoreJobConfig,
  copy: PreparedCopy,
  identity: TlsMaterial | undefined,
  environment: JobEnvironment,
): Promise<Disposable & { readonly data: RestoredData }> {
  const { clusterId: clusterID, revision, startRevision, selection, manifest } = copy;
  const { server, url, listSha256, bytes } = await serveCopy(copy, identity, environment);
  const data = {
    url,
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

/**
 * Returns a sentence that describes the data that the cluster loses if it is restored to `revision`. An unreachable
 * cluster is not an error, because the outage might be the reason for the restore.
 */
async function describeDataLoss(
  address: ClusterAddress,
  manifest: BackupManifest,
  revision: bigint,
  signal: AbortSignal,
): Promise<string> {
  using cluster = await connectToEtcdCluster(address);
  try {
    const { clientUrl, clusterId } = await findMember(cluster, cluster.clientUrls, signal);
    const current = await cluster.maintenance.revision(clientUrl, signal);
    if (current.kind === 'unknown' || clusterId !== manifest.cluster.id) {
      // Another restore has started a new revision sequence, so the revisions are not comparable.
      return 'The restore discards all later writes.';
    }
    const count = current.value - revision;
    return `The cluster is at revision ${current.value}, so the restore would discard ${count} ${count === 1n ? 'revision' : 'revisions'}.`;
  } catch (error) {
    signal.throwIfAborted();
    return `Could not determine how many revisions the restore would discard: ${error instanceof Error ? error.message : error}.`;
  }
}

/** The Pod of a surviving member has just been replaced, so DNS caches may still have its old address. */
function withAddress(pick: RestoreJobConfig['pick'], address: string | undefined): RestoreJobConfig['pick'] {
  if (pick.kind !== 'survivor' || address === undefined) {
    return pick;
  }
  const url = new URL(pick.url);
  url.hostname = urlHostOf(address);
  return { ...pick, url: url.href };
}

class SecretsNotStoredError extends Error {
  readonly code = 'SECRETS_NOT_STORED';
}

/**
 * Returns the status that the operator creates a new cluster from. A rehearsal makes the same checks. The next Job keeps
 * the selection, because the spec belongs to it.
 */
async function readBackupForCluster(
  config: RestoreJobConfig,
  signal: AbortSignal,
): Promise<Pick<EtcdRestoreStatus, 'backup' | 'selection'>> {
  const { pick, selectWith } = config;
  await using opened = await openRestoreStore(config);

  const found =
    pick.kind === 'named' || pick.kind === 'newest'
      ? await inspectUntilComplete({ ...opened, selectWith, toleratesGaps: false }, pick, signal)
      : undefined;
  const readAtMs = Date.now();
  const clusterSpec = await found?.readSpec();
  const secrets = config.restoresSecrets && (await found?.readSecrets());
  if (config.restoresSecrets && !secrets) {
    throw new SecretsNotStoredError(
      'the backup has no Secrets that the encryption key can read; only an EtcdBackup with includeSecrets stores them',
    );
  }

  const takeover = takeoverRequestOf(config);
  if (takeover !== undefined) {
    await checkTakeover(opened.store, found?.manifest, takeover, signal);
  }

  const remarks = [
    ...(found?.remarks ?? []),
    ...(clusterSpec ? [] : ['No spec is stored with this backup.']),
  ];
  return {
    backup: {
      ...(clusterSpec && { clusterSpec }),
      ...(secrets && {
        encryptedSecrets: (await sealDocument('secrets', secrets, opened.key)).toString('base64'),
      }),
      ...(found && { dataAgeSeconds: Math.max(0, Math.round((readAtMs - found.newestMs) / 1_000)) }),
      message: remarks.join(' '),
    },
    ...(found?.selection && { selection: found.selection }),
  };
}

/** Objects can arrive in a replica in any order, so a gap before the newest ones usually closes within seconds. */
const GAP_DELAYS_MS = [5_000, 10_000];

async function inspectUntilComplete(
  deps: Parameters<typeof inspectBackup>[0],
  pick: BackupPick,
  signal: AbortSignal,
) {
  for (const delayMs of GAP_DELAYS_MS) {
    const found = await inspectBackup({ ...deps, toleratesGaps: true }, pick, signal);
    if (!found?.hasGap) {
      return found;
    }
    await pause(delayMs, signal);
  }
  return inspectBackup(deps, pick, signal);
}

function takeoverRequestOf({
  restore,
  takeoverTime: time,
  specDigest,
  ownUid,
}: RestoreJobConfig): TakeoverRequest | undefined {
  return time === undefined
    ? undefined
    : { author: `EtcdRestore ${restore.namespace}/${restore.name}`, specDigest, time, ownUid };
}

/** Returns the clusters that this restore replaces by a takeover. */
async function takeOverIfRequested(config: RestoreJobConfig, copy: PreparedCopy, signal: AbortSignal) {
  const request = takeoverRequestOf(config);
  if (request === undefined) {
    return undefined;
  }
  await using opened = await openRestoreStore(config);
  return await takeOver(opened.store, copy, request, signal);
}
