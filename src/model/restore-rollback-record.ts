/**
 * The entry in the formation ConfigMap that marks a restore as rolled back, which makes the previous data valid again.
 * Members keep that data in `quarantine/`, so the rollback is a rename.
 */
import * as v from 'valibot';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export type RollbackRecord = {
  /** The generation of the formation record that this entry belongs to. An entry with another generation is stale. */
  readonly generation: number;
  /** The last generation whose data is valid again. Data of the generations in between is not valid. */
  readonly fromGeneration: number;
};

/** The key of this entry in the ConfigMap. */
export const RETURN_KEY = 'return';

const generationSchema = v.pipe(v.number(), v.integer(), v.minValue(1));
const returnSchema = v.pipe(
  v.object({ generation: generationSchema, fromGeneration: generationSchema }),
  v.check(
    ({ generation, fromGeneration }) => fromGeneration < generation,
    'fromGeneration must be lower than generation',
  ),
);

/** Returns the entry in `text`, or a clause that says what is wrong with it. */
export function parseRollbackRecord(text: string): RollbackRecord | { readonly invalid: string } {
  return parseConfigMapEntry(returnSchema, text);
}

export function formatRollbackRecord(record: RollbackRecord): string {
  return JSON.stringify(record);
}
