/** Represents permissions and API calls in the terms of Kubernetes RBAC. */

import type { PolicyRule } from '../../src/adapters/kube/kubernetes-models.ts';

/** One verb on one resource. */
export type Permission = {
  /** Empty for the core group. */
  readonly group: string;
  /** Includes the subresource, as in `etcdclusters/status`. */
  readonly resource: string;
  readonly verb: string;
  /** The names of the objects that the permission is limited to, or undefined for all objects. */
  readonly names: readonly string[] | undefined;
};

/** One API call, in the form in which it is compared with permissions. */
export type Call = Omit<Permission, 'names'> & {
  /** Undefined for collections, and if the server generates the name. */
  readonly name: string | undefined;
};

/** Expands `rules` into one permission for each verb and resource. */
export function permissionsOf(rules: readonly PolicyRule[]): readonly Permission[] {
  return rules.flatMap(({ apiGroups = [], resources = [], verbs, resourceNames: names }) =>
    apiGroups.flatMap((group) =>
      resources.flatMap((resource) => verbs.map((verb) => ({ group, resource, verb, names }))),
    ),
  );
}

/**
 * Describes a permission, such as `get statefulsets.apps` or `update leases.coordination.k8s.io called
 * quorate-operator`.
 */
export function permissionText({ group, resource, verb, names }: Permission): string {
  const kind = group === '' ? resource : `${resource}.${group}`;
  return `${verb} ${kind}${names === undefined ? '' : ` called ${names.join(' or ')}`}`;
}

/** Returns whether `permission` allows `call`. */
export function allows(permission: Permission, call: Call): boolean {
  const { group, resource, verb, names } = permission;
  return (
    group === call.group &&
    resource === call.resource &&
    verb === call.verb &&
    // A rule with resource names does not allow a call without a name (RBAC, "Referring to resources").
    (names === undefined || (call.name !== undefined && names.includes(call.name)))
  );
}
