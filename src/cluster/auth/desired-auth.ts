/** Converts the users and roles in the spec to etcd's representation. */
import type { AuthPermission, AuthSpec } from '../../api/types/security-spec.ts';
import { type EtcdRole, type KeyRange, type Permission, ROOT } from '../../model/etcd-auth.ts';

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
