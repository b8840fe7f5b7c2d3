/** Decides, key by key, what a restore of keys changes. Pure. */

import type { KeysResult } from '../../api/types/etcd-restore.ts';
import { escapeKey } from '../../model/escape-key.ts';
import type { RestoreKeysRequest } from '../../resources/restore/restore-keys-request.ts';

/** A key in the backup or in the cluster. `digest` identifies its value, and `revision` is that of its last write. */
export type KeyState = { readonly digest: string; readonly revision: number; readonly isLeased: boolean };

/** By key. A key is a string with one character per byte. */
export type Keys<T = KeyState> = ReadonlyMap<string, T>;

export type PlannedWrite = {
  readonly counter: 'created' | 'overwritten' | 'deleted';
  /** The revision that the key must still have, which is 0 for a missing key. */
  readonly ifRevision: number;
};

/** Only a dry run names keys, because the result of a real run is kept. */
const EXAMPLES_MAX = 5;

/** `result` has the numbers that apply if no client writes before the restore ends. */
export function planKeyWrites(
  stored: Keys,
  live: Keys,
  request: Pick<RestoreKeysRequest, 'overwrite' | 'delete' | 'dryRun'>,
  revision: number,
): { readonly writes: Keys<PlannedWrite>; readonly result: KeysResult } {
  const none = (): { count: number; examples: string[] } => ({ count: 0, examples: [] });
  const counts = { unchanged: 0, created: 0, overwritten: 0, deleted: 0 };
  const differences = { missing: none(), changed: none(), new: none() };
  const skipped = { leased: 0, modified: 0, tooLarge: 0 };
  const writes = new Map<string, PlannedWrite>();

  const plan = (
    key: string,
    kind: keyof typeof differences,
    counter: PlannedWrite['counter'] | false | undefined,
  ): void => {
    const [before, now] = [stored.get(key), live.get(key)];
    if (differences[kind].count++ < EXAMPLES_MAX && request.dryRun) {
      differences[kind].examples.push(escapeKey(Buffer.from(key, 'latin1')));
    }
    if (!counter) {
      return;
    }
    if (before?.isLeased || now?.isLeased) {
      skipped.leased++;
    } else if ((now?.revision ?? 0) > revision) {
      skipped.modified++;
    } else {
      counts[counter]++;
      writes.set(key, { counter, ifRevision: now?.revision ?? 0 });
    }
  };

  for (const [key, { digest }] of stored) {
    if (!live.has(key)) {
      plan(key, 'missing', 'created');
    } else if (live.get(key)?.digest === digest) {
      counts.unchanged++;
    } else {
      plan(key, 'changed', request.overwrite && 'overwritten');
    }
  }
  for (const key of live.keys()) {
    if (!stored.has(key)) {
      plan(key, 'new', request.delete && 'deleted');
    }
  }
  return { writes, result: { revision, ...differences, ...counts, skipped } };
}

/** Returns sentences with the numbers of a result, and with the reason for each skipped key. They name no key. */
export function describeKeysResult(result: KeysResult, isDryRun: boolean): string {
  const { created, overwritten, deleted, skipped } = result;
  const reasons = [
    [skipped.leased, 'with a lease, which only their owners can renew'],
    [skipped.modified, 'that a client has written since the comparison'],
    [skipped.tooLarge, 'that exceed the request size limit of etcd (max-request-bytes)'],
  ] as const;
  return [
    `Keys that ${isDryRun ? 'would be' : 'were'} re-created: ${created}, overwritten: ${overwritten}, deleted: ${deleted}.`,
    ...reasons.filter(([count]) => count > 0).map(([count, why]) => `Skipped keys ${why}: ${count}.`),
  ].join(' ');
}
