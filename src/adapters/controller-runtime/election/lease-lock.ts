import * as v from 'valibot';
import type { Clock } from '../../../runtime/clock.ts';
import { failureText, type Outcome } from '../../kube/api-call-outcome.ts';
import type { Lease, LiveObject } from '../../kube/kubernetes-models.ts';
import type { RecordClient } from '../../kube/object-client-interface.ts';
import { schemaFor } from '../../kube/object-schema.ts';
import { LEASE } from '../../kube/resource-type.ts';

export type LeaseLockOptions = {
  readonly leases: RecordClient;
  readonly namespace: string;
  readonly name: string;
  /** No two processes that can run at the same time may share an identity. */
  readonly identity: string;
  readonly durationMs: number;
  readonly clock: Clock;
};

/** The result of an attempt to acquire or renew the Lease. */
export type Attempt =
  | { readonly kind: 'held' }
  | { readonly kind: 'held-by-another'; readonly holder: string }
  /** The Lease could not be read or written. */
  | { readonly kind: 'failed'; readonly why: string };

/**
 * Uses one Lease as a lock, following the rules of client-go (0.35, leaderelection.go `tryAcquireOrRenew`). A Lease of
 * another holder may be taken once it has not changed for its duration. That time is measured on the local clock, from
 * when this process last saw a change. Writes include the resourceVersion that was read, so that only one of several
 * writers succeeds.
 */
export class LeaseLock {
  readonly #options: LeaseLockOptions;
  #seen:
    | { readonly lease: LiveObject<Lease>; readonly record: LeaseRecord; readonly atMs: number }
    | undefined;

  constructor(options: LeaseLockOptions) {
    this.#options = options;
  }

  /** Returns the last seen holder. It is empty if the Lease has no holder, and undefined if no Lease has been seen. */
  holder(): string | undefined {
    return this.#seen?.record.holder;
  }

  /** Acquires the Lease if it is free or has expired, or renews it if this process holds it. */
  async hold(signal: AbortSignal): Promise<Attempt> {
    if (
      this.#isHolder() &&
      this.#isFresh() &&
      (await this.#write(this.#ownRecord(), signal)).kind === 'held'
    ) {
      return { kind: 'held' };
    }
    const failure = await this.#refresh(signal);
    if (failure !== undefined) {
      return failure;
    }
    const holder = this.holder() ?? '';
    return holder !== '' && !this.#isHolder() && this.#isFresh()
      ? { kind: 'held-by-another', holder }
      : this.#write(this.#ownRecord(), signal);
  }

  /**
   * Releases the Lease so that other candidates need not wait. Does nothing if the Lease has another holder or cannot
   * be read.
   */
  async release(signal: AbortSignal): Promise<void> {
    if ((await this.#refresh(signal)) === undefined && this.#isHolder()) {
      await this.#write({ ...this.#ownRecord(), holder: '', durationSeconds: 1 }, signal);
    }
  }

  #isHolder(): boolean {
    return this.#seen?.record.holder === this.#options.identity;
  }

  #isFresh(): boolean {
    const seen = this.#seen;
    return (
      seen !== undefined && this.#options.clock.nowMs() < seen.atMs + seen.record.durationSeconds * 1_000
    );
  }

  #ownRecord(): LeaseRecord {
    const { identity, durationMs, clock } = this.#options;
    const now = microTime(clock.timestamp());
    const last = this.#seen?.record;
    const isOurs = this.#isHolder();
    return {
      holder: identity,
      durationSeconds: durationMs / 1_000,
      acquireTime: isOurs ? (last?.acquireTime ?? now) : now,
      renewTime: now,
      transitions: last === undefined || isOurs ? (last?.transitions ?? 0) : last.transitions + 1,
    };
  }

  /** Reads the Lease. Returns the failure, or undefined on success. */
  async #refresh(signal: AbortSignal): Promise<Attempt | undefined> {
    const { leases, namespace, name } = this.#options;
    const read = await leases.read(LEASE, { namespace, name }, signal);
    if (read.kind === 'not-found') {
      this.#seen = undefined;
      return undefined;
    }
    return read.kind === 'done' ? this.#observe(read.value) : { kind: 'failed', why: failureText(read) };
  }

  async #write(record: LeaseRecord, signal: AbortSignal): Promise<Attempt> {
    const { leases, namespace, name } = this.#options;
    const previous = this.#seen?.lease;
    const lease = writeLease({ namespace, name }, record, previous);
    const written: Outcome<LiveObject<Lease>> =
      previous === undefined
        ? await leases.create(LEASE, lease, signal)
        : await leases.update(LEASE, lease, signal);
    if (written.kind !== 'done') {
      return { kind: 'failed', why: failureText(written) };
    }
    return this.#observe(written.value) ?? { kind: 'held' };
  }

  /**
   * Records the Lease. Any change to its record restarts the wait, regardless of the timestamps in it. Reading the same
   * record again does not.
   */
  #observe(lease: LiveObject<Lease>): Attempt | undefined {
    const record = readLease(lease);
    if (record === undefined) {
      return { kind: 'failed', why: `the Lease ${this.#options.name} has an invalid spec` };
    }
    const last = this.#seen;
    const isSame = last !== undefined && JSON.stringify(last.record) === JSON.stringify(record);
    this.#seen = { lease, record, atMs: isSame ? last.atMs : this.#options.clock.nowMs() };
    return undefined;
  }
}

/** The leader information in a Lease. Its timestamps are informational, and are never compared with a clock. */
type LeaseRecord = {
  /** Empty when released. */
  readonly holder: string;
  /** How long other candidates wait after the last change that they saw. */
  readonly durationSeconds: number;
  readonly acquireTime: string;
  readonly renewTime: string;
  readonly transitions: number;
};

/** Parses a Lease. Returns undefined if its spec is invalid. */
export function readLease(lease: LiveObject<Lease>): LeaseRecord | undefined {
  const parsed = v.safeParse(specSchema, lease.spec ?? {});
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
function writeLease(
  name: { readonly namespace: string; readonly name: string },
  record: LeaseRecord,
  previous: LiveObject<Lease> | undefined,
): Lease {
  return {
    ...previous,
    metadata: previous?.metadata ?? name,
    spec: {
      ...previous?.spec,
      holderIdentity: record.holder,
      leaseDurationSeconds: record.durationSeconds,
      acquireTime: record.acquireTime,
      renewTime: record.renewTime,
      leaseTransitions: record.transitions,
    },
  };
}

/** Formats a MicroTime, for which the API server requires exactly six fractional digits (meta/v1 RFC3339Micro). */
function microTime(timestamp: string): string {
  return timestamp.replace(/\.(\d{3})Z$/, '.$1000Z');
}

const specSchema = schemaFor<NonNullable<Lease['spec']>>()(
  v.object({
    holderIdentity: v.nullish(v.string()),
    leaseDurationSeconds: v.nullish(v.number()),
    acquireTime: v.nullish(v.string()),
    renewTime: v.nullish(v.string()),
    leaseTransitions: v.nullish(v.number()),
  }),
);
