/** The validation rules for an EtcdCluster. */

import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { Labels } from '../types/kubernetes.ts';
import { celMatches, celStringList } from './cel.ts';
import { cronRules } from './cron-and-duration-rules.ts';
import { ETCD_OPTION_RULES } from './etcd-option-rules.ts';
import { IMAGE_RULES } from './image-rules.ts';
import { MIGRATION_RULES, MIGRATION_TRANSITIONS } from './migration-rules.ts';
import { nameLengthRule, serviceNameRule } from './name-rules.ts';
import { POD_RULES } from './pod-rules.ts';
import { requestsWithinLimits } from './requests-and-limits-rules.ts';
import type { Rule, Transition } from './rule-definition.ts';
import { SECURITY_RULES } from './security-rules.ts';
import { SERVICE_RULES, SERVICE_TRANSITIONS } from './service-rules.ts';
import { STORAGE_RULES, STORAGE_TRANSITIONS } from './storage-rules.ts';

const SUPPORTED = /^v?3\.[567]\./;

/** The labels that Services, PodDisruptionBudgets and the operator use to select the Pods. */
const RESERVED_LABELS = ['name', 'instance', 'component', 'managed-by', 'version'].map(
  (name) => `app.kubernetes.io/${name}`,
);
const RESERVED_LABEL_PREFIX = 'etcd.etcd.io/';

export const CLUSTER_RULES: readonly Rule<EtcdClusterSpec>[] = [
  nameLengthRule('EtcdCluster'),
  serviceNameRule(),
  {
    name: 'odd-size',
    field: 'spec.size',
    cel: 'self == 0 || self % 2 == 1',
    isSatisfied: ({ spec: { size = 3 } }) => size === 0 || size % 2 === 1,
    message:
      'size must be odd (1, 3, 5, 7, 9), or 0 to hibernate (stop all members), because an even-sized cluster tolerates no more failures than a cluster with one member fewer: use the next odd number',
  },
  {
    name: 'supported-version',
    field: 'spec.version',
    cel: celMatches('self', SUPPORTED),
    isSatisfied: ({ spec: { version } }) => version === undefined || SUPPORTED.test(version),
    message: 'version must be 3.5, 3.6 or 3.7: to migrate a 3.4 cluster, use 3.5',
  },
  ...IMAGE_RULES,
  ...STORAGE_RULES,
  ...SECURITY_RULES,
  ...MIGRATION_RULES,
  ...requestsWithinLimits<EtcdClusterSpec>('resources', ({ resources }) => resources),
  ...requestsWithinLimits<EtcdClusterSpec>('agent.resources', ({ agent }) => agent?.resources, 'agent-'),
  ...SERVICE_RULES,
  ...ETCD_OPTION_RULES,
  {
    name: 'no-etcd-environment',
    field: 'spec.podTemplate.env',
    cel: "self.all(variable, !variable.name.startsWith('ETCD_'))",
    isSatisfied: ({ spec }) => (spec.podTemplate?.env ?? []).every(({ name }) => !name.startsWith('ETCD_')),
    message:
      'podTemplate.env must not set ETCD_* variables, because etcd ignores them when it uses a configuration file: set the options in spec.etcd or spec.etcd.extraArgs',
  },
  ...POD_RULES,
  ...cronRules<EtcdClusterSpec>(
    'maintenance.defrag.schedule',
    'defrag',
    ({ maintenance }) => maintenance?.defrag?.schedule,
  ),
  reservedLabelsRule('podTemplate.metadata.labels', (spec) => spec.podTemplate?.metadata?.labels),
  reservedLabelsRule(
    'storage.volumeClaimTemplate.metadata.labels',
    (spec) => spec.storage?.volumeClaimTemplate?.metadata?.labels,
  ),
];

export const CLUSTER_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  ...STORAGE_TRANSITIONS,
  ...SERVICE_TRANSITIONS,
  ...MIGRATION_TRANSITIONS,
  {
    name: 'recovery-only-grows',
    field: 'spec.recovery',
    cel: 'self.generation >= oldSelf.generation',
    isSatisfied: (next, before) =>
      next.spec.recovery === undefined ||
      before.spec.recovery === undefined ||
      next.spec.recovery.generation >= before.spec.recovery.generation,
    message:
      'recovery.generation cannot be decreased, because the operator treats a lower value as a recovery request that was already used: to correct a value that is too high, remove recovery and then add it again',
  },
];

function reservedLabelsRule(
  field: string,
  labelsIn: (spec: EtcdClusterSpec) => Labels | undefined,
): Rule<EtcdClusterSpec> {
  return {
    name: `labels-of-the-operator-${field.split('.')[0]}`,
    field: `spec.${field}`,
    cel: `self.all(name, !name.startsWith('${RESERVED_LABEL_PREFIX}') && !(name in ${celStringList(RESERVED_LABELS)}))`,
    isSatisfied: ({ spec }) =>
      Object.keys(labelsIn(spec) ?? {}).every(
        (name) => !name.startsWith(RESERVED_LABEL_PREFIX) && !RESERVED_LABELS.includes(name),
      ),
    message: `${field} must not set ${RESERVED_LABEL_PREFIX}* or ${RESERVED_LABELS.join(', ')}, because the operator uses these labels to find its objects: remove them`,
  };
}
