import type { Change } from './revision-change-types.ts';

/**
 * The TTL to use if the real TTL of a lease is unknown. If the lease has expired, the stored changes delete its keys.
 */
export const FALLBACK_TTL_SECONDS = 60n;

/** Granting a lease twice is harmless, so the set of granted leases may be cleared. */
const LEASES_MAX = 100_000;

/** Returns the leases that the puts of a change use. */
export function leaseIdsIn({ events }: Pick<Change, 'events'>): readonly bigint[] {
  return [
    ...new Set(events.flatMap((event) => (event.kind === 'put' && event.lease !== 0n ? event.lease : []))),
  ];
}

/** Ensures that a replay grants each lease before a put uses it. */
export class LeaseGrants {
  readonly #granted = new Set<bigint>();
  readonly #skippedTtls = new Map<bigint, bigint>();

  /** Remembers the TTLs of a change that the snapshot already holds. */
  skip({ leases }: Change): void {
    for (const { id, ttlSeconds } of leases) {
      this.#skippedTtls.set(id, ttlSeconds);
    }
  }

  complete(change: Change): Change {
    if (this.#granted.size > LEASES_MAX) {
      this.#granted.clear();
    }
    const missing = leaseIdsIn(change)
      .filter((id) => !this.#granted.has(id) && !change.leases.some((lease) => lease.id === id))
      .map((id) => ({ id, ttlSeconds: this.#skippedTtls.get(id) ?? FALLBACK_TTL_SECONDS }));
    const leases = [...change.leases, ...missing];
    for (const { id } of leases) {
      this.#granted.add(id);
    }
    return { ...change, leases };
  }
}
