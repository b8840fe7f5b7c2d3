/**
 * Plans the changes that make etcd's users and roles match the spec. If a plan is interrupted, the next plan contains
 * the remaining changes.
 */
import { type AuthChange, type EtcdRole, type Permission, ROOT } from '../../model/etcd-auth.ts';
import { type DesiredAuth, type DesiredUser, rangeName } from './desired-auth.ts';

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
