/** The validation rules for an EtcdBackup. */

import { isDeepStrictEqual } from 'node:util';
import { celDouble, celQuantity, parseQuantity } from '../quantity.ts';
import type { BackupRetentionPolicy, EtcdBackupSpec } from '../types/etcd-backup.ts';
import { storeRules } from './backup-store-rules.ts';
import { celUnchanged } from './cel.ts';
import { cronRules, timeSpanRule, timeZoneRule } from './cron-and-duration-rules.ts';
import { nameLengthRule, sameNamespaceRule } from './name-rules.ts';
import { requestsWithinLimits } from './requests-and-limits-rules.ts';
import type { Rule, RuleSubject, Transition } from './rule-definition.ts';

// Rejects retention settings whose literal meaning is to keep no backups.

const PERIODS = ['hourly', 'daily', 'weekly', 'monthly'] as const;

type RetentionCheck = {
  readonly name: string;
  /** Returns a CEL expression that is true if the policy at `path` is valid. */
  readonly celOf: (path: string) => string;
  readonly isValid: (policy: BackupRetentionPolicy) => boolean;
  readonly message: string;
};

const ZERO_DURATION = /^(0+[smhdw])+$/;

function aboveZero(field: 'maxAge' | 'changesMaxAge'): Pick<RetentionCheck, 'celOf' | 'isValid'> {
  return {
    celOf: (path) => `!has(${path}.${field}) || !${path}.${field}.matches('${ZERO_DURATION.source}')`,
    isValid: (policy) => !ZERO_DURATION.test(policy[field] ?? ''),
  };
}

const CHECKS: readonly RetentionCheck[] = [
  {
    name: 'keep-has-a-count',
    celOf: (path) =>
      [`!has(${path}.keep)`, ...PERIODS.map((period) => `has(${path}.keep.${period})`)].join(' || '),
    isValid: ({ keep }) => keep === undefined || PERIODS.some((period) => keep[period] !== undefined),
    message:
      'retentionPolicy.keep must not be empty, because it would select no backups to keep: set hourly, daily, weekly or monthly, or remove keep',
  },
  {
    name: 'max-age-above-zero',
    ...aboveZero('maxAge'),
    message:
      'retentionPolicy.maxAge must be longer than zero, or every backup would expire at once: set a duration such as 30d, or remove maxAge for no age limit',
  },
];

const passes = ({ isValid }: RetentionCheck, { spec }: RuleSubject<EtcdBackupSpec>): boolean =>
  isValid(spec.retentionPolicy ?? {});

const ruleOf = (check: RetentionCheck): Rule<EtcdBackupSpec> => ({
  name: check.name,
  field: 'spec.retentionPolicy',
  cel: check.celOf('self'),
  isSatisfied: (object) => passes(check, object),
  message: check.message,
});

const RETENTION_RULES: readonly Rule<EtcdBackupSpec>[] = [
  ruleOf({
    name: 'changes-max-age-above-zero',
    ...aboveZero('changesMaxAge'),
    message:
      'retentionPolicy.changesMaxAge must be longer than zero, or every change would expire at once: set a duration such as 7d, or remove changesMaxAge',
  }),
  // A stored EtcdBackup can already have such a setting. The Job ignores the setting, and backups continue.
  ...CHECKS.map((check) => ({ ...ruleOf(check), onCreateOnly: true as const })),
];

/** Rejects an update that introduces such a setting. */
const RETENTION_TRANSITIONS = CHECKS.map((check): Transition<EtcdBackupSpec> => {
  const celPasses = (spec: string): string =>
    `!has(${spec}.retentionPolicy) || ${check.celOf(`${spec}.retentionPolicy`)}`;
  return {
    name: `${check.name}-after-update`,
    field: 'spec',
    cel: `${celPasses('self')} || !(${celPasses('oldSelf')})`,
    isSatisfied: (next, before) => passes(check, next) || !passes(check, before),
    message: check.message,
  };
});

/** At this rate, 8Gi (the largest database that etcd recommends) is uploaded and read back within five hours. */
const RATE_BYTES_MIN = 2 ** 20;

