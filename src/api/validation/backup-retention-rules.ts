/** Rejects retention settings whose literal meaning is to keep no backups. */

import type { BackupRetentionPolicy, EtcdBackupSpec } from '../types/etcd-backup.ts';
import type { Rule, RuleSubject, Transition } from './rule-definition.ts';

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

export const RETENTION_RULES: readonly Rule<EtcdBackupSpec>[] = [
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
export const RETENTION_TRANSITIONS = CHECKS.map((check): Transition<EtcdBackupSpec> => {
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
