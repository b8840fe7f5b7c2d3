/** Reads the users and roles of one cluster's etcd, and changes them to match the spec. */

import type { AuthApi, AuthStatus } from '../../adapters/etcd/auth-api.ts';
import type { Answer } from '../../adapters/etcd/member-api.ts';
import type { AuthSpec } from '../../api/types/security-spec.ts';
import { type AuthChange, ROOT } from '../../model/etcd-auth.ts';
import type { AuthCache } from './auth-cache.ts';
import { type DesiredAuth, desiredAuthOf } from './desired-auth.ts';
import { observeAuth } from './observe-auth.ts';
import type { Passwords } from './passwords.ts';
import { newPassword } from './passwords.ts';
import { planAuth } from './plan-auth.ts';

export type AuthSyncOptions = {
  readonly api: AuthApi;
  /** URLs of healthy voters, the leader's first. */
  readonly clientUrls: readonly string[];
  /** Undefined if authentication should be disabled. */
  readonly auth: AuthSpec | undefined;
  readonly passwords: Passwords;
  /** Whether authentication may be enabled if it is disabled. */
  readonly mayEnable: boolean;
  readonly cache: AuthCache;
  /** Called after each change. */
  readonly onChange: (applyChanges: AuthChange) => void;
};

export type AuthSyncOutcome =
  | { readonly kind: 'off' }
  /** Authentication is enabled, and users and roles match the spec. */
  | { readonly kind: 'on'; readonly rootHasNoPassword: boolean }
  /** Authentication is disabled and must not be enabled yet. */
  | { readonly kind: 'held' }
  /** More changes are needed. */
  | { readonly kind: 'unfinished' }
  | { readonly kind: 'unanswered'; readonly why: string };

/** The first round applies the changes, and the second confirms that none are left. */
const ROUNDS_MAX = 2;
/**
 * The limit for one round. A cluster may have 64 roles with 64 permissions each, and a worker has other clusters to
 * reconcile.
 */
const CHANGES_MAX = 200;
/** All members give the same response. If three do not respond, trying the rest does not help. */
const MEMBERS_TRIED_MAX = 3;

export async function syncAuth(options: AuthSyncOptions, signal: AbortSignal): Promise<AuthSyncOutcome> {
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const found = await findRespondingMember(options, signal);
    const outcome =
      found.kind === 'unknown' ? unanswered(found.why) : await syncOnce(options, found.value, signal);
    if (outcome.kind !== 'unfinished') {
      return outcome;
    }
  }
  return { kind: 'unfinished' };
}

type MemberStatus = { readonly clientUrl: string; readonly status: AuthStatus };

async function findRespondingMember(
  { api, clientUrls, cache }: AuthSyncOptions,
  signal: AbortSignal,
): Promise<Answer<MemberStatus>> {
  let why = 'no member is serving clients';
  for (const clientUrl of clientUrls.slice(0, MEMBERS_TRIED_MAX)) {
    const answer = await api.status(clientUrl, signal);
    if (answer.kind === 'answered' && answer.value.clusterId === cache.clusterId) {
      return { kind: 'answered', value: { clientUrl, status: answer.value } };
    }
    why =
      answer.kind === 'unknown'
        ? answer.why
        : `the response came from another etcd cluster, with ID ${answer.value.clusterId}`;
  }
  return { kind: 'unknown', why };
}

/** Runs one round. Returns `unfinished` after any change. */
async function syncOnce(
  options: AuthSyncOptions,
  member: MemberStatus,
  signal: AbortSignal,
): Promise<AuthSyncOutcome> {
  const { auth, cache, mayEnable, passwords } = options;
  const { clientUrl, status } = member;
  const confirmed = cache.updateFrom(status);
  if (confirmed !== undefined) {
    options.onChange(confirmed);
  }
  if (auth === undefined) {
    return status.enabled ? applyChanges(options, clientUrl, [{ kind: 'disable' }], signal) : { kind: 'off' };
  }
  if (!status.enabled && !mayEnable) {
    return { kind: 'held' };
  }
  const desired = desiredAuthOf(auth, new Set(passwords.problems.map(({ user }) => user)));
  return status.enabled &&
    cache.isSettled(JSON.stringify(desired)) &&
    areCredentialsVerified(desired, options)
    ? { kind: 'on', rootHasNoPassword: false }
    : planAndApply(options, member, desired, signal);
}

async function planAndApply(
  options: AuthSyncOptions,
  { clientUrl, status: { enabled } }: MemberStatus,
  desired: DesiredAuth,
  signal: AbortSignal,
): Promise<AuthSyncOutcome> {
  const { api, cache, passwords } = options;
  const query = { api, clientUrl, enabled, desired, passwords: passwords.byUser, known: cache.known };
  const observed = await observeAuth(query, signal);
  if (observed.kind === 'unknown') {
    return unanswered(observed.why);
  }
  const changes = planAuth(desired, observed.value);
  if (changes.length > 0) {
    return applyChanges(options, clientUrl, changes, signal);
  }
  cache.settle(JSON.stringify(desired));
  return { kind: 'on', rootHasNoPassword: observed.value.users.get(ROOT)?.credentials === 'other-kind' };
}

function areCredentialsVerified({ users }: DesiredAuth, { cache, passwords }: AuthSyncOptions): boolean {
  return users.every(
    ({ name, credentials }) =>
      credentials === 'withheld' || cache.known.has(name, passwords.byUser.get(name)),
  );
}

async function applyChanges(
  { api, cache, passwords, onChange }: AuthSyncOptions,
  clientUrl: string,
  changes: readonly AuthChange[],
  signal: AbortSignal,
): Promise<AuthSyncOutcome> {
  for (const each of changes.slice(0, CHANGES_MAX)) {
    const password = passwordFor(each, passwords);
    const answer = await api.change(clientUrl, each, password, signal);
    if (answer.kind === 'unknown') {
      cache.recordUnconfirmed(each);
      return unanswered(answer.why);
    }
    cache.record(each, password);
    onChange(each);
  }
  return { kind: 'unfinished' };
}

/**
 * Returns the password to send with a change. If root's password cannot be read, root gets a random one, because etcd
 * cannot add a password later to a user that was created without one.
 */
function passwordFor(each: AuthChange, { byUser }: Passwords): string | undefined {
  if (each.kind !== 'add-user' && each.kind !== 'change-password') {
    return undefined;
  }
  return byUser.get(each.user) ?? (each.user === ROOT ? newPassword() : undefined);
}

function unanswered(why: string): AuthSyncOutcome {
  return { kind: 'unanswered', why };
}
