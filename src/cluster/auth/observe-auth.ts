import type { AuthApi, PasswordVerdict } from '../../adapters/etcd/auth-api.ts';
import type { Answer } from '../../adapters/etcd/member-api.ts';
import type { DesiredAuth, DesiredUser } from './desired-auth.ts';
import { newPassword } from './passwords.ts';
import type { CredentialsVerdict, ObservedAuth, ObservedUser } from './plan-auth.ts';
import type { KnownCredentials } from './verified-credentials-cache.ts';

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
export async function observeAuth(
  options: ObserveAuthOptions,
  signal: AbortSignal,
): Promise<Answer<ObservedAuth>> {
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
