import * as v from 'valibot';
import type { KubeObject, LiveObject } from '../../kube/kube-object.ts';

/** The leader information in a Lease. Its timestamps are informational, and are never compared with a clock. */
export type LeaseRecord = {
  /** Empty when released. */
  readonly holder: string;
  /** How long other candidates wait after the last change that they saw. */
  readonly durationSeconds: number;
  readonly acquireTime: string;
  readonly renewTime: string;
  readonly transitions: number;
};

/** Parses a Lease. Returns undefined if its spec is invalid. */
export function readLease(lease: LiveObject): LeaseRecord | undefined {
  const parsed = v.safeParse(specSchema, lease['spec'] ?? {});
  if (!parsed.success) {
    return undefined;
  }
  const spec = parsed.output;
  return {
    holder: spec.holderIdentity ?? '',
    durationSeconds: spec.leaseDurationSeconds ?? 0,
    acquireTime: spec.acquireTime ?? '',
    renewTime: spec.renewTime ?? '',
    transitions: spec.leaseTransitions ?? 0,
  };
}

/**
 * Builds the Lease with this record. Other fields of `previous` are preserved, and its resourceVersion is a
 * precondition of the write.
 */
export function writeLease(
  name: { readonly namespace: string; readonly name: string },
  record: LeaseRecord,
  previous: LiveObject | undefined,
): KubeObject {
  const known = v.parse(looseSchema, previous?.['spec'] ?? {});
  return {
    ...previous,
    metadata: previous?.metadata ?? name,
    spec: {
      ...known,
      holderIdentity: record.holder,
      leaseDurationSeconds: record.durationSeconds,
      acquireTime: record.acquireTime,
      renewTime: record.renewTime,
      leaseTransitions: record.transitions,
    },
  };
}

/** Formats a MicroTime, for which the API server requires exactly six fractional digits (meta/v1 RFC3339Micro). */
export function microTime(timestamp: string): string {
  return timestamp.replace(/\.(\d{3})Z$/, '.$1000Z');
}

const looseSchema = v.looseObject({});
const specSchema = v.object({
  holderIdentity: v.nullish(v.string()),
  leaseDurationSeconds: v.nullish(v.number()),
  acquireTime: v.nullish(v.string()),
  renewTime: v.nullish(v.string()),
  leaseTransitions: v.nullish(v.number()),
});
