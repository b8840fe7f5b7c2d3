import type { Clock } from '../../../runtime/clock.ts';
import type { LiveObject } from '../../kube/kube-object.ts';
import type { RecordKeeper } from '../../kube/object-api.ts';
import { failureText, type Outcome } from '../../kube/outcome.ts';
import { LEASE } from '../../kube/resource-type.ts';
import { type LeaseRecord, microTime, readLease, writeLease } from './lease-record.ts';

export type LeaseLockOptions = {
  readonly leases: RecordKeeper;
  readonly namespace: string;
  readonly name: string;
  /** Different for every process, including an earlier process of the same Pod. */
  readonly identity: string;
  readonly durationMs: number;
  readonly clock: Clock;
};

/** How an attempt to take or to renew the Lease went. */
export type Attempt =
  | { readonly kind: 'held' }
  | { readonly kind: 'held-by-another'; readonly holder: string }
  /** The Lease could not be read or written. */
  | { readonly kind: 'failed'; readonly why: string };

/**
 * One Lease as a lock, by the rules of client-go (0.35, leaderelection.go `tryAcquireOrRenew`). Another holder's
 * Lease may be taken once it has not changed for its duration, counted by our own clock from when *we saw* it change.
 * Writes carry the version that was read, so that only one of several writers succeeds.
 */
export class LeaseLock {
  readonly #options: LeaseLockOptions;
  #seen: { readonly lease: LiveObject; readonly record: LeaseRecord; readonly atMs: number } | undefined;

  constructor(options: LeaseLockOptions) {
    this.#options = options;
  }

  /** The holder as last seen; undefined before anything was seen, empty if there is none. */
  holder(): string | undefined {
    return this.#seen?.record.holder;
  }

  /** Takes the Lease if it is free or has expired; renews it if it is ours. */
  async hold(signal: AbortSignal): Promise<Attempt> {
    if (this.#isOurs() && this.#isFresh() && (await this.#write(this.#ours(), signal)).kind === 'held') {
      return { kind: 'held' };
    }
    const failure = await this.#look(signal);
    if (failure !== undefined) {
      return failure;
    }
    const holder = this.holder() ?? '';
    return holder !== '' && !this.#isOurs() && this.#isFresh()
      ? { kind: 'held-by-another', holder }
      : this.#write(this.#ours(), signal);
  }

  /** Gives the Lease back so that others need not wait. Does nothing if it is no longer ours or cannot be read. */
  async release(signal: AbortSignal): Promise<void> {
    if ((await this.#look(signal)) === undefined && this.#isOurs()) {
      await this.#write({ ...this.#ours(), holder: '', durationSeconds: 1 }, signal);
    }
  }

  #isOurs(): boolean {
    return this.#seen?.record.holder === this.#options.identity;
  }

  #isFresh(): boolean {
    const seen = this.#seen;
    return (
      seen !== undefined && this.#options.clock.nowMs() < seen.atMs + seen.record.durationSeconds * 1_000
    );
  }

  #ours(): LeaseRecord {
    const { identity, durationMs, clock } = this.#options;
    const now = microTime(clock.timestamp());
    const last = this.#seen?.record;
    const isOurs = this.#isOurs();
    return {
      holder: identity,
      durationSeconds: durationMs / 1_000,
      acquireTime: isOurs ? (last?.acquireTime ?? now) : now,
      renewTime: now,
      transitions: last === undefined || isOurs ? (last?.transitions ?? 0) : last.transitions + 1,
    };
  }

  /** Reads the Lease; returns why that failed, or undefined. */
  async #look(signal: AbortSignal): Promise<Attempt | undefined> {
    const { leases, namespace, name } = this.#options;
    const read = await leases.read(LEASE, { namespace, name }, signal);
    if (read.kind === 'not-found') {
      this.#seen = undefined;
      return undefined;
    }
    return read.kind === 'done' ? this.#see(read.value) : { kind: 'failed', why: failureText(read) };
  }

  async #write(record: LeaseRecord, signal: AbortSignal): Promise<Attempt> {
    const { leases, namespace, name } = this.#options;
    const previous = this.#seen?.lease;
    const lease = writeLease({ namespace, name }, record, previous);
    const written: Outcome<LiveObject> =
      previous === undefined
        ? await leases.create(LEASE, lease, signal)
        : await leases.update(LEASE, lease, signal);
    if (written.kind !== 'done') {
      return { kind: 'failed', why: failureText(written) };
    }
    return this.#see(written.value) ?? { kind: 'held' };
  }

  /**
   * Any change of the record starts the wait anew, whatever times are in it; reading the same record again does not.
   */
  #see(lease: LiveObject): Attempt | undefined {
    const record = readLease(lease);
    if (record === undefined) {
      return { kind: 'failed', why: `the Lease ${this.#options.name} cannot be read` };
    }
    const last = this.#seen;
    const isSame = last !== undefined && JSON.stringify(last.record) === JSON.stringify(record);
    this.#seen = { lease, record, atMs: isSame ? last.atMs : this.#options.clock.nowMs() };
    return undefined;
  }
}
