/** The passwords of a cluster's users, from Secrets that are read by name. */
import { isUtf8 } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { RecordKeeper } from '../../adapters/kube/object-api.ts';
import type { AuthSpec } from '../../api/types/security-spec.ts';
import { ROOT } from '../../model/etcd-auth.ts';
import type { Problem } from '../../model/problem.ts';
import type { AppliedMetadata } from '../../resources/applied-object.ts';
import { SECRET } from '../../resources/kinds.ts';
import type { ObjectNames } from '../../resources/names.ts';
import { ClusterSecrets, SecretsError, secretsFailureOf } from '../objects/cluster-secrets.ts';

/** Why a user's password cannot be used, in a clause. */
export type PasswordProblem = Problem<'SecretMissing' | 'PasswordUnusable'> & { readonly user: string };

export type Passwords = {
  readonly byUser: ReadonlyMap<string, string>;
  readonly problems: readonly PasswordProblem[];
};

export type PasswordsOf = {
  readonly namespace: string;
  readonly names: ObjectNames;
  readonly auth: AuthSpec;
  /** Metadata of the Secret called `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

/** Keys as in Secrets of type kubernetes.io/basic-auth. */
const PASSWORD_KEY = 'password';
const USER_KEY = 'username';
/** The limit of bcrypt, which etcd uses (3.5–3.7). */
const PASSWORD_BYTES_MAX = 72;
/** Gives 32 characters. */
const RANDOM_BYTES = 24;
/** A cluster can have 65 users, and the API server has other clients. */
const READS_AT_ONCE = 8;

/** @throws SecretsError if a Secret cannot be read, or the one for root belongs to somebody else */
export async function readPasswords(
  secrets: RecordKeeper,
  cluster: PasswordsOf,
  signal: AbortSignal,
): Promise<Passwords> {
  const { users = [], rootPasswordSecret } = cluster.auth;
  const given = [{ name: ROOT, passwordSecret: rootPasswordSecret }, ...users].flatMap(
    ({ name: user, passwordSecret }) =>
      passwordSecret === undefined ? [] : [{ user, secret: passwordSecret.name }],
  );
  const held = await readAll(secrets, cluster.namespace, new Set(given.map(({ secret }) => secret)), signal);
  const byUser = new Map<string, string>();
  const problems: PasswordProblem[] = [];
  for (const { user, secret } of given) {
    const found = passwordIn(held.get(secret), `Secret ${secret} (of user ${user})`);
    if (typeof found === 'string') {
      byUser.set(user, found);
    } else {
      problems.push({ ...found, user });
    }
  }
  if (rootPasswordSecret === undefined) {
    byUser.set(ROOT, await ownRootPassword(secrets, cluster, signal));
  }
  return { byUser, problems };
}

/** A new random password. */
export function newPassword(): string {
  return randomBytes(RANDOM_BYTES).toString('base64url');
}

/** The password in the Secret that the operator makes for root; a new one if there is none. */
async function ownRootPassword(
  secrets: RecordKeeper,
  { namespace, names, metadataOf }: PasswordsOf,
  signal: AbortSignal,
): Promise<string> {
  const own = new ClusterSecrets(secrets, { namespace, name: names.cluster });
  const before = await own.read(names.rootSecret, signal);
  const kept = passwordIn(before, '');
  if (typeof kept === 'string') {
    return kept;
  }
  const password = newPassword();
  const data = { [USER_KEY]: base64Of(ROOT), [PASSWORD_KEY]: base64Of(password) };
  const metadata = metadataOf(names.rootSecret);
  await own.write(before, { apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data }, signal);
  return password;
}

async function readAll(
  secrets: RecordKeeper,
  namespace: string,
  names: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, LiveObject>> {
  const found = new Map<string, LiveObject>();
  const waiting = [...names];
  while (waiting.length > 0) {
    await Promise.all(
      waiting.splice(0, READS_AT_ONCE).map(async (name) => {
        const outcome = await secrets.read(SECRET, { namespace, name }, signal);
        if (outcome.kind === 'done') {
          found.set(name, outcome.value);
        } else if (outcome.kind !== 'not-found') {
          throw new SecretsError(secretsFailureOf(outcome));
        }
      }),
    );
  }
  return found;
}

/** Exactly as it is stored, including a line feed at its end. */
function passwordIn(secret: LiveObject | undefined, what: string): string | Omit<PasswordProblem, 'user'> {
  if (secret === undefined) {
    return { reason: 'SecretMissing', message: `${what} does not exist` };
  }
  const { data } = secret;
  const value: unknown =
    typeof data === 'object' && data !== null ? Reflect.get(data, PASSWORD_KEY) : undefined;
  if (typeof value !== 'string') {
    return { reason: 'SecretMissing', message: `${what} has no key ${PASSWORD_KEY}` };
  }
  const bytes = Buffer.from(value, 'base64');
  const why = whyUnusable(bytes);
  return why === undefined ? bytes.toString() : { reason: 'PasswordUnusable', message: `${what} ${why}` };
}

function whyUnusable(bytes: Buffer): string | undefined {
  if (bytes.length === 0) {
    return 'has an empty password';
  }
  if (bytes.length > PASSWORD_BYTES_MAX) {
    return `has a password of ${bytes.length} bytes, and etcd takes ${PASSWORD_BYTES_MAX} at most`;
  }
  return isUtf8(bytes) ? undefined : 'has a password that is no text in UTF-8';
}

function base64Of(text: string): string {
  return Buffer.from(text).toString('base64');
}
