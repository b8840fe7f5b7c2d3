import { createHmac, randomBytes } from 'node:crypto';
import type { AuthStatus } from '../../adapters/etcd/auth-api.ts';
import type { AuthChange } from '../../model/etcd-auth.ts';

/** Caches what is known about one cluster's users and roles. If the cache is lost, they are read from etcd again. */
export class AuthCache {
  /** The ID of the etcd cluster that this cache belongs to. */
  readonly clusterId: string;
  readonly known = new KnownCredentials();
  /** The auth revision of etcd up to which every change is known. */
  #revision: bigint | undefined;
  /** The desired state, as JSON, that etcd matched at the last check. */
  #settled: string | undefined;
  /** A change that was sent to etcd without a response, so it may or may not have been applied. */
  #unconfirmed: AuthChange | undefined;

  constructor(clusterId: string) {
    this.clusterId = clusterId;
  }

  /**
   * Updates the cache from etcd's status, and clears it if users or roles have changed unexpectedly. Returns the
   * unconfirmed change if the status shows that etcd applied it.
   */
  updateFrom({ revision, enabled }: AuthStatus): AuthChange | undefined {
    const sent = this.#unconfirmed;
    this.#unconfirmed = undefined;
    const isChanged = revision !== this.#revision;
    if (isChanged) {
      this.known.clear();
      this.#settled = undefined;
      this.#revision = revision;
    }
    const isSwitch = sent?.kind === 'enable' || sent?.kind === 'disable';
    const isApplied = isSwitch ? enabled === (sent.kind === 'enable') : isChanged;
    return isApplied ? sent : undefined;
  }

  /** Records a change that got no response. The next status of etcd shows whether it was applied. */
  recordUnconfirmed(change: AuthChange): void {
    this.#unconfirmed = change;
  }

  /** Records a change that the operator has just applied. */
  record(change: AuthChange, password: string | undefined): void {
    this.#settled = undefined;
    if (this.#revision !== undefined && change.kind !== 'enable') {
      this.#revision += 1n;
    }
    // etcd silently ignores a password change for a user without a password, so the password is checked again.
    if (change.kind === 'change-password' || change.kind === 'delete-user') {
      this.known.forget(change.user);
    }
    if (change.kind === 'add-user') {
      this.known.record(change.user, password);
    }
  }

  /** Records that etcd's users and roles match `desired`. */
  settle(desired: string): void {
    this.#settled = desired;
  }

  isSettled(desired: string): boolean {
    return this.#settled === desired;
  }
}

/** The placeholder for users without a password. A real password is never empty. */
const CERTIFICATE = '';

/**
 * Caches the verified credentials of one cluster's users, because each check costs etcd a bcrypt computation. Passwords
 * are stored as digests, with a key that only this process has.
 */
export class KnownCredentials {
  readonly #key = randomBytes(32);
  readonly #digests = new Map<string, string>();

  /** Returns whether the user is known to have this password, or no password if `password` is undefined. */
  has(user: string, password: string | undefined): boolean {
    return this.#digests.get(user) === this.#digestOf(password);
  }

  record(user: string, password: string | undefined): void {
    this.#digests.set(user, this.#digestOf(password));
  }

  forget(user: string): void {
    this.#digests.delete(user);
  }

  clear(): void {
    this.#digests.clear();
  }

  #digestOf(password = CERTIFICATE): string {
    return createHmac('sha256', this.#key).update(password).digest('base64');
  }
}
