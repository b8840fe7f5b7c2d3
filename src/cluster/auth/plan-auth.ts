/**
 * Plans the changes that make etcd's users and roles match the spec. If a plan is interrupted, the next plan contains
 * the remaining changes.
 */

import type { AuthPermission, AuthSpec } from '../../api/types/security-spec.ts';
import {
  type AuthChange,
  type EtcdRole,
  type KeyRange,
  type Permission,
  ROOT,
} from '../../model/etcd-auth.ts';

/**
 * `other-kind`: the user has a password but should have none, or the reverse. etcd cannot change this in place.
 * `unchecked`: the password cannot be checked while authentication is disabled.
 */
export type CredentialsVerdict = 'matches' | 'other-password' | 'other-kind' | 'unchecked';

export type ObservedUser = {
  /** Undefined for a user that is not declared. */
  readonly roles: readonly string[] | undefined;
  readonly credentials: CredentialsVerdict;
};

export type ObservedAuth = {
  readonly enabled: boolean;
  /** The permissions of each role. They are undefined for a role that is not declared. */
  readonly roles: ReadonlyMap<string, readonly Permission[] | undefined>;
  readonly users: ReadonlyMap<string, ObservedUser>;
};

/**
 * Returns the changes in the order in which they must be applied. Undeclared users are deleted first, so that they gain
 * nothing from role changes. Roles are created before they are granted, and deleted last. Authentication is enabled at
 * the end.
 *
 * The `root` role is built into etcd and has all permissions. The root user is never deleted, not even to be
 * re-created, because no other user could repair anything.
 */
export function planAuth(
  { roles, users, unmanaged }: DesiredAuth,
  observed: ObservedAuth,
): readonly AuthChange[] {
  const rest = unmanaged === 'Remove' ? observed : NO_USERS_OR_ROLES;
  return [
    ...undeclaredNames(rest.users, users).map((user) => ({ kind: 'delete-user', user }) as const),
    ...roles.flatMap((role) => changesOfRole(role, observed)),
    ...users.flatMap((user) => changesOfUser(user, observed)),
    ...undeclaredNames(rest.roles, roles).map((role) => ({ kind: 'delete-role', role }) as const),
    ...(observed.enabled ? [] : [{ kind: 'enable' } as const]),
  ];
}

const NO_USERS_OR_ROLES: Pick<ObservedAuth, 'roles' | 'users'> = { roles: new Map(), users: new Map() };

function undeclaredNames(
  observed: ReadonlyMap<string, unknown>,
  desired: readonly { readonly name: string }[],
): readonly string[] {
  const names = new Set([ROOT, ...desired.map(({ name }) => name)]);
  return [...observed.keys()].filter((name) => !names.has(name));
}

function changesOfRole({ name: role, permissions }: EtcdRole, observed: ObservedAuth): readonly AuthChange[] {
  const exists = observed.roles.has(role);
  const current = observed.roles.get(role) ?? [];
  const desired = new Set(permissions.map(rangeName));
  const surplus = new Map(
    current.filter((each) => !desired.has(rangeName(each))).map((each) => [rangeName(each), each]),
  );
  return [
    ...(exists ? [] : [{ kind: 'add-role', role } as const]),
    // In-place updates come first, while each of their keys still has only one permission. See `isReplaced`.
    ...permissions.filter((each) => isReplaced(each, current)).map((each) => grantPermission(role, each)),
    ...permissions
      .filter((each) => !isReplaced(each, current))
      .flatMap((each) => regrantChanges(role, each, current)),
    ...[...surplus.values()].map((each) => revokePermission(role, each)),
  ];
}

/**
 * Returns whether a grant updates the access of the range in place. etcd checks only the first permission with the same
 * key. If that permission has another range, etcd adds a duplicate for this range, and the old access stays in effect
 * (3.5–3.7).
 */
function isReplaced(desired: Permission, current: readonly Permission[]): boolean {
  const [only, ...rest] = current.filter(({ key }) => key === desired.key);
  return (
    only !== undefined &&
    rest.length === 0 &&
    rangeName(only) === rangeName(desired) &&
    only.access !== desired.access
  );
}

function regrantChanges(
  role: string,
  desired: Permission,
  current: readonly Permission[],
): readonly AuthChange[] {
  const same = current.filter((each) => rangeName(each) === rangeName(desired));
  if (same.length === 1 && same[0]?.access === desired.access) {
    return [];
  }
  return [...(same.length === 0 ? [] : [revokePermission(role, desired)]), grantPermission(role, desired)];
}

