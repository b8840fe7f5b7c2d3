/** Builds the changes of the restore record, and holds the time limit of each state. */
import type { Problem } from '../problem-reason-and-message.ts';
import type {
  FinishedRestore,
  RestoreRecord,
  RestoreState,
  Transaction,
} from '../restore-progress-record.ts';
import type { RestoreReason } from './restore-condition-reasons.ts';
import type { RestoreAction, Running, StateChange } from './state-machine-types.ts';

const MINUTE_MS = 60_000;

const MINUTES_MAX: Readonly<Record<RestoreState, number>> = {
  // A Pod stops within its grace period, and starts within a minute.
  Fencing: 5,
  // 8 GiB, the largest quota that etcd recommends, take this long at 3 Mbit/s.
  Preparing: 6 * 60,
  // The safety backup is abandoned after 15 minutes. The rest is for a Job that must prepare the data again.
  BackingUp: 6 * 60,
  Blocked: 6 * 60,
  // The cluster is unavailable in this state. The seed needs a minute, or longer for 8 GiB on a slow disk.
  Seeding: 15,
  Joining: 15,
  RollingBack: 3,
};

/** A new cluster may have to wait for nodes and volumes, and no client is affected meanwhile. */
const NEW_SEEDING_MINUTES_MAX = 60;

/** Agents read the ConfigMap often, so the history stays below about 50 kB. */
const HISTORY_MAX = 200;
const MESSAGES_KEPT = 5;
const MESSAGE_CHARS_MAX = 1_500;

export function minutesMaxOf({ state, kind }: Transaction): number {
  return state === 'Seeding' && kind === 'New' ? NEW_SEEDING_MINUTES_MAX : MINUTES_MAX[state];
}

export function isOverdue({ active, nowMs }: Running): boolean {
  return nowMs - Date.parse(active.since) > minutesMaxOf(active) * MINUTE_MS;
}

export function wait(reason: RestoreReason, message: string): RestoreAction {
  return { kind: 'wait', progress: { reason, message } };
}

/** Moves the running restore to `state`. The state's clock restarts only if the state changes. */
export function enter(
  { record, active, nowMs }: Running,
  state: RestoreState,
  fields: Partial<Transaction> = {},
  others: Omit<StateChange, 'restores'> = {},
): RestoreAction {
  const since = state === active.state ? active.since : new Date(nowMs).toISOString();
  return {
    kind: 'write',
    change: { ...others, restores: { ...record, active: { ...active, ...fields, state, since } } },
  };
}

/** Ends the running restore, and adds it to the history. */
export function finish(
  { record: { active: _ended, ...record }, active, nowMs }: Running,
  outcome: FinishedRestore['outcome'],
  result: Problem,
  data = active.committed,
): Extract<RestoreAction, { readonly kind: 'write' }> {
  const entry = { ...finishedEntry(active, outcome, result, nowMs), ...(data === undefined ? {} : { data }) };
  return { kind: 'write', change: { restores: withFinished(record, entry) } };
}

export function finishedEntry(
  { name, uid, specDigest }: Pick<Transaction, 'name' | 'uid' | 'specDigest'>,
  outcome: FinishedRestore['outcome'],
  { reason, message }: Problem,
  nowMs: number,
): FinishedRestore {
  const at = new Date(nowMs).toISOString();
  return { name, uid, specDigest, outcome, reason, message: message.slice(0, MESSAGE_CHARS_MAX), at };
}

/** Appends `entry`. If old entries must be dropped, the history is marked as incomplete. */
export function withFinished(record: RestoreRecord, entry: FinishedRestore): RestoreRecord {
  const all = [...record.history, entry];
  const recent = all.slice(-MESSAGES_KEPT);
  // The restores that waited for it can all fail before its status is written.
  const lastCompleted = all.findLast(({ outcome }) => outcome === 'Completed');
  const older = all
    .slice(0, -MESSAGES_KEPT)
    .filter(({ outcome }) => outcome !== 'DryRun')
    .map((each) => (each === lastCompleted ? each : withoutDetails(each)));
  const history = [...older, ...recent];
  return history.length > HISTORY_MAX
    ? { ...record, history: history.slice(-HISTORY_MAX), isHistoryIncomplete: true }
    : { ...record, history };
}

function withoutDetails({
  message: _dropped,
  data: _alsoDropped,
  ...kept
}: FinishedRestore): FinishedRestore {
  return kept;
}
