import { createHmac, randomBytes } from 'node:crypto';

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
