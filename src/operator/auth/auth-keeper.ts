/** Keeps etcd's authentication, its users and its roles as the specs of the clusters declare them. */
import type { AuthApi } from '../../adapters/etcd/auth-api.ts';
import type { RecordKeeper } from '../../adapters/kube/object-api.ts';
import type { AuthChange } from '../../model/etcd-auth.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { SecretsError, type SecretsFailure } from '../objects/cluster-secrets.ts';
import { AuthMemory } from './auth-memory.ts';
import { type PasswordProblem, type Passwords, type PasswordsOf, readPasswords } from './read-passwords.ts';
import { type AuthVisit, type VisitEnd, visitAuth } from './visit-auth.ts';

/** A member to ask. */
export type AuthMember = {
  /** The URL whose host is in the member's certificate. */
  readonly clientUrl: string;
  /** The same URL with the Pod's address. */
  readonly dialUrl: string;
};

/** Connects to the etcd of one cluster. An adapter, since its library is large. */
export type OpenAuthDoor = (
  members: readonly AuthMember[],
  identity: TlsMaterial,
) => Promise<{ readonly api: AuthApi; readonly close: () => void }>;

type AuthKeeperDeps = {
  readonly secrets: RecordKeeper;
  readonly open: OpenAuthDoor;
  /** Wall clock. */
  readonly nowMs: () => number;
};

export type AuthOf = Omit<PasswordsOf, 'auth'> &
  Pick<AuthVisit, 'auth' | 'mayEnable'> & {
    /** `namespace/name`. */
    readonly key: string;
    readonly clusterId: string;
    /** Healthy voters, the leader first. */
    readonly members: readonly AuthMember[];
    /** The certificate for etcd's user root. @throws SecretsError */
    readonly identity: (signal: AbortSignal) => Promise<TlsMaterial>;
  };

/** How it ended; for `on`, `problems` lists passwords that could not be read. */
export type AuthEnd =
  | Exclude<VisitEnd, { kind: 'on' | 'unanswered' }>
  | (Extract<VisitEnd, { kind: 'on' }> & { readonly problems: readonly PasswordProblem[] })
  /** It failed, but not for long enough to report it. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'delayed'; readonly why: string }
  | Extract<SecretsFailure, { kind: 'forbidden' | 'name-taken' }>;

export type AuthKept = {
  readonly end: AuthEnd;
  /** Made just now. */
  readonly changes: readonly AuthChange[];
  readonly againAtMs: number;
};

/** How soon changes that others make in etcd or in a Secret are noticed. */
const LOOK_MS = 60_000;
/** While it may not be turned on yet. Each call adds an entry to etcd's log. */
const HELD_MS = 5_000;
/** After etcd did not answer. */
const RETRY_MS = 5_000;
/** Elections and restarts take less; longer failures are reported. */
const PATIENCE_MS = 30_000;

const NO_PASSWORDS: Passwords = { byUser: new Map(), problems: [] };

type Kept = {
  readonly memory: AuthMemory;
  /** Valid until then for the same request. */
  settled: { readonly asked: string; readonly end: AuthEnd; readonly againAtMs: number } | undefined;
  failingSinceMs: number | undefined;
};

export class AuthKeeper {
  readonly #deps: AuthKeeperDeps;
  readonly #kept = new Map<string, Kept>();

  constructor(deps: AuthKeeperDeps) {
    this.#deps = deps;
  }

  /**
   * Makes users, roles and authentication of one cluster as declared, as far as a limited number of calls allows.
   * Never throws. If all is as declared, etcd is asked again after a minute, or when something else is wanted.
   */
  async keep(cluster: AuthOf, signal: AbortSignal): Promise<AuthKept> {
    const kept = this.#of(cluster);
    const { settled } = kept;
    const asked = JSON.stringify([cluster.auth ?? null, cluster.mayEnable]);
    if (settled?.asked === asked && this.#deps.nowMs() < settled.againAtMs) {
      return { end: settled.end, changes: [], againAtMs: settled.againAtMs };
    }
    kept.settled = undefined;
    const changes: AuthChange[] = [];
    const end = this.#patient(kept, await this.#tryToKeep(cluster, kept.memory, changes, signal));
    const againAtMs = this.#deps.nowMs() + AGAIN_MS[end.kind];
    if (end.kind === 'on' || end.kind === 'off') {
      kept.settled = { asked, end, againAtMs };
    }
    return { end, changes, againAtMs };
  }

  /** The cluster of `key` is gone. */
  forget(key: string): void {
    this.#kept.delete(key);
  }

  #of({ key, clusterId }: AuthOf): Kept {
    const known = this.#kept.get(key);
    if (known?.memory.clusterId === clusterId) {
      return known;
    }
    const fresh = { memory: new AuthMemory(clusterId), settled: undefined, failingSinceMs: undefined };
    this.#kept.set(key, fresh);
    return fresh;
  }

  async #tryToKeep(
    cluster: AuthOf,
    memory: AuthMemory,
    changes: AuthChange[],
    signal: AbortSignal,
  ): Promise<AuthEnd> {
    try {
      return await this.#keep(cluster, memory, changes, signal);
    } catch (error) {
      const failure: SecretsFailure =
        error instanceof SecretsError ? error.failure : { kind: 'failed', why: errorText(error) };
      return failure.kind === 'failed' ? { kind: 'delayed', why: failure.why } : failure;
    }
  }

  async #keep(
    cluster: AuthOf,
    memory: AuthMemory,
    changes: AuthChange[],
    signal: AbortSignal,
  ): Promise<AuthEnd> {
    const { auth, members, mayEnable } = cluster;
    const passwords =
      auth === undefined
        ? NO_PASSWORDS
        : await readPasswords(this.#deps.secrets, { ...cluster, auth }, signal);
    const door = await this.#deps.open(members, await cluster.identity(signal));
    try {
      const clientUrls = members.map(({ clientUrl }) => clientUrl);
      const onChange = (change: AuthChange): void => void changes.push(change);
      const visit = { api: door.api, clientUrls, auth, passwords, mayEnable, memory, onChange };
      return endOf(await visitAuth(visit, signal), passwords);
    } finally {
      door.close();
    }
  }

  /** Reports a failure only after it has lasted for a while. */
  #patient(kept: Kept, end: AuthEnd): AuthEnd {
    if (end.kind !== 'delayed') {
      kept.failingSinceMs = undefined;
      return end;
    }
    const nowMs = this.#deps.nowMs();
    kept.failingSinceMs ??= nowMs;
    return nowMs - kept.failingSinceMs < PATIENCE_MS ? { kind: 'unknown' } : end;
  }
}

const AGAIN_MS: Readonly<Record<AuthEnd['kind'], number>> = {
  on: LOOK_MS,
  off: LOOK_MS,
  forbidden: LOOK_MS,
  'name-taken': LOOK_MS,
  held: HELD_MS,
  unknown: RETRY_MS,
  delayed: RETRY_MS,
  unfinished: 0,
};

function endOf(end: VisitEnd, { problems }: Passwords): AuthEnd {
  switch (end.kind) {
    case 'on':
      return { ...end, problems };
    case 'unanswered':
      return { kind: 'delayed', why: end.why };
    default:
      return end;
  }
}
