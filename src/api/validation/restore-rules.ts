/** The validation rules for an EtcdRestore. */

import { isDeepStrictEqual } from 'node:util';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../types/etcd-restore.ts';
import { storeRules } from './backup-store-rules.ts';
import { CLUSTER_RULES } from './cluster-rules.ts';
import { cronRules, timeSpanRule } from './cron-and-duration-rules.ts';
import { MIGRATION_RULES } from './migration-rules.ts';
import { nameLengthRule, sameNamespaceRule } from './name-rules.ts';
import { requestsWithinLimits } from './requests-and-limits-rules.ts';
import type { Rule, Transition } from './rule-definition.ts';

const CEL_IS_NEW = "(!has(self.restoreType) || self.restoreType == 'New')";
const celIsTrue = (field: string): string => `(has(self.${field}) && self.${field})`;

/** Returns whether a restore is a dry run into a new cluster, which involves no EtcdCluster at all. */
export function isRehearsal({ dryRun, restoreType }: EtcdRestoreSpec): boolean {
  return dryRun === true && isNew({ restoreType });
}

function isNew({ restoreType = 'New' }: { readonly restoreType?: string | undefined }): boolean {
  return restoreType === 'New';
}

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
    isSatisfied: ({ spec }) => spec.clusterTemplate === undefined || isNew(spec),
    message:
      'clusterTemplate applies only to restoreType New, because Replace keeps the spec of the existing cluster: remove clusterTemplate, or use restoreType New',
  },
  {
    name: 'dry-run-of-a-replacement',
    field: 'spec',
    cel: `!${celIsTrue('dryRun')} || !${CEL_IS_NEW} || !has(self.upload)`,
    isSatisfied: ({ spec }) => !isRehearsal(spec) || spec.upload === undefined,
    message:
      'a dry run of restoreType New reads a backup store, so it cannot use upload: remove dryRun, or use restoreType Replace',
  },
  {
    name: 'options-of-a-new-cluster',
    field: 'spec',
    cel: `!(has(self.clusterOverrides) || ${celIsTrue('restoreSecrets')}) || (${CEL_IS_NEW} && !has(self.upload))`,
    isSatisfied: ({ spec }) =>
      !(spec.clusterOverrides !== undefined || spec.restoreSecrets) ||
      (isNew(spec) && spec.upload === undefined),
    message:
      'clusterOverrides and restoreSecrets apply only to a restore from a backup store into a new cluster: remove them, or use restoreType New with backupName or source',
  },
  {
    name: 'takeover-of-a-backup',
    field: 'spec',
    cel: `!${celIsTrue('takeOver')} || has(self.backupName) || has(self.source)`,
    isSatisfied: ({ spec }) => !spec.takeOver || (spec.backupName ?? spec.source) !== undefined,
    message: 'takeOver writes a mark to a backup store: remove takeOver, or set backupName or source',
  },
  {
    name: 'template-or-overrides',
    field: 'spec',
    cel: '!has(self.clusterTemplate) || !has(self.clusterOverrides)',
    isSatisfied: ({ spec }) => spec.clusterTemplate === undefined || spec.clusterOverrides === undefined,
    message:
      'clusterTemplate and clusterOverrides must not both be set, because clusterTemplate replaces the stored spec completely: remove one of them',
  },
  {
    name: 'newest-of-a-name',
    field: 'spec',
    cel: `!${celIsTrue('newest')} || has(self.backupName)`,
    isSatisfied: ({ spec }) => !spec.newest || spec.backupName !== undefined,
    message: 'newest selects among the backups with the name in backupName: remove newest, or set backupName',
  },
  {
    name: 'options-of-a-rehearsal',
    field: 'spec',
    cel: `!(has(self.schedule) || has(self.maxDataAge)) || (${celIsTrue('dryRun')} && ${CEL_IS_NEW})`,
    isSatisfied: ({ spec }) => (spec.schedule ?? spec.maxDataAge) === undefined || isRehearsal(spec),
    message:
      'schedule and maxDataAge apply only to a rehearsal: remove them, or set dryRun to true and use restoreType New',
  },
  ...cronRules<EtcdRestoreSpec>('schedule', 'rehearsal', ({ schedule }) => schedule),
  timeSpanRule('maxDataAge', 'max-data-age', ({ maxDataAge }) => maxDataAge),
  {
    name: 'preconditions-of-a-replacement',
    field: 'spec',
    cel: `!(has(self.clusterID) || has(self.requireQuorumLoss)) || !${CEL_IS_NEW}`,
    isSatisfied: ({ spec }) => (spec.clusterID ?? spec.requireQuorumLoss) === undefined || !isNew(spec),
    message:
      'clusterID and requireQuorumLoss apply only to an existing cluster: remove them, or use restoreType Replace',
  },
  {
    name: 'keys-and-their-type',
    field: 'spec',
    cel: "has(self.keys) == (has(self.restoreType) && self.restoreType == 'Keys')",
    isSatisfied: ({ spec }) => (spec.keys !== undefined) === (spec.restoreType === 'Keys'),
    message:
      'keys and restoreType Keys require each other, so that a prefix is never ignored: set both, or neither',
  },
  {
    name: 'options-of-keys',
    field: 'spec',
    cel: `!has(self.keys) || !(has(self.upload) || has(self.requireQuorumLoss) || ${celIsTrue('takeOver')})`,
    isSatisfied: ({ spec }) =>
      spec.keys === undefined || ((spec.upload ?? spec.requireQuorumLoss) === undefined && !spec.takeOver),
    message:
      'a restore of keys reads a backup store, and the cluster keeps serving: remove upload, requireQuorumLoss and takeOver',
  },
  {
    name: 'keys-are-unchanged-since',
    field: 'spec',
    cel: `!has(self.keys) || has(self.keys.unchangedSince) || ${celIsTrue('dryRun')} || !(${celIsTrue('keys.overwrite')} || ${celIsTrue('keys.delete')})`,
    isSatisfied: ({ spec: { keys, dryRun } }) =>
      keys?.unchangedSince !== undefined || dryRun === true || !(keys?.overwrite || keys?.delete),
    message:
      'keys.overwrite and keys.delete require keys.unchangedSince, so that later writes of clients are kept: set it to status.keys.revision of a dry run',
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
