/** Reads the users and roles of one cluster's etcd, and changes them to match the spec. */

import type { AuthApi, AuthStatus, PasswordVerdict } from '../../adapters/etcd/auth-api.ts';
import type { Answer } from '../../adapters/etcd/member-api.ts';
import type { AuthSpec } from '../../api/types/security-spec.ts';
import { type AuthChange, ROOT } from '../../model/etcd-auth.ts';
import type { AuthCache, KnownCredentials } from './auth-cache.ts';
import { newPassword, type Passwords } from './passwords.ts';
import {
  type CredentialsVerdict,
  type DesiredAuth,
  type DesiredUser,
  desiredAuthOf,
  type ObservedAuth,
  type ObservedUser,
  planAuth,
} from './plan-auth.ts';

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

/** The member to query, the desired state to compare with, and the credentials that are already verified. */
type ObserveAuthOptions = {
  readonly api: AuthApi;
  readonly clientUrl: string;
  readonly enabled: boolean;
  readonly desired: DesiredAuth;
  readonly passwords: ReadonlyMap<string, string>;
  /** Credentials that match are added to this cache. */
  readonly known: KnownCredentials;
};

/**
 * Reads etcd's users and roles and compares them with the desired ones. This takes two calls, plus one for each
 * declared role and user, plus one for each user whose credentials are not verified yet.
 */
async function observeAuth(options: ObserveAuthOptions, signal: AbortSignal): Promise<Answer<ObservedAuth>> {
  const { api, clientUrl, enabled, desired } = options;
  const roles = await api.roles(clientUrl, new Set(desired.roles.map(({ name }) => name)), signal);
  if (roles.kind === 'unknown') {
    return roles;
  }
  const listed = await api.users(clientUrl, new Set(desired.users.map(({ name }) => name)), signal);
  if (listed.kind === 'unknown') {
    return listed;
  }
  const users = new Map<string, ObservedUser>();
  for (const [name, granted] of listed.value) {
    const user = desired.users.find((each) => each.name === name);
    const credentials = user === undefined ? MATCHES : await checkCredentials(options, user, signal);
    if (credentials.kind === 'unknown') {
      return credentials;
    }
    users.set(name, { roles: granted, credentials: credentials.value });
  }
  return { kind: 'answered', value: { enabled, roles: roles.value, users } };
}

const MATCHES: Answer<CredentialsVerdict> = { kind: 'answered', value: 'matches' };

async function checkCredentials(
  { api, clientUrl, enabled, passwords, known }: ObserveAuthOptions,
  { name, credentials }: DesiredUser,
  signal: AbortSignal,
): Promise<Answer<CredentialsVerdict>> {
  const password = passwords.get(name);
  if (credentials === 'withheld' || known.has(name, password)) {
    return MATCHES;
  }
  if (!enabled) {
    return { kind: 'answered', value: 'unchecked' };
  }
  // For a user without a password, etcd gives the same response to any password, so a random one is enough.
  const answer = await api.checkPassword(clientUrl, name, password ?? newPassword(), signal);
  if (answer.kind === 'unknown') {
    return answer;
  }
  const verdict = VERDICTS[credentials][answer.value];
  if (verdict === 'matches') {
    known.record(name, password);
  }
  return { kind: 'answered', value: verdict };
}

/** Maps etcd's response to a verdict, for users that should have a password and for users that should not. */
const VERDICTS: Readonly<
  Record<'password' | 'certificate', Readonly<Record<PasswordVerdict, CredentialsVerdict>>>
> = {
  password: { right: 'matches', wrong: 'other-password', 'no-password': 'other-kind' },
  certificate: { right: 'other-kind', wrong: 'other-kind', 'no-password': 'matches' },
};
