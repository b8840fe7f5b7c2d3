/** Generators for property tests. */

import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import { type EtcdId, etcdIdOfHex, etcdIdOfInteger } from '../../src/model/member.ts';
import fc from './fast-check.ts';
import { id } from './member-view-fixture.ts';

/** Any etcd ID, including IDs beyond the safe integer range of a double. */
export const anEtcdId: fc.Arbitrary<EtcdId> = fc
  .bigInt({ min: 1n, max: 2n ** 64n - 1n })
  .map((value) => etcdIdOfInteger(value) ?? id('1'));

/** Generates objects with a prototype, as JSON.parse does. */
const PLAIN = { noNullPrototype: true } as const;

const base = {
  clusterUid: fc.string({ minLength: 1 }),
  generation: fc.integer({ min: 1 }),
  maxLearners: fc.integer({ min: 1 }),
};

/** Any formation record. */
export const aRecord: fc.Arbitrary<FormationRecord> = fc.oneof(
  fc.record({ ...base, phase: fc.constant('Unformed' as const) }),
  fc.record({ ...base, phase: fc.constant('Unformed' as const), discarding: fc.constant(true as const) }),
  fc.record({
    ...base,
    phase: fc.constant('Forming' as const),
    seed: fc.record(
      {
        ordinal: fc.nat(),
        podUid: fc.string(),
        volumeId: fc.string(),
        attempt: fc.integer({ min: 1 }),
      },
      PLAIN,
    ),
  }),
  fc.record({ ...base, phase: fc.constant('Formed' as const), clusterId: anEtcdId }),
  fc.record({
    ...base,
    phase: fc.constant('Blocked' as const),
    reason: fc.constant('ForeignData' as const),
    message: fc.string(),
  }),
);

/** Any JSON text. */
export const anyJson: fc.Arbitrary<string> = fc.json();

/** Generates a JSON copy of `valid` in which one field has an arbitrary value or is missing. */
export function withOneFieldChanged(valid: object): fc.Arbitrary<Readonly<Record<string, unknown>>> {
  return fc
    .tuple(fc.constantFrom(...Object.keys(valid)), fc.option(fc.jsonValue(), { nil: undefined }))
    .map(([field, value]) => JSON.parse(JSON.stringify({ ...valid, [field]: value })));
}

/** Returns whether `written` contains everything in `read`. Different spellings of an etcd ID count as equal. */
export function isIn(written: unknown, read: unknown): boolean {
  if (typeof read === 'object' && read !== null && typeof written === 'object' && written !== null) {
    return Object.entries(read).every(([field, value]) => isIn(Object(written)[field], value));
  }
  return read === written || (typeof written === 'string' && read === etcdIdOfHex(written));
}
