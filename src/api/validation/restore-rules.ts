/** The validation rules for an EtcdRestore. */

import { isDeepStrictEqual } from 'node:util';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../types/etcd-restore.ts';
import { storeRules } from './backup-store-rules.ts';
import { CLUSTER_RULES } from './cluster-rules.ts';
import { MIGRATION_RULES } from './migration-rules.ts';
import { nameLengthRule, sameNamespaceRule } from './name-rules.ts';
import { requestsWithinLimits } from './requests-and-limits-rules.ts';
import type { Rule, Transition } from './rule-definition.ts';

export const RESTORE_RULES: readonly Rule<EtcdRestoreSpec>[] = [
  nameLengthRule('EtcdRestore'),
  sameNamespaceRule('backupNamespace', (spec) => spec.backupNamespace),
  {
    name: 'one-backup',
    field: 'spec',
    cel: '[has(self.backupName), has(self.source), has(self.upload), has(self.survivor)].filter(given, given).size() == 1',
    isSatisfied: ({ spec: { backupName, source, upload, survivor } }) =>
      [backupName, source, upload, survivor].filter((value) => value !== undefined).length === 1,
    message:
      'a restore needs exactly one data source: set backupName (an EtcdBackup), source (a storage location), upload (a local file) or survivor (a surviving member)',
  },
  {
    name: 'survivor-replaces',
    field: 'spec',
    cel: "!has(self.survivor) || (has(self.restoreType) && self.restoreType == 'Replace' && !has(self.pointInTime))",
    isSatisfied: ({ spec: { survivor, restoreType, pointInTime } }) =>
      survivor === undefined || (restoreType === 'Replace' && pointInTime === undefined),
    message:
      'the survivor field restores a cluster from the current data of one of its members: set restoreType to Replace, and do not set pointInTime',
  },
  ...storeRules<EtcdRestoreSpec>('spec.source', (spec) => spec.source).filter(
    ({ onCreateOnly }) => onCreateOnly !== true,
  ),
  ...requestsWithinLimits<EtcdRestoreSpec>('resources', ({ resources }) => resources, 'restore-'),
  {
    name: 'survivor-has-no-history',
    field: 'spec',
    cel: '!has(self.survivor) || !has(self.history)',
    isSatisfied: ({ spec }) => spec.survivor === undefined || spec.history === undefined,
    message:
      'history and survivor must not both be set, because history selects which backups to use, and survivor restores from a surviving member instead of a backup: remove one of them',
  },
  {
    name: 'upload-is-one-state',
    field: 'spec',
    cel: '!has(self.upload) || !(has(self.pointInTime) || has(self.history))',
    isSatisfied: ({ spec }) => spec.upload === undefined || (spec.pointInTime ?? spec.history) === undefined,
    message:
      'an uploaded file holds a single state, so pointInTime and history cannot select another: remove them',
  },
  {
    name: 'one-point-in-time',
    field: 'spec.pointInTime',
    cel: 'has(self.time) != has(self.revision)',
    isSatisfied: ({ spec: { pointInTime } }) =>
      pointInTime === undefined || (pointInTime.time !== undefined) !== (pointInTime.revision !== undefined),
    message: 'pointInTime must specify exactly one point: set either time or revision',
  },
  {
    name: 'template-of-a-new-cluster',
    field: 'spec',
    cel: "!has(self.clusterTemplate) || !has(self.restoreType) || self.restoreType == 'New'",
    isSatisfied: ({ spec }) => spec.clusterTemplate === undefined || spec.restoreType !== 'Replace',
    message:
      'clusterTemplate applies only to restoreType New, because Replace keeps the spec of the existing cluster: remove clusterTemplate, or use restoreType New',
  },
  {
    name: 'dry-run-of-a-replacement',
    field: 'spec',
    cel: "!has(self.dryRun) || !self.dryRun || (has(self.restoreType) && self.restoreType == 'Replace')",
    isSatisfied: ({ spec }) => spec.dryRun !== true || spec.restoreType === 'Replace',
    message:
      'dryRun applies only to restoreType Replace, because restoreType New creates a cluster and does not change existing data: remove dryRun, or use restoreType Replace',
  },
  {
    name: 'preconditions-of-a-replacement',
    field: 'spec',
    cel: "!(has(self.clusterID) || has(self.requireQuorumLoss)) || (has(self.restoreType) && self.restoreType == 'Replace')",
    isSatisfied: ({ spec }) =>
      (spec.clusterID ?? spec.requireQuorumLoss) === undefined || spec.restoreType === 'Replace',
    message:
      'clusterID and requireQuorumLoss apply only to an existing cluster: remove them, or use restoreType Replace',
  },
  {
    name: 'folders-are-the-agents',
    field: 'spec',
    cel: "(!has(self.dataDir) || self.dataDir == '') && (!has(self.walDir) || self.walDir == '')",
    isSatisfied: ({ spec }) => (spec.dataDir ?? '') === '' && (spec.walDir ?? '') === '',
    message:
      'dataDir and walDir are not supported, because the agent chooses the directories on the volume: remove them',
  },
  {
    name: 'template-has-no-migration',
    field: 'spec.clusterTemplate',
    cel: '!has(self.migration)',
    isSatisfied: ({ spec }) => spec.clusterTemplate?.migration === undefined,
    message:
      'clusterTemplate.migration cannot be used, because a cluster gets its data either from a restore or from a migration: remove it',
  },
  ...CLUSTER_RULES.filter((rule) => !MIGRATION_RULES.includes(rule)).flatMap(forTemplate),
];

export const RESTORE_TRANSITIONS: readonly Transition<EtcdRestoreSpec>[] = [
  {
    name: 'restore-stays',
    field: 'spec',
    cel: 'self == oldSelf',
    isSatisfied: (next, before) => isDeepStrictEqual(next.spec, before.spec),
    message:
      'the spec of an EtcdRestore cannot be changed, because a restore runs only once: create another EtcdRestore',
  },
];

/** Converts a rule for a cluster spec into a rule for `spec.clusterTemplate`. Metadata rules are dropped. */
function forTemplate(rule: Rule<EtcdClusterSpec>): readonly Rule<EtcdRestoreSpec>[] {
  if (!/^spec(\.|$)/.test(rule.field)) {
    return [];
  }
  return [
    {
      ...rule,
      field: rule.field.replace(/^spec/, 'spec.clusterTemplate'),
      ...(rule.policyCel === undefined
        ? {}
        : {
            policyCel: `!has(object.spec.clusterTemplate) || ${rule.policyCel.replaceAll(/(object|oldObject)\.spec\./g, '$1.spec.clusterTemplate.')}`,
          }),
      isSatisfied: ({ metadata, spec }) =>
        spec.clusterTemplate === undefined || rule.isSatisfied({ metadata, spec: spec.clusterTemplate }),
    },
  ];
}
