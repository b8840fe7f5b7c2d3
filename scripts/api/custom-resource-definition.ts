import { celHas } from '../../src/api/validation/cel.ts';
import type { Kind, KindRule } from './kind.ts';
import type { Types } from './read-types.ts';
import { fieldsOf, isRequired, type Schema, schemaOf } from './schema.ts';

/**
 * Deleting a CRD deletes all objects of its kind. These annotations stop Argo CD, Helm and Flux from deleting the CRD
 * when it is removed from Git or from a chart.
 */
const NO_PRUNE_ANNOTATIONS = {
  'argocd.argoproj.io/sync-options': 'Prune=false',
  'helm.sh/resource-policy': 'keep',
  'kustomize.toolkit.fluxcd.io/prune': 'disabled',
} as const;

/** Builds the CustomResourceDefinition (apiextensions.k8s.io/v1) of a kind. */
export function customResourceDefinition(types: Types, kind: Kind): Readonly<Record<string, unknown>> {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${kind.plural}.${kind.group}`, annotations: NO_PRUNE_ANNOTATIONS },
    spec: {
      group: kind.group,
      scope: 'Namespaced',
      names: {
        kind: kind.name,
        listKind: `${kind.name}List`,
        plural: kind.plural,
        singular: kind.name.toLowerCase(),
        shortNames: [kind.shortName],
      },
      versions: [
        {
          name: kind.version,
          served: true,
          storage: true,
          additionalPrinterColumns: kind.columns.map(({ name, type, path, isWide }) => ({
            name,
            type,
            jsonPath: path,
            ...(isWide ? { priority: 1 } : {}),
          })),
          subresources: { status: {}, ...scaleOf(kind) },
          schema: { openAPIV3Schema: withRules(objectSchemaOf(types, kind), kind) },
        },
      ],
    },
  };
}

function scaleOf({ scale }: Kind): object {
  return scale === undefined
    ? {}
    : {
        scale: {
          specReplicasPath: scale.size,
          statusReplicasPath: scale.ready,
          labelSelectorPath: scale.selector,
        },
      };
}

/** The fields that every object has. Kubernetes validates them, and a schema may only declare their types. */
const STANDARD_FIELDS: Readonly<Record<string, Schema>> = {
  apiVersion: { type: 'string' },
  kind: { type: 'string' },
  metadata: { type: 'object' },
};

function objectSchemaOf(types: Types, kind: Kind): Schema {
  const own = fieldsOf(types, kind.name).filter(({ name }) => STANDARD_FIELDS[name] === undefined);
  const required = own.filter(isRequired).map(({ name }) => name);
  return {
    description: kind.description,
    type: 'object',
    ...(required.length === 0 ? {} : { required }),
    properties: {
      ...STANDARD_FIELDS,
      ...Object.fromEntries(own.map((field) => [field.name, schemaOf(types, field.shape, field.doc)])),
    },
  };
}

function withRules(schema: Schema, kind: Kind): Schema {
  return [...kind.rules, ...kind.transitions].reduce(withRule, schema);
}

/**
 * A CEL expression that is true if the members of a cluster ever had data. After a restore, the cluster has a new
 * generation but initially no cluster ID.
 */
const WAS_FORMED =
  'has(oldSelf.status) && (has(oldSelf.status.clusterID) || has(oldSelf.status.generation) && oldSelf.status.generation > 1)';

/**
 * Adds a rule to the schema. A schema cannot attach rules to `metadata`, so those rules are attached to the root
 * object. Rules for new objects and for formed clusters are also attached to the root, because they inspect the status:
 * the API server drops the status on create, and preserves it on update.
 */
function withRule(schema: Schema, rule: KindRule): Schema {
  if (rule.cel !== undefined && rule.onCreateOnly === true) {
    const path = `self.${rule.field}`;
    const cel = `has(self.status) || !(${celHas(path)}) || (${rule.cel.replaceAll(/\bself\b/g, path)})`;
    return attachRule(schema, [], { ...rule, cel });
  }
  if (rule.cel !== undefined && rule.afterFormationOnly === true) {
    const cel = rule.cel.replaceAll(/\b(self|oldSelf)\b/g, `$1.${rule.field}`);
    return attachRule(schema, [], { ...rule, cel: `!(${WAS_FORMED}) || (${cel})` });
  }
  const path = rule.usesStatus || rule.field.startsWith('metadata.') ? [] : rule.field.split('.');
  return rule.cel === undefined ? schema : attachRule(schema, path, { ...rule, cel: rule.cel });
}

function attachRule(
  schema: Schema,
  path: readonly string[],
  rule: KindRule & { readonly cel: string },
): Schema {
  const [name, ...rest] = path;
  if (name === undefined) {
    const rules = schema['x-kubernetes-validations'] ?? [];
    return { ...schema, 'x-kubernetes-validations': [...rules, { rule: rule.cel, message: rule.message }] };
  }
  const property = schema.properties?.[name];
  if (property === undefined) {
    throw new Error(`the rule ${rule.name} refers to ${rule.field}, which is not a field of the schema`);
  }
  return { ...schema, properties: { ...schema.properties, [name]: attachRule(property, rest, rule) } };
}
