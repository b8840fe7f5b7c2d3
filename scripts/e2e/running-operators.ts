import * as v from 'valibot';

const leasesSchema = v.object({
  items: v.array(
    v.object({
      metadata: v.object({ name: v.string(), namespace: v.string() }),
      spec: v.optional(
        v.object({
          holderIdentity: v.optional(v.nullable(v.string())),
          renewTime: v.optional(v.nullable(v.string())),
          leaseDurationSeconds: v.optional(v.nullable(v.number())),
        }),
        {},
      ),
    }),
  ),
});

/** The name of every operator's Lease. */
const LEASE = 'quorate-operator';
/** Allows for a small clock skew between machines. */
const CLOCK_SLACK_MS = 5_000;

/**
 * Returns the running operators as `namespace (holder)`, based on their Leases (`kubectl get leases -A -o json`). Two
 * operators must never manage the same namespace, and a cluster-wide operator manages every namespace.
 */
export function findRunningOperators(leases: string, nowMs: number): readonly string[] {
  return v.parse(leasesSchema, JSON.parse(leases)).items.flatMap(({ metadata, spec }) => {
    const { holderIdentity, renewTime, leaseDurationSeconds } = spec;
    const freshMs = (leaseDurationSeconds ?? 0) * 1_000 + CLOCK_SLACK_MS;
    const hasHolder = holderIdentity != null && holderIdentity !== '' && renewTime != null;
    return metadata.name === LEASE && hasHolder && nowMs - Date.parse(renewTime) <= freshMs
      ? [`${metadata.namespace} (${holderIdentity})`]
      : [];
  });
}