function changesOfUser(
  { name: user, roles, credentials }: DesiredUser,
  observed: ObservedAuth,
): readonly AuthChange[] {
  const known = observed.users.get(user);
  if (known === undefined && credentials === 'withheld' && user !== ROOT) {
    return [];
  }
  const isRecreated = known !== undefined && user !== ROOT && needsRecreation(known, credentials);
  const isAdded = known === undefined || isRecreated;
  const current = new Set(isAdded ? [] : known.roles);
  return [
    ...(isRecreated ? [{ kind: 'delete-user', user } as const] : []),
    ...(isAdded ? [{ kind: 'add-user', user } as const] : []),
    ...(!isAdded && needsPasswordChange(known, credentials)
      ? [{ kind: 'change-password', user } as const]
      : []),
    ...roles
      .filter((role) => !current.has(role))
      .map((role) => ({ kind: 'grant-role', user, role }) as const),
    ...[...current]
      .filter((role) => !roles.includes(role))
      .map((role) => ({ kind: 'revoke-role', user, role }) as const),
  ];
}

/**
 * Returns whether the user must be deleted and added again. Passwords cannot be checked while authentication is
 * disabled, and an old password must not be valid once it is enabled.
 */
function needsRecreation({ credentials }: ObservedUser, desired: DesiredUser['credentials']): boolean {
  return desired !== 'withheld' && (credentials === 'other-kind' || credentials === 'unchecked');
}

/** Returns whether the password must be set. This includes an unchecked root user, because root is never re-created. */
function needsPasswordChange({ credentials }: ObservedUser, desired: DesiredUser['credentials']): boolean {
  return desired === 'password' && (credentials === 'other-password' || credentials === 'unchecked');
}

function grantPermission(role: string, permission: Permission): AuthChange {
  return { kind: 'grant-permission', role, permission };
}

function revokePermission(role: string, { key, rangeEnd }: Permission): AuthChange {
  return { kind: 'revoke-permission', role, range: { key, rangeEnd } };
}

// Converts the users and roles in the spec to etcd's representation.

export type DesiredUser = {
  readonly name: string;
  readonly roles: readonly string[];
  /** How the user authenticates. `withheld` means that the password is unknown, and is left unchanged. */
  readonly credentials: 'password' | 'certificate' | 'withheld';
};

/** The users and roles that should exist, including root. */
export type DesiredAuth = {
  readonly roles: readonly EtcdRole[];
  readonly users: readonly DesiredUser[];
  /** What to do with users and roles that are not declared. */
  readonly unmanaged: 'Remove' | 'Keep';
};

/** The range that etcd's own client uses for all keys (`WithPrefix` with an empty key, 3.5–3.7). */
const ALL_KEYS: KeyRange = { key: '00', rangeEnd: '00' };

/** Returns the users and roles that the spec declares. `withheld` lists the users whose passwords cannot be read. */
export function desiredAuthOf(
  { users = [], roles = [], unmanaged = 'Remove', keepRootPassword }: AuthSpec,
  withheld: ReadonlySet<string>,
): DesiredAuth {
  const byPassword = (name: string): DesiredUser['credentials'] =>
    withheld.has(name) ? 'withheld' : 'password';
  return {
    unmanaged,
    roles: roles.map(({ name, permissions = [] }) => ({ name, permissions: mergePermissions(permissions) })),
    users: [
      { name: ROOT, roles: [ROOT], credentials: keepRootPassword === true ? 'withheld' : byPassword(ROOT) },
      ...users.map((user) => ({
        name: user.name,
        roles: user.roles ?? [],
        credentials: user.passwordSecret === undefined ? 'certificate' : byPassword(user.name),
      })),
    ],
  };
}

/** Returns one permission for each range. Read and Write on the same range become ReadWrite. */
function mergePermissions(permissions: readonly AuthPermission[]): readonly Permission[] {
  const byRange = new Map<string, Permission>();
  for (const each of permissions) {
    const range = rangeOf(each);
    const name = rangeName(range);
    const known = byRange.get(name)?.access ?? each.access;
    byRange.set(name, { ...range, access: known === each.access ? known : 'ReadWrite' });
  }
  return [...byRange.values()];
}

/** Returns a string that uniquely identifies the range. */
export function rangeName({ key, rangeEnd }: KeyRange): string {
  return `${key} ${rangeEnd}`;
}

function rangeOf({ key, prefix = false }: AuthPermission): KeyRange {
  const bytes = Buffer.from(key);
  if (!prefix) {
    return { key: bytes.toString('hex'), rangeEnd: '' };
  }
  const last = bytes.at(-1);
  // UTF-8 never contains the byte 255, so the last byte can always be incremented.
  return last === undefined
    ? ALL_KEYS
    : { key: bytes.toString('hex'), rangeEnd: Buffer.of(...bytes.subarray(0, -1), last + 1).toString('hex') };
}
