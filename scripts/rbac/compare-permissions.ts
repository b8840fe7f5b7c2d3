/** Checks least privilege in both directions: every granted permission is used, and every call is granted. Pure. */
import { allows, type Call, type Permission, permissionText } from './permission.ts';

/** Permissions that are needed although no call uses them. Maps the `permissionText` of each to the reason. */
export type PermissionExceptions = Readonly<Record<string, string>>;

export type PermissionFindings = {
  /** Permissions that are granted but never used. */
  readonly surplus: readonly string[];
  /** Calls that these permissions do not allow, which means that another role granted them. */
  readonly unexpected: readonly string[];
  /** Exceptions that are unnecessary, because the permission is used or is not granted. */
  readonly idle: readonly string[];
};

/**
 * OwnerReferencesPermissionEnforcement requires these permissions to change the owners of an object. The audit log does
 * not show that check, but a migration on the test cluster fails without them.
 */
const FOR_OWNERS =
  /^delete (services|serviceaccounts|secrets|poddisruptionbudgets|roles|rolebindings|certificates)(\.\S+)?$/;

/** Compares the permissions of one account with its allowed calls. Each finding is a phrase from `permissionText`. */
export function comparePermissions(
  granted: readonly Permission[],
  calls: readonly Call[],
  exceptions: PermissionExceptions,
): PermissionFindings {
  const used = granted.filter((permission) => calls.some((call) => allows(permission, call)));
  const usedTexts = new Set(used.map(permissionText));
  const grantedTexts = new Set(granted.map(permissionText));
  const unexpected = calls.filter((call) => !granted.some((permission) => allows(permission, call)));
  return {
    surplus: [...grantedTexts].filter(
      (text) => !usedTexts.has(text) && !Object.hasOwn(exceptions, text) && !FOR_OWNERS.test(text),
    ),
    unexpected: [...new Set(unexpected.map(callText))],
    idle: Object.keys(exceptions).filter((text) => !grantedTexts.has(text) || usedTexts.has(text)),
  };
}

/** Describes a call, such as `delete pods called demo-0`. */
export function callText({ name, ...call }: Call): string {
  return permissionText({ ...call, names: name === undefined ? undefined : [name] });
}
