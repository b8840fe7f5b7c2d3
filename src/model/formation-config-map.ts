/** Parses the ConfigMap `NAME-formation`. All programs use this parser, so they agree on whether it is usable. */

import { ADOPTION_KEY, parseAdoptionRecord } from './adoption-record.ts';
import { APPLIED_KEY, parseAppliedIndexRecord } from './applied-index-record.ts';
import {
  FORM_WITHOUT_KEY,
  parseFormationRecord,
  parseFormWithout,
  type VersionedRecord,
} from './cluster-formation-record.ts';
import { MIGRATION_KEY, parseMigrationRecord } from './migration/migration-record.ts';
import { HOLD_KEY, parseFenceRecord } from './recovery-fencing-record.ts';
import { DELIVERY_KEY, parseDelivery } from './restore-delivery-record.ts';
import { parseRollbackRecord, RETURN_KEY } from './restore-rollback-record.ts';
import { parseRestoredDataLocation, RESTORE_KEY } from './restored-data-location.ts';

export type ConfigMapData = Readonly<Record<string, string>>;
export type FormationData = Omit<VersionedRecord, 'resourceVersion'>;
export type Invalid = { readonly invalid: string };

type Entries<T> = {
  readonly [Field in keyof T]-?: readonly [
    key: string,
    parse: (text: string) => NonNullable<T[Field]> | Invalid,
  ];
};

/**
 * None of these entries may be ignored. The seed would start empty instead of from a backup or next to a migration's
 * source, members would quarantine the only valid data, or etcd would write to data that a recovery is reading.
 */
const ENTRIES: Entries<Omit<FormationData, 'formWithout' | 'applied' | 'delivery'>> = {
  record: ['record', parseFormationRecord],
  restore: [RESTORE_KEY, parseRestoredDataLocation],
  dataReturn: [RETURN_KEY, parseRollbackRecord],
  hold: [HOLD_KEY, parseFenceRecord],
  adoption: [ADOPTION_KEY, parseAdoptionRecord],
  migration: [MIGRATION_KEY, parseMigrationRecord],
};

/** A ConfigMap that cannot be used as a whole. `invalid` is a clause that names its first invalid entry. */
export type Damaged<Data> = Invalid & {
  readonly invalidKeys: readonly string[];
  readonly valid: Partial<Data>;
};

/** Returns the entries that agents read, and those in `more`. */
export function parseFormationData<More extends object = object>(
  data: ConfigMapData,
  more?: Entries<More>,
): (FormationData & Partial<More>) | Damaged<FormationData & More> {
  const entries: Record<string, object> = {};
  const faults = new Map<string, string>(data['record'] === undefined ? [['record', 'is missing']] : []);
  for (const [field, [key, parse]] of Object.entries({ ...ENTRIES, ...more })) {
    const text = data[key];
    const value = text === undefined ? undefined : parse(text);
    if (value !== undefined && 'invalid' in value) {
      faults.set(key, `is invalid: ${value.invalid}`);
    } else if (value !== undefined) {
      entries[field] = value;
    }
  }
  const formWithout = parseFormWithout(data[FORM_WITHOUT_KEY] ?? '');
  const valid = {
    ...(entries as FormationData & More),
    ...(formWithout.length > 0 && { formWithout }),
    ...parseDelivery(data[DELIVERY_KEY]),
    ...parseAppliedIndexRecord(data[APPLIED_KEY]),
  };
  const [first] = faults;
  return first === undefined
    ? valid
    : { invalid: `the entry "${first[0]}" ${first[1]}`, invalidKeys: [...faults.keys()], valid };
}
