/** Generates passwords, and reads them from Secrets. */

import { isUtf8 } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';

/** Why a user's password cannot be used. The message is a clause. */
export type PasswordProblem = Problem<'SecretMissing' | 'PasswordUnusable'> & { readonly user: string };

export type Passwords = {
  readonly byUser: ReadonlyMap<string, string>;
  readonly problems: readonly PasswordProblem[];
};

/** The same keys as in Secrets of type kubernetes.io/basic-auth. */
export const PASSWORD_KEY = 'password';

/** The limit of bcrypt, which etcd uses to hash passwords (3.5–3.7). */
const PASSWORD_BYTES_MAX = 72;

/** 24 bytes encode to 32 characters. */
const RANDOM_BYTES = 24;

/** Generates a random password. */
export function newPassword(): string {
  return randomBytes(RANDOM_BYTES).toString('base64url');
}

/** Returns the password as it is stored, including any trailing newline unless `normalize` removes that. */
export function passwordIn(
  secret: LiveObject<Secret> | undefined,
  what: string,
  key = PASSWORD_KEY,
  normalize = (stored: string): string => stored,
): string | Omit<PasswordProblem, 'user'> {
  if (secret === undefined) {
    return { reason: 'SecretMissing', message: `${what} does not exist` };
  }
  const { data } = secret;
  const value: unknown = typeof data === 'object' && data !== null ? Reflect.get(data, key) : undefined;
  if (typeof value !== 'string') {
    return { reason: 'SecretMissing', message: `${what} has no key "${key}"` };
  }
  const stored = Buffer.from(value, 'base64');
  const bytes = isUtf8(stored) ? Buffer.from(normalize(stored.toString())) : stored;
  const why = whyUnusable(bytes);
  return why === undefined ? bytes.toString() : { reason: 'PasswordUnusable', message: `${what} ${why}` };
}

export function whyUnusable(bytes: Buffer): string | undefined {
  if (bytes.length === 0) {
    return 'has an empty password';
  }
  if (bytes.length > PASSWORD_BYTES_MAX) {
    return `has a password of ${bytes.length} bytes, but etcd allows at most ${PASSWORD_BYTES_MAX}`;
  }
  return isUtf8(bytes) ? undefined : 'has a password that is not valid UTF-8';
}
