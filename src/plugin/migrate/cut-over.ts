/** Confirms or aborts a live migration, and follows it. Every step can be repeated after an interruption. */

import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { MigrationSpec, MigrationStatus, SourceMemberStatus } from '../../api/types/migration.ts';
import { podNameOf } from '../../model/member-names-and-urls.ts';
import { isCommitted } from '../../model/migration/migration-record.ts';
import { podOfPeerUrl } from '../../model/migration/source-members.ts';
import { STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import type { CheckedApi, CommandContext } from '../checked-api.ts';
import { checkedApi } from '../checked-api.ts';
import { confirm } from '../commands/run-with-kubernetes-connection.ts';
import { followObject } from '../operations/follow-progress.ts';
import { PluginError } from '../plugin-error.ts';
import type { OldNames } from './redirect-old-names.ts';
import { checkOldNames, redirectPodNames, redirectServices, returnServices } from './redirect-old-names.ts';

type CutoverOptions = OldNames & { readonly isConfirmed: boolean };

const POLL_MS = 500;
/** CoreDNS caches a missing name for up to 30 s, and clients then need a few seconds to dial again. */
const NAME_PUBLISHED_MS = 35_000;
/** A step that takes longer waits for something that only the user can fix. */
const STEP_MS_MAX = 30 * 60_000;

export async function cutOver(
  context: CommandContext,
  cluster: EtcdCluster,
  status: MigrationStatus,
  options: CutoverOptions,
): Promise<MigrationStatus> {
  const { name } = cluster.metadata;
  const api = checkedApi(context);
  const released = new Set(cluster.spec.migration?.releasedMembers);
  checkOldNames(context.namespace, status, options);

  if (!isCommitted(status)) {
    if (status.state !== 'Paused') {
      throw new PluginError(
        'REQUEST_REFUSED',
        `the migration is not ready for the cutover, because its state is ${status.state}, not Paused. ${status.message}`,
      );
    }
    if (!options.isConfirmed) {
      await confirm('This stops the source permanently, and cannot be aborted.', name, context.signal);
    }
    await setAction(api, cluster, 'CutOver', released);
  }

  const retiring = await follow(context, name, ({ state }) =>
    ['Retiring', 'Completed', 'Aborted'].includes(state),
  );
  if (retiring.state === 'Aborted') {
    return retiring;
  }
  await redirectServices(api, cluster, options.services);

  for (let current = retiring; ; ) {
    const isChanged = options.keepsPodNames && (await redirectPodNames(api, cluster, current));
    const remaining = (current.sourceMembers ?? []).filter(({ removed }) => !removed);
    if (current.state === 'Completed') {
      return current;
    }

    if (isChanged && remaining.length === 1) {
      process.stderr.write(
        'Waiting for clients to resolve the redirected Pod names before the last member of the source stops.\n',
      );
      await pause(NAME_PUBLISHED_MS, context.signal);
    }

    const ready = await follow(
      context,
      name,
      ({ state, memberToStop }) => state === 'Completed' || memberToStop !== undefined,
    );
    const member = ready.sourceMembers?.find((each) => each.name === ready.memberToStop);
    if (member !== undefined) {
      await stopMember(api, member, context.namespace);
      await setAction(api, cluster, 'CutOver', released.add(member.name));
    }

    current = await follow(
      context,
      name,
      (next) =>
        next.state === 'Completed' ||
        next.sourceMembers?.some(({ peerURL, removed }) => removed && peerURL === member?.peerURL) === true,
    );
  }
}

export async function abortMigration(
  context: CommandContext,
  cluster: EtcdCluster,
  status: MigrationStatus,
): Promise<MigrationStatus> {
  const { name, deletionTimestamp } = cluster.metadata;
  const isTooLate = (now: MigrationStatus): boolean => isCommitted(now) && now.reason !== 'SourceDataLost';
  const api = checkedApi(context);
  const released = new Set(cluster.spec.migration?.releasedMembers);
  if (deletionTimestamp !== undefined) {
    await returnServices(api, cluster);
    await setAction(api, cluster, 'Abort', released);
    process.stderr.write(
      `The abort is requested. ${name} is deleted after its members have left the source.\n`,
    );
    return status;
  }
  if (!isTooLate(status)) {
    await setAction(api, cluster, 'Abort', released);
  }
  const end = await follow(context, name, (next) => next.state === 'Aborted' || isTooLate(next));
  if (end.state !== 'Aborted') {
    throw new PluginError('REQUEST_REFUSED', `the migration is in the state ${end.state}. ${end.wayBack}`);
  }
  return end;
}

async function setAction(
  api: CheckedApi,
  { metadata: { name, namespace = '', uid = '' } }: EtcdCluster,
  action: MigrationSpec['action'],
  released: ReadonlySet<string>,
): Promise<void> {
  const migration = { action, ...(released.size === 0 ? {} : { releasedMembers: [...released] }) };
  await api.apply(ETCD_CLUSTER, { metadata: { name, namespace, uid }, spec: { migration } });
}

/** Scales the member's StatefulSet down by one, if the member runs in its last Pod. Otherwise, the user stops it. */
async function stopMember(api: CheckedApi, member: SourceMemberStatus, own: string): Promise<void> {
  const { pod: podName, namespace = '' } = podOfPeerUrl(member.peerURL, own) ?? {};
  const pod = podName === undefined ? undefined : await api.find(POD, { namespace, name: podName });
  const owner = pod?.metadata.ownerReferences?.find(({ kind }) => kind === STATEFUL_SET.kind);
  const set = owner && (await api.find(STATEFUL_SET, { namespace, name: owner.name }));
  const replicas = Number(set?.spec?.replicas) - 1;
  if (set !== undefined && podName === podNameOf(set.metadata.name, replicas)) {
    process.stderr.write(
      `Stopping ${member.name} by scaling StatefulSet ${set.metadata.name} to ${replicas}.\n`,
    );
    await api.apply(STATEFUL_SET, {
      metadata: { name: set.metadata.name, namespace, uid: set.metadata.uid },
      spec: { replicas },
    });
  }
}

/** Shows the progress until `isDone` accepts the status. */
async function follow(
  context: CommandContext,
  name: string,
  isDone: (status: MigrationStatus) => boolean,
): Promise<MigrationStatus> {
  const line = createProgressLine(process.stderr);
  const endMs = performance.now() + STEP_MS_MAX;
  let isAbortRequested = false;

  const read = (object: LiveObject): MigrationStatus | undefined => {
    const { spec, status } = object as unknown as EtcdCluster;
    isAbortRequested = spec.migration?.action === 'Abort';
    return status?.migration;
  };

  try {
    for (; ; await pause(POLL_MS, context.signal)) {
      const status = await followObject(context, { type: ETCD_CLUSTER, name, read });
      if (status !== undefined && isDone(status)) {
        return status;
      }
      if (status?.reason === 'SourceDataLost' && !isAbortRequested) {
        throw new PluginError('REQUEST_REFUSED', status.message);
      }
      if (status === undefined || performance.now() > endMs) {
        throw new PluginError(
          'OPERATOR_SILENT',
          `the migration makes no progress: ${status?.message ?? 'it has no status.'} Run this command again to continue.`,
        );
      }
      line.show(`${status.state}: ${status.message}`);
    }
  } finally {
    line.end();
  }
}
