/** All rules about an EtcdBackup. */

import { isDeepStrictEqual } from 'node:util';
import { celDouble, celNumberOf, numberOf } from '../quantity.ts';
import type { EtcdBackupSpec } from '../types/etcd-backup.ts';
import { unchanged } from './cel.ts';
import { nameIsShort, sameNamespace } from './name-rules.ts';
import { requestsWithinLimits } from './resource-rules.ts';
import type { Rule, Transition } from './rule.ts';
import { storeRules } from './store-rules.ts';
import { cronRules, timeSpanRule, timeZoneRule } from './time-rules.ts';

/** 8Gi, the largest database that etcd advises, go to the store and back within five hours. */
const RATE_BYTES_MIN = 2 ** 20;

/** What of a single backup is settled once it runs. */
const SETTLED = [
  'clusterName',
  'schedule',
  'storageType',
  's3',
  'gcs',
  'azure',
  'local',
  'compression',
  'encryption',
] as const;

export const BACKUP_RULES: readonly Rule<EtcdBackupSpec>[] = [
  nameIsShort('EtcdBackup'),
  sameNamespace('clusterNamespace', (spec) => spec.clusterNamespace),
  ...storeRules<EtcdBackupSpec>('spec', (spec) => spec),
  ...requestsWithinLimits<EtcdBackupSpec>('resources', ({ resources }) => resources),
  ...cronRules<EtcdBackupSpec>('schedule', 'schedule', ({ schedule }) => schedule),
  ...cronRules<EtcdBackupSpec>('drill.schedule', 'drill', ({ drill }) => drill?.schedule),
  timeZoneRule('timeZone', ({ timeZone }) => timeZone),
  timeSpanRule('retentionPolicy.maxAge', 'max-age', ({ retentionPolicy }) => retentionPolicy?.maxAge),
  timeSpanRule('continuous.maxLag', 'max-lag', ({ continuous }) => continuous?.maxLag),
  timeSpanRule('ttl', 'ttl', ({ ttl }) => ttl),
  {
    name: 'one-time-zone',
    field: 'spec',
    cel: "!has(self.timeZone) || !has(self.schedule) || !self.schedule.contains('=')",
    isKept: ({ spec }) => spec.timeZone === undefined || spec.schedule?.includes('=') !== true,
    message: 'both timeZone and CRON_TZ in schedule name a time zone: remove one of them',
  },
  {
    name: 'rate-limit-at-least',
    field: 'spec',
    cel: `!has(self.rateLimit) || ${celNumberOf('self.rateLimit')} >= ${celDouble(RATE_BYTES_MIN)}`,
    isKept: ({ spec }) => spec.rateLimit === undefined || Number(numberOf(spec.rateLimit)) >= RATE_BYTES_MIN,
    message:
      'rateLimit is less than 1Mi, with which a large backup would not end within the six hours that it has: give it 1Mi or more',
  },
  {
    name: 'suspend-a-schedule',
    field: 'spec',
    cel: '!has(self.suspend) || !self.suspend || has(self.schedule)',
    isKept: ({ spec }) => spec.suspend !== true || spec.schedule !== undefined,
    message: 'suspend is about a schedule, and this backup has none: remove suspend, or add a schedule',
  },
  {
    name: 'time-zone-of-a-schedule',
    field: 'spec',
    cel: '!has(self.timeZone) || has(self.schedule)',
    isKept: ({ spec }) => spec.timeZone === undefined || spec.schedule !== undefined,
    message: 'timeZone is about a schedule, and this backup has none: remove timeZone, or add a schedule',
  },
  {
    name: 'continuous-schedule',
    field: 'spec',
    cel: '!has(self.continuous) || has(self.schedule)',
    isKept: ({ spec }) => spec.continuous === undefined || spec.schedule !== undefined,
    message:
      'continuous stores what changes between the backups of a schedule, and this backup has none: remove continuous, or add a schedule',
  },
  {
    name: 'drill-of-a-schedule',
    field: 'spec',
    cel: '!has(self.drill) || has(self.schedule)',
    isKept: ({ spec }) => spec.drill === undefined || spec.schedule !== undefined,
    message:
      'drill is about the backups of a schedule, and this backup has none: remove drill, or add a schedule',
  },
  {
    name: 'retention-of-a-schedule',
    field: 'spec',
    cel: '!has(self.retentionPolicy) || has(self.schedule)',
    isKept: ({ spec }) => spec.retentionPolicy === undefined || spec.schedule !== undefined,
    message:
      'retentionPolicy is about the backups of a schedule, and this backup has none: remove retentionPolicy, or add a schedule',
  },
];

export const BACKUP_TRANSITIONS: readonly Transition<EtcdBackupSpec>[] = [
  {
    name: 'single-backup-stays',
    field: 'spec',
    cel: `has(oldSelf.schedule) || (${SETTLED.map(unchanged).join(' && ')})`,
    isKept: (next, before) =>
      before.spec.schedule !== undefined ||
      SETTLED.every((name) => isDeepStrictEqual(next.spec[name], before.spec[name])),
    message: 'a backup without a schedule is made once and cannot be changed: create another EtcdBackup',
  },
  {
    name: 'schedule-stays-one',
    field: 'spec',
    cel: `!has(oldSelf.schedule) || (has(self.schedule) && self.clusterName == oldSelf.clusterName)`,
    isKept: (next, before) =>
      before.spec.schedule === undefined ||
      (next.spec.schedule !== undefined && next.spec.clusterName === before.spec.clusterName),
    message:
      'a schedule stays one, and of the same cluster: set suspend to true to end it, or create another EtcdBackup',
  },
];
