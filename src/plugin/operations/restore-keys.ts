/** Runs a restore of keys, or its preview: through an EtcdRestore for an EtcdCluster, and through a Job for a release. */

import type { Job, LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { ETCD_RESTORE_SCHEMA } from '../../api/generated/etcd-restore-schema.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type {
  EtcdRestoreStatus,
  KeysResult,
  RestoreKeys,
  RestoreSelection,
} from '../../api/types/etcd-restore.ts';
import { pickValidFields } from '../../api/validation/validate-against-crd-schema.ts';
import { readSnapshotName } from '../../backup-catalog/backup-names.ts';
import { KEYS_FINISHED } from '../../model/restore-progress-record.ts';
import { jsonVariable } from '../../resources/backup/job-pod.ts';
import { JOB } from '../../resources/kubernetes-resource-kinds.ts';
import { isFinished, readRestore } from '../../resources/read/parse-restore-resource.ts';
import { findPodProblem } from '../../resources/read/why-pod-is-not-running.ts';
import {
  KEYS_STATUS_ANNOTATION,
  RESTORE_KEYS_VARIABLE,
  type RestoreKeysRequest,
} from '../../resources/restore/restore-keys-request.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { type CommandContext, checkedApi, cleanUp, requirePermission, tryList } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';
import { readJobTemplate } from '../release/read-job-template.ts';
import { followObject } from './follow-progress.ts';
import { planRestore, type Source } from './restore-plan.ts';
import { uniqueNameOf } from './temporary-pod.ts';

export type KeysReport = {
  readonly keys: KeysResult;
  readonly selection: RestoreSelection | undefined;
  readonly clusterID: string | undefined;
  readonly message: string;
};

/** Without `preview`, this is the preview. With it, the same data is restored, and later writes of clients are kept. */
export type KeysRestore = (
  preview: KeysReport | undefined,
  onProgress: (text: string) => void,
) => Promise<KeysReport>;

/** An operator reports on a restore within seconds, and a Job starts within this time unless it is stuck. */
const START_MS_MAX = 60_000;

export async function keysRestoreOfCluster(
  context: CommandContext,
  cluster: EtcdCluster,
  source: Source,
  keys: RestoreKeys,
): Promise<KeysRestore> {
  await requirePermission(context, 'create', ETCD_RESTORE);

  return async (preview, onProgress) => {
    const { manifest } = planRestore(
      cluster,
      preview ? pinned(source, preview.selection) : source,
      Date.now(),
    );
    const name = uniqueNameOf(cluster.metadata.name.slice(0, 32), preview ? 'keys' : 'preview');
    const fields = preview
      ? { keys: { ...keys, unchangedSince: preview.keys.revision } }
      : { keys, dryRun: true };
    const spec = { ...manifest.spec, restoreType: 'Keys', ...fields } as const;
    await checkedApi(context)
      .create(ETCD_RESTORE, { ...manifest, metadata: { ...manifest.metadata, name }, spec })
      .catch((error: unknown) => {
        throw error instanceof PluginError &&
          /Unsupported value: "Keys"|unknown field "spec.keys"/.test(error.message)
          ? new PluginError(
              'REQUEST_REFUSED',
              `the CRDs are older than this plugin, and nothing was changed. ${UPGRADE}`,
            )
          : error;
      });
    await using _ = {
      [Symbol.asyncDispose]: async () => (preview ? undefined : cleanUp(context, ETCD_RESTORE, { name })),
    };
    if (preview) {
      process.stderr.write(`Created EtcdRestore ${name}. It continues if you interrupt this command.\n`);
    }

    const sinceMs = performance.now();
    const isDone = (restore: ReturnType<typeof readRestore>): boolean => {
      if (restore.status.phase === undefined && performance.now() - sinceMs > START_MS_MAX) {
        throw new PluginError(
          'OPERATOR_SILENT',
          `no operator has started EtcdRestore ${name} within a minute. Check that the operator is running.`,
        );
      }
      onProgress(restore.status.conditions?.[0]?.message ?? 'Starting.');
      return isFinished(restore);
    };
    const { status } = await followObject(context, { type: ETCD_RESTORE, name, read: readRestore, isDone });
    const { message = '' } = status.conditions?.[0] ?? {};
    const why = /^spec.restoreType /.test(message)
      ? `the operator is older than this plugin, and nothing was changed. ${UPGRADE}`
      : message;
    return reportOf({ ...status, clusterID: spec.clusterID ?? '' }, why);
  };
}

const UPGRADE = 'Upgrade the operator and its CRDs.';

