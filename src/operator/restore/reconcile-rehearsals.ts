/** Runs dry runs of type New. A scheduled rehearsal creates one EtcdRestore for each run, and repeats its result. */

import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { CustomObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { EtcdRestore } from '../../api/types/etcd-restore.ts';
import { uniqueNameEndingWith } from '../../resources/backup/run-name.ts';
import { type CachedRestore, isFinished } from '../../resources/read/parse-restore-resource.ts';
import { nextRunMs } from '../backup/next-scheduled-run-time.ts';
import { deleteOrRetry } from '../objects/ownership.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { reconcileWithoutRecord } from './reconcile-without-cluster.ts';
import type { DesiredRestoreStatus } from './restore-status.ts';
import { addFinalizers, isOpen, writeStatus } from './write-finalizer-and-status.ts';

const POLL_MS = 1_000;
const IDLE_POLL_MS = 3_600_000;
const RETRY_MS = 30_000;
/** A restore of the largest database takes minutes. */
const RUN_MS_MAX = 3_600_000;
/** A daily backup, and an hour to store and replicate it. */
const MAX_DATA_AGE_DEFAULT = '25h';

/** `rehearsals` are those with one cluster name, oldest first. */
export async function reconcileRehearsals(
  deps: RestoreDeps,
  rehearsals: readonly CachedRestore[],
  signal: AbortSignal,
): Promise<WorkResult> {
  const open = rehearsals.filter((each) => each.spec.schedule === undefined && isOpen(each));
  if (!(await addFinalizers(deps, open, signal))) {
    await reconcileWithoutRecord(deps, open, { observed: undefined, unreadable: undefined }, signal);
  }
  const delays = open.length === 0 ? [] : [POLL_MS];
  for (const schedule of rehearsals.filter(
    ({ spec, isDeleted }) => spec.schedule !== undefined && !isDeleted,
  )) {
    const runs = rehearsals.filter(
      ({ scheduleUid, isDeleted }) => scheduleUid === schedule.uid && !isDeleted,
    );
    delays.push(await reconcileSchedule(deps, schedule, runs, signal));
  }
  return delays.length === 0
    ? { kind: 'done' }
    : { kind: 'again', afterMs: Math.min(IDLE_POLL_MS, ...delays) };
}

/** Returns the delay until the next run. Runs never overlap, and the last finished run is kept. */
async function reconcileSchedule(
  deps: RestoreDeps,
  schedule: CachedRestore,
  runs: readonly CachedRestore[],
  signal: AbortSignal,
): Promise<number> {
  const nowMs = Date.parse(deps.clock.timestamp());
  const newest = runs.at(-1);
  const isRunning = newest !== undefined && !isFinished(newest);
  const dueMs =
    newest && (nextRunMs(schedule.spec.schedule ?? '', undefined, newest.createdAtMs) ?? Infinity);
  const isDue = !isRunning && (dueMs ?? 0) <= nowMs && schedule.invalid === undefined;
  const refusal = isDue ? await startRun(deps, schedule, (newest ?? schedule).uid, signal) : undefined;
  const desired = refusal ?? scheduleStatusOf(schedule, runs, nowMs);
  await writeStatus(deps, schedule, desired && { rehearsal: schedule.status.rehearsal, ...desired }, signal);
  for (const run of runs.filter(isFinished).slice(0, -1)) {
    await deleteOrRetry(deps, ETCD_RESTORE, run, signal);
  }
  return isDue || isRunning ? RETRY_MS : (dueMs ?? Infinity) - nowMs;
}

/** The name follows from the previous run, so a stale cache cannot start a run twice. Returns the status for a failure. */
async function startRun(
  { records }: RestoreDeps,
  { name, namespace, uid, spec: { schedule: _, ...spec } }: CachedRestore,
  previousUid: string,
  signal: AbortSignal,
): Promise<DesiredRestoreStatus | undefined> {
  const { apiVersion, kind } = ETCD_RESTORE;
  const run: CustomObject<EtcdRestore> = {
    metadata: {
      name: uniqueNameEndingWith(name, `-${previousUid.slice(0, 8)}`),
      namespace,
      ownerReferences: [{ apiVersion, kind, name, uid, controller: true }],
    },
    spec: { maxDataAge: MAX_DATA_AGE_DEFAULT, ...spec },
  };
  const outcome = await records.create(ETCD_RESTORE, run, signal);
  return outcome.kind === 'done' || outcome.kind === 'conflict'
    ? undefined
    : {
        phase: 'Failed',
        reason: 'RehearsalOverdue',
        message: `Failed to start a run: ${failureText(outcome)}.`,
      };
}

/** Returns undefined if the status should not change. */
function scheduleStatusOf(
  { invalid, status }: CachedRestore,
  runs: readonly CachedRestore[],
  nowMs: number,
): DesiredRestoreStatus | undefined {
  if (invalid !== undefined) {
    return { phase: 'Failed', reason: 'SpecInvalid', message: `${invalid}.` };
  }
  const overdue = runs.find((each) => !isFinished(each) && nowMs - each.createdAtMs > RUN_MS_MAX);
  // While a run is in progress, the last result still applies.
  const run = overdue ?? runs.findLast(isFinished) ?? (isFinished({ status }) ? undefined : runs.at(-1));
  const { phase, rehearsal, conditions: [ready] = [] } = run?.status ?? {};
  if (phase === undefined || ready === undefined) {
    return undefined;
  }
  return overdue
    ? {
        phase: 'Failed',
        reason: 'RehearsalOverdue',
        message: `The run ${overdue.name} has not finished after an hour: ${ready.message}`,
      }
    : {
        phase,
        reason: ready.reason,
        message: `Run ${run?.name}: ${ready.message}`,
        ...(rehearsal && { rehearsal }),
      };
}
