/**
 * Storage can be corrected until a cluster is formed. The claim templates of a StatefulSet are immutable and a claim
 * keeps the StorageClass it was made with, so both are made anew. Only claims that never got a volume are removed.
 */

import { isDeepStrictEqual } from 'node:util';
import { numberOf } from '../../../api/quantity.ts';
import type { PassThrough } from '../../../api/types/kubernetes.ts';
import type { ClaimTemplate } from '../../../resources/claim-template.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';

type StorageCorrection =
  | { readonly kind: 'none' }
  /** The StatefulSet goes first, with its Pods: a claim that a Pod names stays. */
  | { readonly kind: 'remove-set' }
  /** Those that are being removed already are waited for. */
  | { readonly kind: 'remove-claims'; readonly claims: readonly ObservedClaim[] };

/** Fields that every API server keeps as they were sent; one that it drops would be corrected for ever. */
const COMPARED = ['accessModes', 'selector', 'storageClassName'] as const;

/**
 * What is made anew.
 * @param live the claim templates of the StatefulSet
 * @param wanted undefined where members have no claims
 */
export function planStorageCorrection(
  observed: ObservedCluster,
  live: readonly PassThrough[] | undefined,
  wanted: ClaimTemplate | undefined,
): StorageCorrection {
  const { statefulSet, claims } = observed;
  if (!wasNeverFormed(observed)) {
    return { kind: 'none' };
  }
  // Of claims that are alike, an Event about one is looked up.
  const missing = claims.filter(({ problem }) => /storageclass/i.test(problem?.message ?? '')).map(classOf);
  const misfits = claims.filter(
    (claim) => !claim.hasVolume && (claim.deleting || isMisfit(claim, wanted, missing)),
  );
  if (statefulSet !== undefined) {
    const isOther = misfits.length > 0 || !isSameTemplate(live?.[0], wanted);
    return isOther ? { kind: 'remove-set' } : { kind: 'none' };
  }
  return misfits.length === 0 ? { kind: 'none' } : { kind: 'remove-claims', claims: misfits };
}

/** A restore makes another generation of the data, whose record says Unformed for a while. */
function wasNeverFormed({ record, cluster }: ObservedCluster): boolean {
  return (
    record.kind === 'present' &&
    (record.record.phase === 'Unformed' || record.record.phase === 'Blocked') &&
    record.record.generation === 1 &&
    record.restore === undefined &&
    record.returned === undefined &&
    cluster.status?.clusterID === undefined
  );
}

/**
 * Whether a claim asks for something else than the spec does. One with a source was made by somebody for its data.
 * @param missing classes that do not exist
 */
function isMisfit(
  claim: ObservedClaim,
  wanted: ClaimTemplate | undefined,
  missing: readonly unknown[],
): boolean {
  const { asked, isNew } = claim;
  if (asked === undefined || !isNew) {
    return false;
  }
  // The API server fills in the default class, so a claim of any class may be as wanted where none is named.
  const isOfDefault = wanted?.spec.storageClassName === undefined && !missing.includes(classOf(claim));
  const spec = isOfDefault ? { ...asked, storageClassName: undefined } : asked;
  return wanted === undefined || !isSameSpec(spec, wanted);
}

function classOf({ asked }: ObservedClaim): unknown {
  return asked?.['storageClassName'];
}

function isSameTemplate(live: PassThrough | undefined, wanted: ClaimTemplate | undefined): boolean {
  const spec = live?.['spec'];
  return spec === undefined || wanted === undefined
    ? spec === wanted
    : isSameSpec(Object(spec) as PassThrough, wanted);
}

/** A claim that asks for less grows once it has a volume. */
function isSameSpec(spec: PassThrough, { spec: wanted }: ClaimTemplate): boolean {
  const requests = Object(Object(spec['resources'])['requests']) as PassThrough;
  const [bytes = 0, wantedBytes = 0] = [requests, wanted.resources.requests].map(({ storage }) =>
    Math.floor(numberOf(String(storage)) ?? 0),
  );
  return (
    bytes <= wantedBytes &&
    COMPARED.every((field) => isDeepStrictEqual(withoutEmpty(spec[field]), withoutEmpty(wanted[field])))
  );
}

/** Kubernetes leaves out empty fields. */
function withoutEmpty(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return value ?? undefined;
  }
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const rest = withoutEmpty(field);
    return rest === undefined || (Array.isArray(rest) && rest.length === 0) ? [] : [[name, rest] as const];
  });
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}
