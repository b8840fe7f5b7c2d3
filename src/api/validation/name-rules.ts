/** Validation rules for object names, so that the names derived from them are also valid. */
import { celHas, celMatches } from './cel.ts';
import type { Rule } from './rule-definition.ts';

/**
 * The StatefulSet controller labels Pods with `NAME-` and a ten-character hash (`controller-revision-hash`, Kubernetes
 * 1.34), and a label value has at most 63 characters. Jobs and CronJobs have the same limit.
 */
const NAME_CHARS_MAX = 52;

/** Services are named after the cluster. A Service name must start with a letter and contain no dots (RFC 1035). */
const SERVICE_NAME = /^[a-z]([-a-z0-9]*[a-z0-9])?$/;

/** Returns the rule that limits the length of an object's name. */
export function nameLengthRule<Spec>(kind: string): Rule<Spec> {
  return {
    name: 'name-is-short',
    field: 'metadata.name',
    cel: `self.metadata.name.size() <= ${NAME_CHARS_MAX}`,
    isSatisfied: ({ metadata }) => metadata.name.length <= NAME_CHARS_MAX,
    message: `the name of an ${kind} must be at most ${NAME_CHARS_MAX} characters long, because Kubernetes appends a suffix to it in labels: choose a shorter name`,
  };
}

/** Returns the rule that a cluster name must be a valid Service name. */
export function serviceNameRule<Spec>(): Rule<Spec> {
  return {
    name: 'name-of-services',
    field: 'metadata.name',
    cel: celMatches('self.metadata.name', SERVICE_NAME),
    isSatisfied: ({ metadata }) => SERVICE_NAME.test(metadata.name),
    message:
      'the name of an EtcdCluster must start with a letter and contain only lowercase letters, digits and hyphens, because its Services are named after it: choose another name',
  };
}

/**
 * Returns the rule that a namespace field must equal the object's own namespace. The rule needs an admission policy,
 * because CEL in a schema cannot read `metadata.namespace`.
 */
export function sameNamespaceRule<Spec>(
  field: string,
  namespaceIn: (spec: Spec) => string | undefined,
): Rule<Spec> {
  const [next, before] = [`object.spec.${field}`, `oldObject.spec.${field}`];
  const isUnchanged = `(oldObject != null && ${celHas(before)} && ${next} == ${before})`;
  return {
    name: 'same-namespace',
    field: `spec.${field}`,
    cel: undefined,
    policyCel: `!(${celHas(next)}) || ${next} == request.namespace || ${isUnchanged}`,
    isSatisfied: ({ metadata, spec }) => (namespaceIn(spec) ?? metadata.namespace) === metadata.namespace,
    message: `${field} must be the namespace of this object, because cross-namespace references are not supported: remove ${field}, or create this object in that namespace`,
  };
}
