import type { AuthStatus } from '../../adapters/etcd/auth-api.ts';
import type { AuthChange } from '../../model/etcd-auth.ts';
import { KnownCredentials } from './known-credentials.ts';

/** What is known of one cluster's users and roles. If it is lost, etcd is asked again. */
export class AuthMemory {
  /** The etcd cluster that this is about. */
  readonly clusterId: string;
  readonly known = new KnownCredentials();
  /** etcd's revision of users and roles up to which every change is known. */
  #revision: bigint | undefined;
  /** The declaration that etcd was last found to match. */
  #settled: string | undefined;
  /** Sent to etcd, which may have made it or not. */
  #unanswered: AuthChange | undefined;

  constructor(clusterId: string) {
    this.clusterId = clusterId;
  }

  /**
   * If users or roles were changed in a way that is not known, everything is forgotten. Returns the change that got no
   * answer, if etcd has made it after all.
   */
  takeUp({ revision, enabled }: AuthStatus): AuthChange | undefined {
    const sent = this.#unanswered;
    this.#unanswered = undefined;
    const isChanged = revision !== this.#revision;
    if (isChanged) {
      this.known.clear();
      this.#settled = undefined;
      this.#revision = revision;
    }
    const isSwitch = sent?.kind === 'enable' || sent?.kind === 'disable';
    const isMade = isSwitch ? enabled === (sent.kind === 'enable') : isChanged;
    return isMade ? sent : undefined;
  }

  /** It is unclear whether this change was made; etcd's next status will show it. */
  noteUnanswered(change: AuthChange): void {
    this.#unanswered = change;
  }

  /** We have just made this change. */
  note(change: AuthChange, password: string | undefined): void {
    this.#settled = undefined;
    if (this.#revision !== undefined && change.kind !== 'enable') {
      this.#revision += 1n;
    }
    // etcd silently keeps a user without a password as it is, so the password is checked again.
    if (change.kind === 'change-password' || change.kind === 'delete-user') {
      this.known.forget(change.user);
    }
    if (change.kind === 'add-user') {
      this.known.note(change.user, password);
    }
  }

  /** etcd has users and roles as `wanted`. */
  settle(wanted: string): void {
    this.#settled = wanted;
  }

  isSettled(wanted: string): boolean {
    return this.#settled === wanted;
  }
}
