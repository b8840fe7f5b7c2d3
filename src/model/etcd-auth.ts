/** etcd's users, roles and permissions, and changes to them. */

/** The name of the superuser and of its role. Both always exist while authentication is enabled (etcd 3.5–3.7). */
export const ROOT = 'root';

/** A range of keys. Both ends are in lowercase hexadecimal, because keys are bytes and not always text. */
export type KeyRange = {
  readonly key: string;
  /** The exclusive end of the range. Empty selects only `key`, and `00` selects all keys from `key` on. */
  readonly rangeEnd: string;
};

export type Access = 'Read' | 'Write' | 'ReadWrite';

/** A role's access to a range of keys. */
export type Permission = KeyRange & { readonly access: Access };

export type EtcdRole = { readonly name: string; readonly permissions: readonly Permission[] };

/** One change, matching one etcd API call. Passwords are passed separately, so that a change is safe to log. */
export type AuthChange =
  | { readonly kind: 'add-role' | 'delete-role'; readonly role: string }
  /**
   * Replaces the access to exactly this range, if the role has no other range with the same first key. See `planAuth`.
   */
  | { readonly kind: 'grant-permission'; readonly role: string; readonly permission: Permission }
  /** Revokes all permissions for exactly this range. */
  | { readonly kind: 'revoke-permission'; readonly role: string; readonly range: KeyRange }
  | { readonly kind: 'add-user' | 'change-password' | 'delete-user'; readonly user: string }
  | { readonly kind: 'grant-role' | 'revoke-role'; readonly user: string; readonly role: string }
  | { readonly kind: 'enable' | 'disable' };
