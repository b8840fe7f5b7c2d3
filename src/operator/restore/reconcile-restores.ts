/** One reconcile of a cluster's restores: gathers the facts, takes the state machine's next action, and reports. */
import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { ConfigMap, LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { clusterStateForRestore } from '../../cluster/cluster-state-for-restore.ts';
import type { ConfigMapData } from '../../model/formation-config-map.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { applyStateChange, readStoredState } from '../../model/restore/config-map-state.ts';
import { memberToNotify } from '../../model/restore/deliver-restored-data.ts';
import { howToStop, membersToStop } from '../../model/restore/members-to-stop.ts';
import { planRestores } from '../../model/restore/restore-state-machine.ts';
import type { RestoreAction, RestoreFacts } from '../../model/restore/state-machine-types.ts';
import { CONFIG_MAP } from '../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { readRecord } from '../../resources/read/parse-kubernetes-objects.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import { deleteOrRetry, isOwnedByOtherCluster, ownerUidOf } from '../objects/ownership.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { type Gathered, gatherFacts } from './gather-state-machine-input.ts';
import { reconcileWithoutRecord } from './reconcile-without-cluster.ts';
import { STARTING_JOB, startJob, stopJob } from './restore-jobs.ts';
import { desiredRestoreStatusOf } from './restore-status.ts';
import { addFinalizers, isOpen, reportRestore } from './write-finalizer-and-status.ts';

/** Jobs, their Pods and EtcdBackups do not enqueue the cluster, so unfinished restores are polled. */
const POLL: WorkResult = { kind: 'again', afterMs: 2_000 };

/** A small restore consists of several short waits, so a restore is polled more often at first. */
const EARLY_POLL: WorkResult = { kind: 'again', afterMs: 500 };
const EARLY_MS = 30_000;

export async function reconcileRestores(
  deps: RestoreDeps,
  key: string,
  restores: readonly CachedRestore[],
  signal: AbortSignal,
): Promise<WorkResult> {
  const cached = deps.observe(key);
  const open = restores.filter(isOpen);
  if (open.length === 0 && (cached === undefined || !needsAttention(cached, restores))) {
    return { kind: 'done' };
  }
  if (await addFinalizers(deps, open, signal)) {
    return POLL;
  }

  // The cached record may be older than the agents' reports, so read the current one.
  const live = cached && (await readFormation(deps, cached, signal));
  const stored = live && readStoredState(dataOf(live));
  if (cached === undefined || live === undefined || stored === undefined || 'invalid' in stored) {
    const unreadable = stored !== undefined && 'invalid' in stored ? stored.invalid : undefined;
    await reconcileWithoutRecord(deps, open, { observed: cached, unreadable }, signal);
    return POLL;
  }

  const observed = { ...cached, record: readRecord(live) };
  const gathered = await gatherFacts(deps, { observed, stored, restores }, signal);
  const action = planRestores(gathered.facts);
  if (action.kind === 'write') {
    const data = applyStateChange(dataOf(live), action.change);
    valueOrRetry(
      'the restore record in the formation ConfigMap',
      await deps.records.update(CONFIG_MAP, { ...live, data }, signal),
    );
    return { kind: 'again', afterMs: 0 };
  }

  await stopMembers(deps, observed, gathered.facts, signal);
  const recipient = memberToNotify(gathered.facts);
  if (recipient !== undefined) {
    await deps.signalAgent(key, recipient.uid, signal);
  }

  const progress = withBlocker(observed, await applyJobAction(deps, action, gathered, signal));

  for (const restore of open) {
    const desired = desiredRestoreStatusOf(restore, gathered.facts, progress);
    const survivorAddress = observed.pods.find(({ name }) => name === desired?.active?.survivor?.name)?.podIP;
    await reportRestore(deps, restore, desired && { ...desired, survivorAddress }, observed, signal);
  }
  return open.some(({ createdAtMs }) => observed.nowMs - createdAtMs < EARLY_MS) ? EARLY_POLL : POLL;
}

/** Without access to Secrets, the Job has no certificates to mount, and the operator cannot reach the agents. */
function withBlocker({ cluster }: ClusterObservation, progress: Problem | undefined): Problem | undefined {
  const blocker = cluster.status?.conditions?.find(
    ({ type, reason }) => type === 'TLSReady' && reason === 'SecretsForbidden',
  );
  return progress && blocker ? { ...progress, message: `${progress.message} ${blocker.message}` } : progress;
}

/** Returns whether a cluster without open EtcdRestores still needs an action. */
function needsAttention(observed: ClusterObservation, restores: readonly CachedRestore[]): boolean {
  const { record } = observed;
  if (record.kind !== 'present') {
    return false;
  }
  const { restore: source, dataReturn, hold } = record;
  if (record.restores === undefined) {
    return restores.length > 0 || source !== undefined || hold !== undefined;
  }
  const stored = { formation: record.record, restores: record.restores, source, dataReturn, hold };
  return (
    record.restores.active !== undefined ||
    (source !== undefined && membersToStop({ stored, cluster: clusterStateForRestore(observed) }).length > 0)
  );
}

async function readFormation(
  { reader }: RestoreDeps,
  { namespace, name, uid, cluster }: ClusterObservation,
  signal: AbortSignal,
): Promise<LiveObject<ConfigMap> | undefined> {
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return undefined;
  }
  const place = { namespace, name: objectNamesOf(name).formation };
  const live = valueOrRetry('the formation ConfigMap', await reader.read(CONFIG_MAP, place, signal));
  return live === undefined || isOwnedByOtherCluster(ownerUidOf(live), uid) ? undefined : live;
}

function dataOf(configMap: LiveObject<ConfigMap>): ConfigMapData {
  return configMap.data ?? {};
}

async function stopMembers(
  deps: RestoreDeps,
  { key, namespace }: ClusterObservation,
  facts: RestoreFacts,
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(
    membersToStop(facts).map(async (member) => {
      const { name, uid } = member;
      if (howToStop(member, facts) === 'signal-agent') {
        await deps.signalAgent(key, uid, signal);
      } else {
        await deleteOrRetry(deps, POD, { namespace, name, uid }, signal);
      }
    }),
  );
}

/** Returns the progress of the running restore. */
async function applyJobAction(
  deps: RestoreDeps,
  action: Exclude<RestoreAction, { kind: 'write' }>,
  { running, facts }: Gathered,
  signal: AbortSignal,
): Promise<Extract<RestoreAction, { kind: 'wait' }>['progress']> {
  if (action.kind === 'wait') {
    if (facts.stored.restores?.active?.state === 'Fencing' && facts.job.kind === 'absent') {
      await startJob(deps, running?.resolved, signal);
    }
    return action.progress;
  }
  if (running !== undefined && action.kind === 'stop-job') {
    await stopJob(deps, running.restore, signal);
  }
  return action.kind === 'start-job' ? startJob(deps, running?.resolved, signal) : STARTING_JOB;
}