/** A newer backup can arrive after the preview. A revision, and the path of one backup, select the same data again. */
export function pinned(source: Source, selection: RestoreSelection | undefined): Source {
  const { path, backup } = source;
  const isSeries =
    path === undefined ? backup.spec.schedule !== undefined : readSnapshotName(path) === undefined;
  return isSeries && selection?.history !== undefined
    ? { ...source, history: selection.history, pointInTime: { revision: selection.revision } }
    : source;
}

/** Kubernetes removes the Job of a command that was killed. */
const JOB_TTL_SECONDS = 24 * 3_600;

export async function keysRestoreOfRelease(
  context: CommandContext,
  release: string,
  source: NonNullable<RestoreKeysRequest['source']>,
  keys: RestoreKeys,
): Promise<KeysRestore> {
  await requirePermission(context, 'create', JOB);
  const template = await readJobTemplate(context, release, 'restore-keys');

  return async (preview, onProgress) => {
    const request: RestoreKeysRequest = {
      ...keys,
      dryRun: preview === undefined,
      source: { ...source, pinned: preview?.selection },
      ...(preview && { unchangedSince: preview.keys.revision, clusterId: preview.clusterID }),
    };
    const { metadata, spec } = template.template;
    const containers = (spec?.containers ?? []).map((each) =>
      each.name === 'job'
        ? { ...each, env: [...(each.env ?? []), jsonVariable(RESTORE_KEYS_VARIABLE, request)] }
        : each,
    );
    const name = uniqueNameOf(release.slice(0, 40), preview ? 'keys' : 'preview');
    await checkedApi(context).create(JOB, {
      metadata: { ...metadata, name, namespace: context.namespace },
      spec: {
        ...template,
        ttlSecondsAfterFinished: JOB_TTL_SECONDS,
        template: { metadata, spec: { ...spec, containers } },
      },
    });
    await using _ = {
      [Symbol.asyncDispose]: async () => (preview ? undefined : cleanUp(context, JOB, { name })),
    };
    if (preview) {
      process.stderr.write(`Created Job ${name}. It continues if you interrupt this command.\n`);
    }
    return await followJob(context, name, onProgress);
  };
}

async function followJob(
  context: CommandContext,
  name: string,
  onProgress: (text: string) => void,
): Promise<KeysReport> {
  const read = (job: LiveObject<Job>) => ({
    status: pickValidFields(
      ETCD_RESTORE_SCHEMA,
      'status',
      parseJson(job.metadata.annotations?.[KEYS_STATUS_ANNOTATION] ?? '{}'),
    ).fields as EtcdRestoreStatus,
    failure: job.status?.conditions?.find(({ type, status }) => type === 'Failed' && status === 'True'),
    failedPods: job.status?.failed ?? 0,
  });

  const sinceMs = performance.now();
  const { status, failure, failedPods } = await followObject(context, {
    type: JOB,
    name,
    read,
    isDone: ({ status: { job }, failure, failedPods }) => {
      onProgress(job?.message ?? 'Waiting for the Pod of the Job to start.');
      const isStuck = job === undefined && (failedPods > 0 || performance.now() - sinceMs > START_MS_MAX * 5);
      return job?.reason === KEYS_FINISHED || failure !== undefined || isStuck;
    },
  });
  if (status.job?.isError || status.job?.reason === KEYS_FINISHED) {
    return reportOf(status, status.job.message);
  }

  const [pod] =
    (await tryList(context, POD, { namespace: context.namespace, labelSelector: `job-name=${name}` })) ?? [];
  if (status.job !== undefined) {
    const ended = pod?.status?.containerStatuses?.find((each) => each.name === 'job')?.state?.terminated;
    const cause = pod?.status?.message ?? ended?.reason ?? failure?.message;
    const message = `the Job ${name} failed (${cause}). Its last report was: ${status.job.message} Keys that it has written remain. Check the values jobs.resources and jobs.workVolume, and run the command again.`;
    return reportOf(status, message);
  }

  await cleanUp(context, JOB, { name });
  const why =
    failedPods > 0
      ? 'its Pod failed before it could report. Check that the image of the release is as new as its chart, and that Job Pods can reach the API server.'
      : `its Pod did not start: ${findPodProblem(pod?.status ?? {})?.message ?? 'see the Events of the namespace.'}`;
  return reportOf(status, `the Job ${name} was deleted, because ${why}`);
}

function reportOf({ job, keys, selection, clusterID }: EtcdRestoreStatus, failure: string): KeysReport {
  if (job?.reason !== KEYS_FINISHED || keys === undefined) {
    throw new PluginError('REQUEST_REFUSED', failure);
  }
  return { keys, selection, clusterID: clusterID || undefined, message: job.message };
}
