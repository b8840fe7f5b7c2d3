/**
 * Decides which leases a replay grants and revokes. Revoking a lease deletes its keys in a new revision, so the ledger
 * tracks the keys of each lease, and revokes a lease only if the archive saw it end and it has no keys left.
 */
import { readLeases, walkKeyLeases } from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import type { Change } from '../backup-format/change-segment-codec.ts';
import { keyTextOf } from '../backup-format/change-segment-codec.ts';
import {
  eventsRequestOf,
  grantRequestOf,
  revokeRequestOf,
} from '../backup-format/changes-to-raft-entries.ts';

/** About 100 MB of memory. With more keys that have a lease, no lease is revoked, and ended leases expire instead. */
const KEYS_MAX = 500_000;

/** Leaves time to rescue the keys of a lease whose TTL the archive could not read, and still releases a lock. */
const UNKNOWN_LEASE_SECONDS = 3_600n;

type LeaseState = {
  /** The TTL in the restored data. Undefined until the lease is granted. */
  granted: bigint | undefined;
  /** The TTL that the archive last reported. */
  reported: bigint;
  keys: number;
  hasEnded: boolean;
};

export class LeaseLedger {
  readonly #leases = new Map<bigint, LeaseState>();
  /** Undefined if there are too many keys to track. */
  #keys: Map<string, LeaseState> | undefined = new Map();

  /** Reads the leases of a database, and their keys. */
  static async of(file: string, signal: AbortSignal): Promise<LeaseLedger> {
    const ledger = new LeaseLedger();
    for (const [id, ttl] of await readLeases(file, signal)) {
      ledger.#leases.set(id, { granted: ttl, reported: ttl, keys: 0, hasEnded: false });
    }
    if (ledger.#leases.size > 0) {
      await walkKeyLeases(file, (key, id) => ledger.#attach(key, ledger.#leases.get(id)), signal);
    }
    return ledger;
  }

  /** Returns the raft requests that apply a change, including the grants that it needs. */
  requestsOf({ events, leases, endedLeases = [], liveLeases }: Change): readonly Uint8Array[] {
    const requests: Uint8Array[] = [];
    const ended = new Set(endedLeases);
    for (const { id, ttlSeconds } of leases) {
      const lease = this.#stateOf(id);
      // The TTL of a lease that was already gone is a guess.
      if (ttlSeconds > 0n && (lease.granted === undefined || !ended.has(id))) {
        lease.reported = ttlSeconds;
      }
      lease.hasEnded = false;
      this.#grant(id, lease, requests);
    }
    // All grants precede the change, so they must be decided before any of its events detaches a key.
    for (const event of events) {
      if (event.kind === 'put' && event.lease !== 0n) {
        this.#grant(event.lease, this.#stateOf(event.lease), requests);
      }
    }
    for (const event of events) {
      this.#attach(event.key, event.kind === 'put' ? this.#leases.get(event.lease) : undefined);
    }
    const live = liveLeases && new Set(liveLeases);
    for (const id of live === undefined
      ? endedLeases
      : [...this.#leases.keys()].filter((each) => !live.has(each))) {
      Object.assign(this.#leases.get(id) ?? {}, { hasEnded: true });
    }
    return [...requests, eventsRequestOf(events)];
  }

  /** Returns the raft requests that revoke the ended leases without keys. */
  revocations(): readonly Uint8Array[] {
    const ended = [...this.#leases].filter(([, lease]) => lease.hasEnded && this.#isUnused(lease));
    for (const [id] of ended) {
      this.#leases.delete(id);
    }
    return ended.map(([id]) => revokeRequestOf(id));
  }

  #stateOf(id: bigint): LeaseState {
    const lease = this.#leases.get(id) ?? {
      granted: undefined,
      reported: UNKNOWN_LEASE_SECONDS,
      keys: 0,
      hasEnded: false,
    };
    this.#leases.set(id, lease);
    return lease;
  }

  /** Grants a new lease. A lease whose TTL has changed was granted again, which is replayed once it has no keys. */
  #grant(id: bigint, lease: LeaseState, requests: Uint8Array[]): void {
    if (lease.granted === undefined || (lease.granted !== lease.reported && this.#isUnused(lease))) {
      requests.push(...(lease.granted === undefined ? [] : [revokeRequestOf(id)]));
      requests.push(grantRequestOf({ id, ttlSeconds: lease.reported }));
      lease.granted = lease.reported;
    }
  }

  #isUnused({ keys }: LeaseState): boolean {
    return keys === 0 && this.#keys !== undefined;
  }

  #attach(key: Uint8Array, lease: LeaseState | undefined): void {
    const keys = this.#keys;
    if (keys === undefined || (keys.size === 0 && lease === undefined)) {
      return;
    }
    const text = keyTextOf(key);
    const before = keys.get(text);
    if (before !== undefined) {
      before.keys -= 1;
    }
    if (lease === undefined) {
      keys.delete(text);
    } else {
      lease.keys += 1;
      this.#keys = keys.set(text, lease).size > KEYS_MAX ? undefined : keys;
    }
  }
}
