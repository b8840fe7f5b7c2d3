/** All rules about an EtcdCluster. */

import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { Labels } from '../types/kubernetes.ts';
import { matches, texts } from './cel.ts';
import { ETCD_OPTION_RULES } from './etcd-option-rules.ts';
import { IMAGE_RULES } from './image-rules.ts';
import { nameIsShort, nameOfServices } from './name-rules.ts';
import { POD_RULES } from './pod-rules.ts';
import { requestsWithinLimits } from './resource-rules.ts';
import type { Rule, Transition } from './rule.ts';
import { SECURITY_RULES } from './security-rules.ts';
import { SERVICE_RULES, SERVICE_TRANSITIONS } from './service-rules.ts';
import { STORAGE_RULES, STORAGE_TRANSITIONS } from './storage-rules.ts';
import { cronRules } from './time-rules.ts';

const SUPPORTED = /^v?3\.[567]\./;

/** Labels by which Services, budgets and the operator find the Pods. */
const OWN_LABELS = ['name', 'instance', 'component', 'managed-by', 'version'].map(
  (name) => `app.kubernetes.io/${name}`,
);
const OWN_LABEL_PREFIX = 'etcd.etcd.io/';

export const CLUSTER_RULES: readonly Rule<EtcdClusterSpec>[] = [
  nameIsShort('EtcdCluster'),
  nameOfServices(),
  {
    name: 'odd-size',
    field: 'spec.size',
    cel: 'self == 0 || self % 2 == 1',
    isKept: ({ spec: { size = 3 } }) => size === 0 || size % 2 === 1,
    message:
      'size must be odd (1, 3, 5, 7, 9), or 0 to hibernate: an even number survives no more failures than one member less; use the next odd number',
  },
  {
    name: 'supported-version',
    field: 'spec.version',
    cel: matches('self', SUPPORTED),
    isKept: ({ spec: { version } }) => version === undefined || SUPPORTED.test(version),
    message:
      'version must be 3.5, 3.6 or 3.7; upgrade an older cluster to 3.5 by its own means before bringing it here',
  },
  ...IMAGE_RULES,
  ...STORAGE_RULES,
  ...SECURITY_RULES,
  ...requestsWithinLimits<EtcdClusterSpec>('resources', ({ resources }) => resources),
  ...requestsWithinLimits<EtcdClusterSpec>('agent.resources', ({ agent }) => agent?.resources, 'agent-'),
  ...SERVICE_RULES,
  ...ETCD_OPTION_RULES,
  {
    name: 'no-etcd-environment',
    field: 'spec.podTemplate.env',
    cel: "self.all(variable, !variable.name.startsWith('ETCD_'))",
    isKept: ({ spec }) => (spec.podTemplate?.env ?? []).every(({ name }) => !name.startsWith('ETCD_')),
    message:
      'podTemplate.env must not set ETCD_*, which etcd ignores when it has a configuration file: use the fields of etcd, or etcd.extraArgs',
  },
  ...POD_RULES,
  ...cronRules<EtcdClusterSpec>(
    'maintenance.defrag.schedule',
    'defrag',
    ({ maintenance }) => maintenance?.defrag?.schedule,
  ),
  noOwnLabels('podTemplate.metadata.labels', (spec) => spec.podTemplate?.metadata?.labels),
  noOwnLabels(
    'storage.volumeClaimTemplate.metadata.labels',
    (spec) => spec.storage?.volumeClaimTemplate?.metadata?.labels,
  ),
];

export const CLUSTER_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  ...STORAGE_TRANSITIONS,
  ...SERVICE_TRANSITIONS,
  {
    name: 'recovery-only-grows',
    field: 'spec.recovery',
    cel: 'self.generation >= oldSelf.generation',
    isKept: (next, before) =>
      next.spec.recovery === undefined ||
      before.spec.recovery === undefined ||
      next.spec.recovery.generation >= before.spec.recovery.generation,
    message:
      'recovery.generation can only grow: a smaller number was already used up; to correct one that was too high, remove recovery, then set it anew',
  },
];

function noOwnLabels(
  field: string,
  labelsIn: (spec: EtcdClusterSpec) => Labels | undefined,
): Rule<EtcdClusterSpec> {
  return {
    name: `labels-of-the-operator-${field.split('.')[0]}`,
    field: `spec.${field}`,
    cel: `self.all(name, !name.startsWith('${OWN_LABEL_PREFIX}') && !(name in ${texts(OWN_LABELS)}))`,
    isKept: ({ spec }) =>
      Object.keys(labelsIn(spec) ?? {}).every(
        (name) => !name.startsWith(OWN_LABEL_PREFIX) && !OWN_LABELS.includes(name),
      ),
    message: `${field} must not set ${OWN_LABEL_PREFIX}* or ${OWN_LABELS.join(', ')}, by which the operator finds its objects: remove them`,
  };
}
