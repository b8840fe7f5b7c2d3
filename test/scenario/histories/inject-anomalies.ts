import assert from 'node:assert/strict';
import type { Operation } from './operation.ts';

/** Returns the result of one of the final reads of a key, after `last` has overwritten `old`. */
type Anomaly = (read: { readonly isFirst: boolean; readonly isLast: boolean }) => 'old' | 'last' | 'nothing';

const ANOMALIES: Readonly<Record<string, Anomaly>> = {
  'a lost write': () => 'old',
  'a stale read': ({ isLast }) => (isLast ? 'old' : 'last'),
  // A client reaches an empty cluster that runs in addition to the real cluster.
  'a second seed': ({ isFirst }) => (isFirst ? 'nothing' : 'last'),
};

/**
 * Returns one copy of `history` for each anomaly that etcd must never show. The history must end with
 * `runFinalOperations`.
 */
export function injectAnomalies(history: readonly Operation[]): ReadonlyMap<string, readonly Operation[]> {
  const answered = history.filter((operation) => operation.return !== undefined);
  const write = answered.findLast(({ kind }) => kind !== 'get');
  assert.ok(write?.kind === 'put' && typeof write.was === 'string', 'the last write replaced a value');
  const reads = answered.slice(answered.indexOf(write) + 1);
  assert.ok(reads.length > 1, 'the last write was read at least twice');
  const values = { old: write.was, last: write.value, nothing: null };
  return new Map(
    Object.entries(ANOMALIES).map(([name, answerOf]) => {
      const changed = history.map((operation) => {
        const index = reads.indexOf(operation);
        const read = { isFirst: index === 0, isLast: index === reads.length - 1 };
        return index < 0 ? operation : { ...operation, was: values[answerOf(read)] };
      });
      return [name, changed];
    }),
  );
}
