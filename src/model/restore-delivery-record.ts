/**
 * The entry in the formation ConfigMap that makes one member download the data of a restore while etcd still serves
 * the old data. Older agents ignore this entry, and download the data after the cutover.
 */

import * as v from 'valibot';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export const DELIVERY_KEY = 'delivery';

const FORMAT = 1;

export const deliverySchema = v.object({
  /** The name of the member that downloads the data. */
  to: v.string(),
  /** The generation that the data replaces. An entry with another generation than the record's is stale. */
  generation: v.number(),
  url: v.string(),
  listSha256: v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/)),
  /** When the download was requested, in RFC 3339 format. */
  since: v.string(),
});

export type Delivery = Readonly<v.InferOutput<typeof deliverySchema>>;

const entrySchema = v.object({ format: v.literal(FORMAT), ...deliverySchema.entries });

/** An entry that cannot be read is ignored. The restore then waits, and no member stops. */
export function parseDelivery(text: string | undefined): { readonly delivery?: Delivery } {
  const delivery = parseConfigMapEntry(entrySchema, text ?? '');
  return 'invalid' in delivery ? {} : { delivery };
}

export function formatDelivery(delivery: Delivery): string {
  return JSON.stringify({ format: FORMAT, ...delivery });
}