/** The fields of a one-time backup that cannot be changed. */
const IMMUTABLE_FIELDS = [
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
  nameLengthRule('EtcdBackup'),
  sameNamespaceRule('clusterNamespace', (spec) => spec.clusterNamespace),
  ...storeRules<EtcdBackupSpec>('spec', (spec) => spec),
  ...requestsWithinLimits<EtcdBackupSpec>('resources', ({ resources }) => resources),
  ...cronRules<EtcdBackupSpec>('schedule', 'schedule', ({ schedule }) => schedule),
  ...cronRules<EtcdBackupSpec>('drill.schedule', 'drill', ({ drill }) => drill?.schedule),
  timeZoneRule('timeZone', ({ timeZone }) => timeZone),
  timeSpanRule('retentionPolicy.maxAge', 'max-age', ({ retentionPolicy }) => retentionPolicy?.maxAge),
  timeSpanRule(
    'retentionPolicy.changesMaxAge',
    'changes-max-age',
    ({ retentionPolicy }) => retentionPolicy?.changesMaxAge,
  ),
  timeSpanRule('continuous.maxLag', 'max-lag', ({ continuous }) => continuous?.maxLag),
  timeSpanRule('ttl', 'ttl', ({ ttl }) => ttl),
  {
    name: 'one-time-zone',
    field: 'spec',
    cel: "!has(self.timeZone) || !has(self.schedule) || !self.schedule.contains('=')",
    isSatisfied: ({ spec }) => spec.timeZone === undefined || spec.schedule?.includes('=') !== true,
    message: 'timeZone and CRON_TZ in schedule must not both be set: remove one of them',
  },
  {
    name: 'rate-limit-at-least',
    field: 'spec',
    cel: `!has(self.rateLimit) || ${celQuantity('self.rateLimit')} >= ${celDouble(RATE_BYTES_MIN)}`,
    isSatisfied: ({ spec }) =>
      spec.rateLimit === undefined || Number(parseQuantity(spec.rateLimit)) >= RATE_BYTES_MIN,
    message:
      'rateLimit must be at least 1Mi, or a large backup cannot finish within its six-hour deadline: set it to 1Mi or more',
  },
  {
    name: 'suspend-a-schedule',
    field: 'spec',
    cel: '!has(self.suspend) || !self.suspend || has(self.schedule)',
    isSatisfied: ({ spec }) => spec.suspend !== true || spec.schedule !== undefined,
    message: 'suspend applies only to scheduled backups: remove suspend, or set schedule',
  },
  {
    name: 'time-zone-of-a-schedule',
    field: 'spec',
    cel: '!has(self.timeZone) || has(self.schedule)',
    isSatisfied: ({ spec }) => spec.timeZone === undefined || spec.schedule !== undefined,
    message: 'timeZone applies only to scheduled backups: remove timeZone, or set schedule',
  },
  {
    name: 'continuous-schedule',
    field: 'spec',
    cel: '!has(self.continuous) || has(self.schedule)',
    isSatisfied: ({ spec }) => spec.continuous === undefined || spec.schedule !== undefined,
    message:
      'continuous requires a schedule, because it stores the changes between scheduled backups: remove continuous, or set schedule',
  },
  {
    name: 'drill-of-a-schedule',
    field: 'spec',
    cel: '!has(self.drill) || has(self.schedule)',
    isSatisfied: ({ spec }) => spec.drill === undefined || spec.schedule !== undefined,
    message: 'drill (restore tests) applies only to scheduled backups: remove drill, or set schedule',
  },
  {
    name: 'retention-of-a-schedule',
    field: 'spec',
    cel: '!has(self.retentionPolicy) || has(self.schedule)',
    isSatisfied: ({ spec }) => spec.retentionPolicy === undefined || spec.schedule !== undefined,
    message: 'retentionPolicy applies only to scheduled backups: remove retentionPolicy, or set schedule',
  },
  {
    name: 'secrets-are-encrypted',
    field: 'spec',
    cel: '!has(self.includeSecrets) || !self.includeSecrets || has(self.encryption)',
    isSatisfied: ({ spec }) => spec.includeSecrets !== true || spec.encryption !== undefined,
    message:
      'includeSecrets requires encryption, because it stores private keys and passwords: set encryption.keySecret, or remove includeSecrets',
  },
  ...RETENTION_RULES,
];

export const BACKUP_TRANSITIONS: readonly Transition<EtcdBackupSpec>[] = [
  {
    name: 'single-backup-stays',
    field: 'spec',
    cel: `has(oldSelf.schedule) || (${IMMUTABLE_FIELDS.map(celUnchanged).join(' && ')})`,
    isSatisfied: (next, before) =>
      before.spec.schedule !== undefined ||
      IMMUTABLE_FIELDS.every((name) => isDeepStrictEqual(next.spec[name], before.spec[name])),
    message:
      'the cluster, schedule, store, compression and encryption of a one-time backup cannot be changed, because it runs only once: create another EtcdBackup',
  },
  {
    name: 'schedule-stays-one',
    field: 'spec',
    cel: `!has(oldSelf.schedule) || (has(self.schedule) && self.clusterName == oldSelf.clusterName)`,
    isSatisfied: (next, before) =>
      before.spec.schedule === undefined ||
      (next.spec.schedule !== undefined && next.spec.clusterName === before.spec.clusterName),
    message:
      'schedule cannot be removed from a scheduled backup, and clusterName cannot be changed: set suspend to true to stop the backups, or create another EtcdBackup',
  },
  ...RETENTION_TRANSITIONS,
];
