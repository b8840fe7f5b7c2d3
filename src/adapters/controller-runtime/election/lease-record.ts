import * as v from 'valibot';
import type { KubeObject, LiveObject } from '../../kube/kube-object.ts';

/** What a Lease says of who leads. Its times are for people; no rule compares them with a clock. */
export type LeaseRecord = {
  /** Empty when released. */
  readonly holder: string;
  /** How long others wait after the last change that they saw. */
  readonly durationSeconds: number;
  readonly acquireTime: string;
  readonly renewTime: string;
  readonly transitions: number;
};

/** Reads a Lease; undefined if its fields are not those of a Lease. */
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

/** The Lease with this record. Other fields of `previous` stay, and its version is a precondition of the write. */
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

/** The API server reads MicroTime with exactly six digits after the point (meta/v1 RFC3339Micro). */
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
