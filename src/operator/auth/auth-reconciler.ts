/** Reconciles etcd's authentication, users and roles with the spec of a cluster. */
import type { AuthApi } from '../../adapters/etcd/auth-api.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { AuthCache } from '../../cluster/auth/auth-cache.ts';
import type { PasswordProblem, Passwords } from '../../cluster/auth/passwords.ts';
import { type AuthSyncOptions, type AuthSyncOutcome, syncAuth } from '../../cluster/auth/sync-auth.ts';
import type { AuthChange } from '../../model/etcd-auth.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { failureOfError, type SecretsFailure } from '../objects/cluster-secrets.ts';
import { type PasswordRequest, readPasswords } from './read-passwords.ts';

/** A member that the operator can send authentication requests to. */
export type AuthMember = {
  /** The URL whose host is in the member's certificate. */
  readonly clientUrl: string;
  /** The same URL with the Pod's IP address as its host. */
  readonly dialUrl: string;
};

/** Connects to the etcd of one cluster. It is injected because the client library is large. */
export type OpenAuthClient = (
  members: readonly AuthMember[],
  identity: TlsMaterial,
) => Promise<{ readonly api: AuthApi; readonly close: () => void }>;

type AuthReconcilerDeps = {
  readonly secrets: RecordClient;
  readonly open: OpenAuthClient;
  /** Wall clock. */
  readonly nowMs: () => number;
};

export type AuthReconcileRequest = Omit<PasswordRequest, 'auth'> &
  Pick<AuthSyncOptions, 'auth' | 'mayEnable'> & {
    readonly clusterId: string;
    /** Healthy voters, the leader first. */
    readonly members: readonly AuthMember[];
    /** Returns the client certificate for etcd's root user. @throws SecretsError */
    readonly identity: (signal: AbortSignal) => Promise<TlsMaterial>;
  };

/** The outcome of a reconcile. For `on`, `problems` lists the passwords that could not be read. */
export type AuthOutcome =
  | Exclude<AuthSyncOutcome, { kind: 'on' | 'unanswered' }>
  | (Extract<AuthSyncOutcome, { kind: 'on' }> & { readonly problems: readonly PasswordProblem[] })
  /** The reconcile failed, but has not been failing for long enough to be reported. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'delayed'; readonly why: string }
  | Extract<SecretsFailure, { kind: 'forbidden' | 'name-taken' }>;

export type AuthReconcileResult = {
  readonly outcome: AuthOutcome;
  /** The changes that this reconcile applied. */
  readonly changes: readonly AuthChange[];
  readonly againAtMs: number;
};

/** How often to check for external changes in etcd or in a password Secret. */
const POLL_MS = 60_000;
/** The poll interval while authentication must not be enabled yet. Each call adds an entry to etcd's raft log. */
const DEFERRED_POLL_MS = 5_000;
/** The retry delay after etcd did not respond. */
const RETRY_MS = 5_000;
/** Failures are reported only after this time, because elections and restarts take less. */
const FAILURE_GRACE_MS = 30_000;

const NO_PASSWORDS: Passwords = { byUser: new Map(), problems: [] };

type AuthState = {
  readonly cache: AuthCache;
  /** The last result, which is reused for the same request until `againAtMs`. */
  lastResult:
    | { readonly requestKey: string; readonly outcome: AuthOutcome; readonly againAtMs: number }
    | undefined;
  failingSinceMs: number | undefined;
};

export class AuthReconciler {
  readonly #deps: AuthReconcilerDeps;
  #state: AuthState | undefined;

  constructor(deps: AuthReconcilerDeps) {
    this.#deps = deps;
  }

  /**
   * Makes the users, roles and authentication of one cluster match the spec, using a limited number of calls. Never
   * throws. Once everything matches, etcd is checked again after a minute, or when the request changes.
   */
  async reconcile(cluster: AuthReconcileRequest, signal: AbortSignal): Promise<AuthReconcileResult> {
    const state = this.#stateOf(cluster);
    const { lastResult } = state;
    const requestKey = JSON.stringify([cluster.auth ?? null, cluster.mayEnable]);
    if (lastResult?.requestKey === requestKey && this.#deps.nowMs() < lastResult.againAtMs) {
      return { outcome: lastResult.outcome, changes: [], againAtMs: lastResult.againAtMs };
    }
    state.lastResult = undefined;
    const changes: AuthChange[] = [];
    const result = await this.#reconcileOnce(cluster, state.cache, changes, signal).catch(outcomeOfError);
    const outcome = this.#applyGracePeriod(state, result);
    const againAtMs = this.#deps.nowMs() + REQUEUE_MS[outcome.kind];
    if (outcome.kind === 'on' || outcome.kind === 'off') {
      state.lastResult = { requestKey, outcome, againAtMs };
    }
    return { outcome, changes, againAtMs };
  }

  #stateOf({ clusterId }: AuthReconcileRequest): AuthState {
    if (this.#state?.cache.clusterId !== clusterId) {
      this.#state = { cache: new AuthCache(clusterId), lastResult: undefined, failingSinceMs: undefined };
    }
    return this.#state;
  }

  async #reconcileOnce(
    cluster: AuthReconcileRequest,
    cache: AuthCache,
    changes: AuthChange[],
    signal: AbortSignal,
  ): Promise<AuthOutcome> {
    const { auth, members, mayEnable } = cluster;
    const passwords =
      auth === undefined
        ? NO_PASSWORDS
        : await readPasswords(this.#deps.secrets, { ...cluster, auth }, signal);
    const client = await this.#deps.open(members, await cluster.identity(signal));
    try {
      const clientUrls = members.map(({ clientUrl }) => clientUrl);
      const onChange = (change: AuthChange): void => void changes.push(change);
      const options = { api: client.api, clientUrls, auth, passwords, mayEnable, cache, onChange };
      return authOutcomeOf(await syncAuth(options, signal), passwords);
    } finally {
      client.close();
    }
  }

  /** Hides a failure until it has lasted for `FAILURE_GRACE_MS`. */
  #applyGracePeriod(state: AuthState, outcome: AuthOutcome): AuthOutcome {
    if (outcome.kind !== 'delayed') {
      state.failingSinceMs = undefined;
      return outcome;
    }
    const nowMs = this.#deps.nowMs();
    state.failingSinceMs ??= nowMs;
    return nowMs - state.failingSinceMs < FAILURE_GRACE_MS ? { kind: 'unknown' } : outcome;
  }
}

const REQUEUE_MS: Readonly<Record<AuthOutcome['kind'], number>> = {
  on: POLL_MS,
  off: POLL_MS,
  forbidden: POLL_MS,
  'name-taken': POLL_MS,
  held: DEFERRED_POLL_MS,
  unknown: RETRY_MS,
  delayed: RETRY_MS,
  unfinished: 0,
};

function authOutcomeOf(outcome: AuthSyncOutcome, { problems }: Passwords): AuthOutcome {
  switch (outcome.kind) {
    case 'on':
      return { ...outcome, problems };
    case 'unanswered':
      return { kind: 'delayed', why: outcome.why };
    default:
      return outcome;
  }
}

function outcomeOfError(error: unknown): AuthOutcome {
  const failure = failureOfError(error);
  return failure.kind === 'failed' ? { kind: 'delayed', why: failure.why } : failure;
}
