/** Derives the permissions of an account from the roles and bindings in manifests, as RBAC does. */
import * as v from 'valibot';
import { type Permission, permissionsOf } from './permission.ts';

const ruleSchema = v.object({
  apiGroups: v.array(v.string()),
  resources: v.array(v.string()),
  resourceNames: v.optional(v.array(v.string())),
  verbs: v.array(v.string()),
});
const metadataSchema = v.object({ name: v.string(), namespace: v.optional(v.string()) });
const roleSchema = v.object({
  kind: v.picklist(['Role', 'ClusterRole']),
  metadata: metadataSchema,
  rules: v.optional(v.array(ruleSchema), []),
});
const bindingSchema = v.object({
  kind: v.picklist(['RoleBinding', 'ClusterRoleBinding']),
  metadata: metadataSchema,
  roleRef: v.object({ kind: v.string(), name: v.string() }),
  subjects: v.array(v.object({ kind: v.string(), namespace: v.optional(v.string()), name: v.string() })),
});

type Role = v.InferOutput<typeof roleSchema>;
type Binding = v.InferOutput<typeof bindingSchema>;

/** Returns the permissions that the roles in `objects` grant to a ServiceAccount, through bindings in any namespace. */
export function grantedPermissionsIn(
  objects: readonly unknown[],
  account: { readonly namespace: string; readonly name: string },
): readonly Permission[] {
  const bindings = objects.filter((object) => v.is(bindingSchema, object));
  const isBound = (role: Role): boolean =>
    bindings.some((binding) => refersToRole(binding, role) && hasSubject(binding, account));
  return permissionsOf(
    rolesIn(objects)
      .filter(isBound)
      .flatMap(({ rules }) => rules),
  );
}

/** Returns the permissions of the role with this kind and name, regardless of its bindings. */
export function permissionsIn(
  objects: readonly unknown[],
  kind: string,
  name: string,
): readonly Permission[] {
  return permissionsOf(
    rolesIn(objects)
      .filter((role) => role.kind === kind && role.metadata.name === name)
      .flatMap(({ rules }) => rules),
  );
}

function rolesIn(objects: readonly unknown[]): readonly Role[] {
  return objects.flatMap((object) => {
    const parsed = v.safeParse(roleSchema, object);
    return parsed.success ? [parsed.output] : [];
  });
}

function refersToRole({ roleRef, metadata }: Binding, role: Role): boolean {
  const isInScope = role.kind === 'ClusterRole' || role.metadata.namespace === metadata.namespace;
  return isInScope && roleRef.kind === role.kind && roleRef.name === role.metadata.name;
}

/** Returns whether a binding applies to an account. A subject without a namespace is in the binding's namespace. */
function hasSubject({ subjects, metadata }: Binding, account: { namespace: string; name: string }): boolean {
  return subjects.some(
    ({ kind, namespace = metadata.namespace, name }) =>
      kind === 'ServiceAccount' && namespace === account.namespace && name === account.name,
  );
}
