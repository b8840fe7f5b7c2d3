/**
 * The interface to etcd's authentication API. Every call goes to a specific member, has a deadline, and is never
 * retried. A rejected or unanswered call is `unknown`, and the caller must observe again before it decides. Once
 * authentication is enabled, every call requires the `root` role, except `checkPassword` and, since 3.7, `status`.
 */
import type { AuthChange, Permission } from '../../model/etcd-auth.ts';
import type { EtcdId } from '../../model/member.ts';
import type { Answer } from './member-api.ts';

export type AuthStatus = {
  readonly clusterId: EtcdId;
  /** Whether etcd requires authentication. */
  readonly enabled: boolean;
  /** Increases by one after each change to users, roles, permissions or passwords, and after `disable` (3.5–3.7). */
  readonly revision: bigint;
};

/** `no-password`: the user has no password, and authenticates only with a certificate. */
export type PasswordVerdict = 'right' | 'wrong' | 'no-password';

/** In the maps of roles and users, the value is undefined for names that are not in `requested`. */
export type AuthApi = {
  status(clientUrl: string, signal: AbortSignal): Promise<Answer<AuthStatus>>;
  /** Lists every role, with permissions for the `requested` roles. */
  roles(
    clientUrl: string,
    requested: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<Answer<ReadonlyMap<string, readonly Permission[] | undefined>>>;
  /** Lists every user, with roles for the `requested` users. */
  users(
    clientUrl: string,
    requested: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<Answer<ReadonlyMap<string, readonly string[] | undefined>>>;
  /**
   * Checks a password. Returns `unknown` while authentication is disabled, and `wrong` for a nonexistent user. If the
   * user has a password, the check costs etcd one bcrypt hash, about 100 ms of CPU.
   */
  checkPassword(
    clientUrl: string,
    user: string,
    password: string,
    signal: AbortSignal,
  ): Promise<Answer<PasswordVerdict>>;
  /** `password` is for `add-user` and `change-password`. A user added without a password can never have one. */
  change(
    clientUrl: string,
    change: AuthChange,
    password: string | undefined,
    signal: AbortSignal,
  ): Promise<Answer<void>>;
};
