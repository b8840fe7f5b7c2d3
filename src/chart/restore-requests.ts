/** The rules for the value `restore`: each name runs at most once, with the parameters that it first had. Pure. */

import { createHash } from 'node:crypto';
import type { RestoreRequest } from '../model/restore/state-machine-types.ts';
import { finishedEntry, withFinished } from '../model/restore/state-transitions.ts';
import type { RestoreRecord, Transaction } from '../model/restore-progress-record.ts';
import type { ChartAnnotation } from '../resources/chart-annotation.ts';

export type RestoreValues = NonNullable<ChartAnnotation['restore']>;

type Identity = Pick<Transaction, 'name' | 'uid' | 'specDigest'>;

export const NO_RESTORES: RestoreRecord = { history: [], revisionFloor: 0 };

/** The UID depends only on the name, so no later upgrade or rollback can run a restore a second time. */
function identityOf({ name, path, time, history, survivor }: RestoreValues): Identity {
  const hash = createHash('sha256').update(JSON.stringify([path, time, history, survivor]));
  return { name, uid: `chart/${name}`, specDigest: hash.digest('hex').slice(0, 16) };
}

export function requestOf(values: RestoreValues, isNew: boolean, createdAtMs: number): RestoreRequest {
  const { survivor } = values;
  const fromBackup = isNew ? 'New' : 'Replace';
  return {
    ...identityOf(values),
    createdAtMs,
    isDryRun: false,
    isCancelled: false,
    ...(survivor === ''
      ? { kind: fromBackup, requiresQuorumLoss: false }
      : { kind: 'Survivor', survivor, requiresQuorumLoss: true }),
    defect:
      isNew && survivor !== ''
        ? { reason: 'NoSurvivor', message: 'All volumes are empty, so no member has survived.' }
        : undefined,
  };
}

/** Returns the running or finished restore with this name. */
function findRestore({ active, history }: RestoreRecord, values: RestoreValues): Identity | undefined {
  const { uid } = identityOf(values);
  return [active, ...history].find((each) => each?.uid === uid);
}

/** Returns why `desired` would not do what it says. `live` is the restore that the current revision requests. */
export function checkRestoreName(
  desired: RestoreValues | null,
  live: RestoreValues | null,
  record: RestoreRecord,
): string | undefined {
  if (desired === null) {
    return undefined;
  }
  const requested = live?.name === desired.name ? identityOf(live) : undefined;
  // The entries of the first chart have an empty digest.
  const used = findRestore(record, desired)?.specDigest || requested?.specDigest;
  return used === undefined || used === identityOf(desired).specDigest
    ? undefined
    : `The restore name ${desired.name} was already used with other parameters, and each name runs only once. Set another restore.name.`;
}

/**
 * Ends each restore that `desired` no longer requests and that has not reached its cutover, so that a later rollback
 * cannot start or continue it. Returns `record` itself if there is none.
 */
export function withdrawRestores(
  desired: RestoreValues | null,
  live: RestoreValues | null,
  record: RestoreRecord,
  nowMs: number,
): RestoreRecord {
  const cause = 'It was removed from the values.';
  const { active, ...idle } = record;
  const ended =
    active !== undefined && active.name !== desired?.name && active.cutover === undefined
      ? cancel(idle, active, cause, nowMs)
      : record;
  return live?.name === desired?.name ? ended : cancelUnstarted(ended, live, cause, nowMs);
}

/** Makes sure that a restore that has not started never starts. Returns `record` itself if it has started. */
export function cancelUnstarted(
  record: RestoreRecord,
  values: RestoreValues | null,
  cause: string,
  nowMs: number,
): RestoreRecord {
  return values === null || findRestore(record, values) !== undefined
    ? record
    : cancel(record, identityOf(values), cause, nowMs);
}

function cancel(record: RestoreRecord, identity: Identity, cause: string, nowMs: number): RestoreRecord {
  const result = { reason: 'Cancelled', message: `${cause} Nothing was restored.` };
  return withFinished(record, finishedEntry(identity, 'Failed', result, nowMs));
}
