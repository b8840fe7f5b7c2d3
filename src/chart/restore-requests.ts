/** The rules for the value `restore`: each name runs at most once, with the parameters that it first had. Pure. */

import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { isUsable, type RevisionHistory } from '../backup-catalog/backup-revision-history.ts';
import type { ConfigMapData } from '../model/formation-config-map.ts';
import { applyStateChange } from '../model/restore/config-map-state.ts';
import type { RestoreRequest } from '../model/restore/state-machine-types.ts';
import { finishedEntry, withFinished } from '../model/restore/state-transitions.ts';
import type { RestoreRecord, Transaction } from '../model/restore-progress-record.ts';
import { parseConfigMapEntry } from '../model/stored-format-versioning.ts';
import type { ChartAnnotation } from '../resources/chart-annotation.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';

export type RestoreValues = NonNullable<ChartAnnotation['restore']>;

type Identity = Pick<Transaction, 'name' | 'uid' | 'specDigest'>;

export const NO_RESTORES: RestoreRecord = { history: [], revisionFloor: 0 };

/** The UID depends only on the name, so no later upgrade or rollback can run a restore a second time. */
function identityOf({ name, path, time, history, survivor }: RestoreValues): Identity {
  const hash = createHash('sha256').update(JSON.stringify([path, time, history, survivor]));
  return { name, uid: `chart/${name}`, specDigest: hash.digest('hex').slice(0, 16) };
}

export function requestOf(
  values: RestoreValues,
  isNew: boolean,
  createdAtMs: number,
  nowMs: number,
): RestoreRequest {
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
    defect: defectOf(values, isNew, nowMs),
  };
}

function defectOf(
  { survivor, notAfter }: RestoreValues,
  isNew: boolean,
  nowMs: number,
): RestoreRequest['defect'] {
  if (notAfter && !(nowMs <= Date.parse(notAfter))) {
    const message = `The request has expired, because restore.notAfter is ${notAfter}. Nothing was restored. Another request needs a later time.`;
    return { reason: 'Cancelled', message };
  }
  return isNew && survivor !== ''
    ? { reason: 'NoSurvivor', message: 'All volumes are empty, so no member has survived.' }
    : undefined;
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

/** The key of the formation ConfigMap that says when a Job first saw the restore that waits to start. */
const REQUEST_KEY = 'chartRestore';
const requestSchema = v.object({ format: v.literal(1), name: v.string(), requestedAtMs: v.number() });

/** The deadline of the setup Job. Each upgrade creates another Job, which must not extend the wait. */
const START_MS_MAX = 6 * 3_600_000;

/**
 * Returns the entries of the formation ConfigMap that record a new request, or that cancel one that has waited too long.
 * Returns undefined if nothing changes. A cluster that does not exist yet has no data to lose, and waits indefinitely.
 */
export function withDeadline(
  values: RestoreValues | null,
  release: Pick<ObservedCluster, 'record' | 'nowMs'> & {
    readonly data: ConfigMapData;
    readonly restores: RestoreRecord;
  },
): ConfigMapData | undefined {
  const { record, nowMs, data, restores } = release;
  if (values === null || record.kind !== 'present' || findRestore(restores, values) !== undefined) {
    return undefined;
  }
  const request = parseConfigMapEntry(requestSchema, data[REQUEST_KEY] ?? '');
  if ('invalid' in request || request.name !== values.name) {
    return { ...data, [REQUEST_KEY]: JSON.stringify({ format: 1, name: values.name, requestedAtMs: nowMs }) };
  }
  const cancelled = cancelUnstarted(restores, values, 'It could not start within six hours.', nowMs);
  return nowMs - request.requestedAtMs > START_MS_MAX
    ? applyStateChange(data, { restores: cancelled })
    : undefined;
}

/** Each backup repeats this many names. The values hold only the last one, unless they are reverted. */
const USED_NAMES_MAX = 16;

/** Returns the names that each backup records, because the record is lost with the namespace while the values survive. */
export function usedNamesOf(record: RestoreRecord | undefined, requested: RestoreValues | null): string[] {
  // If the Job of a request never starts, nothing records its end.
  const names = [...(record?.history ?? []), ...(requested ? [requested] : [])].map(({ name }) => name);
  return [...new Set(names)].slice(-USED_NAMES_MAX);
}

/**
 * Returns why the backups in the release's own directory show that a request is left over from an earlier cluster.
 * `selected` is the history that the request would restore.
 */
export function findEarlierRun(
  values: RestoreValues,
  { kind, from }: Pick<Transaction, 'kind' | 'from'>,
  { histories, folder }: { readonly histories: readonly RevisionHistory[]; readonly folder: string },
  selected: string | undefined,
): string | undefined {
  const { name, path, time, history } = values;
  // A new release that asks for its own newest data never gets old data.
  if (kind === 'New' && ['', folder].includes(path) && time === '' && history === '') {
    return undefined;
  }
  // The backups of the running cluster also name a request that is still waiting.
  const others = histories.filter(({ id }) => id !== from?.clusterId);
  const newer = others.find(({ snapshots, parent }) => {
    const { usedRestores } = snapshots.findLast(isUsable)?.manifest.cluster ?? {};
    // An earlier release records no names, so any restore from the same history can have been this one.
    return usedRestores?.includes(name) ?? (kind === 'New' && parent !== undefined && parent === selected);
  });
  const remedy =
    kind === 'New'
      ? 'To restore the newest data, set another restore.name, and clear restore.path, restore.time and restore.history. You can then go back to an earlier point with a further name'
      : 'If you want to replace the data, set another restore.name';
  return (
    newer &&
    `the request ${name} seems to be left over from an earlier cluster, which has stored newer backups in the backup history ${newer.id}. ${remedy}`
  );
}

function cancel(record: RestoreRecord, identity: Identity, cause: string, nowMs: number): RestoreRecord {
  const result = { reason: 'Cancelled', message: `${cause} Nothing was restored.` };
  return withFinished(record, finishedEntry(identity, 'Failed', result, nowMs));
}
