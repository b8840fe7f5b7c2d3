/** All rules about an EtcdRestore. */
import { isDeepStrictEqual } from 'node:util';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../types/etcd-restore.ts';
import { CLUSTER_RULES } from './cluster-rules.ts';
import { nameIsShort, sameNamespace } from './name-rules.ts';
import { requestsWithinLimits } from './resource-rules.ts';
import type { Rule, Transition } from './rule.ts';
import { storeRules } from './store-rules.ts';

export const RESTORE_RULES: readonly Rule<EtcdRestoreSpec>[] = [
  nameIsShort('EtcdRestore'),
  sameNamespace('backupNamespace', (spec) => spec.backupNamespace),
  {
    name: 'one-backup',
    field: 'spec',
    cel: '[has(self.backupName), has(self.source), has(self.survivor)].filter(given, given).size() == 1',
    isKept: ({ spec: { backupName, source, survivor } }) =>
      [backupName, source, survivor].filter((given) => given !== undefined).length === 1,
    message:
      'name the backup either by backupName or by source, where it is stored, or the member that is left by survivor: give exactly one of them',
  },
  {
    name: 'survivor-replaces',
    field: 'spec',
    cel: "!has(self.survivor) || (has(self.restoreType) && self.restoreType == 'Replace' && !has(self.pointInTime))",
    isKept: ({ spec: { survivor, restoreType, pointInTime } }) =>
      survivor === undefined || (restoreType === 'Replace' && pointInTime === undefined),
    message:
      'survivor gives a cluster its own data back, as it is now: use restoreType Replace, and remove pointInTime',
  },
  ...storeRules<EtcdRestoreSpec>('spec.source', (spec) => spec.source).filter(({ ofNew }) => ofNew !== true),
  ...requestsWithinLimits<EtcdRestoreSpec>('resources', ({ resources }) => resources, 'restore-'),
  {
    name: 'survivor-has-no-history',
    field: 'spec',
    cel: '!has(self.survivor) || !has(self.history)',
    isKept: ({ spec }) => spec.survivor === undefined || spec.history === undefined,
    message: 'history selects backups in a store, and survivor uses none: remove one of them',
  },
  {
    name: 'one-point-in-time',
    field: 'spec.pointInTime',
    cel: 'has(self.time) != has(self.revision)',
    isKept: ({ spec: { pointInTime } }) =>
      pointInTime === undefined || (pointInTime.time !== undefined) !== (pointInTime.revision !== undefined),
    message: 'pointInTime is either a time or a revision: add the one or remove the other',
  },
  {
    name: 'template-of-a-new-cluster',
    field: 'spec',
    cel: "!has(self.clusterTemplate) || !has(self.restoreType) || self.restoreType == 'New'",
    isKept: ({ spec }) => spec.clusterTemplate === undefined || spec.restoreType !== 'Replace',
    message:
      'clusterTemplate is for restoreType New; Replace keeps the spec of the cluster: remove clusterTemplate, or use New',
  },
  {
    name: 'dry-run-of-a-replacement',
    field: 'spec',
    cel: "!has(self.dryRun) || !self.dryRun || (has(self.restoreType) && self.restoreType == 'Replace')",
    isKept: ({ spec }) => spec.dryRun !== true || spec.restoreType === 'Replace',
    message:
      'dryRun is for restoreType Replace; New touches nothing that is there: remove dryRun, or use Replace',
  },
  {
    name: 'preconditions-of-a-replacement',
    field: 'spec',
    cel: "!(has(self.clusterID) || has(self.requireQuorumLoss)) || (has(self.restoreType) && self.restoreType == 'Replace')",
    isKept: ({ spec }) =>
      (spec.clusterID ?? spec.requireQuorumLoss) === undefined || spec.restoreType === 'Replace',
    message:
      'clusterID and requireQuorumLoss apply to an existing cluster: remove them, or use restoreType Replace',
  },
  {
    name: 'folders-are-the-agents',
    field: 'spec',
    cel: "(!has(self.dataDir) || self.dataDir == '') && (!has(self.walDir) || self.walDir == '')",
    isKept: ({ spec }) => (spec.dataDir ?? '') === '' && (spec.walDir ?? '') === '',
    message: 'dataDir and walDir cannot be chosen, since the agent lays out its volume itself: remove them',
  },
  ...CLUSTER_RULES.flatMap(forTemplate),
];

export const RESTORE_TRANSITIONS: readonly Transition<EtcdRestoreSpec>[] = [
  {
    name: 'restore-stays',
    field: 'spec',
    cel: 'self == oldSelf',
    isKept: (next, before) => isDeepStrictEqual(next.spec, before.spec),
    message: 'a restore runs once and cannot be changed: create another EtcdRestore',
  },
];

/** A rule about a cluster's spec, as one about the template of a cluster. */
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
      isKept: ({ metadata, spec }) =>
        spec.clusterTemplate === undefined || rule.isKept({ metadata, spec: spec.clusterTemplate }),
    },
  ];
}
