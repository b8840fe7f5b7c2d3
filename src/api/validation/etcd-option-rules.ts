/** Validation rules for etcd options, so that etcd never starts with an option that it would reject or ignore. */

import { EXTRA_ARGS } from '../../model/etcd-extra-args.ts';
import {
  ELECTION_TIMEOUT_MS_DEFAULT,
  HEARTBEAT_MS_DEFAULT,
  HEARTBEATS_PER_ELECTION_MIN,
  HOURS_OR_DURATION,
  REVISIONS,
} from '../../model/etcd-options.ts';
import { celDouble, celQuantity, parseQuantity } from '../quantity.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { EtcdOptionsSpec } from '../types/etcd-options-spec.ts';
import { celHas, celIfSet, celMatches, celStringList } from './cel.ts';
import { type Rule, ruleFactoryFor } from './rule-definition.ts';

/** A smaller quota would be exceeded before a member has finished starting. */
const QUOTA_BYTES_MIN = 1024 * 1024;

const MINOR_5 = /^v?3\.5\./;

/** The format of each option type, as `extraEntryOf` in `src/model` accepts it. */
const VALUE_FORMS = {
  boolean: { form: /^(true|false)$/, expected: 'true or false' },
  integer: { form: /^[0-9]{1,15}$/, expected: 'a non-negative integer' },
  // The configuration file stores durations as integer nanoseconds, which JavaScript represents exactly up to 2500
  // hours.
  duration: {
    form: /^([0-9]{1,9}(\.[0-9]{1,9})?(ns|us|ms)|[0-9]{1,6}(\.[0-9]{1,9})?s|[0-9]{1,4}(\.[0-9]{1,9})?m|[0-9]{1,3}(\.[0-9]{1,9})?h){1,2}$/,
    expected: 'a duration such as 500ms or 1m30s',
  },
  text: { form: /^[ -~]{1,1000}$/, expected: 'a single line of text' },
  list: { form: /^[ -~]{1,1000}$/, expected: 'a comma-separated list' },
} as const;

const NAMES = [...EXTRA_ARGS.keys()].toSorted();
const NAMES_WITH_CHOICES = NAMES.flatMap((name) => {
  const choices = EXTRA_ARGS.get(name)?.choices;
  return choices === undefined ? [] : [{ name, choices }];
});
const NAMES_NOT_IN_MINOR_5 = NAMES.filter((name) => EXTRA_ARGS.get(name)?.keyOnMinor5 === null);

const ELECTION = celIfSet(
  'self.electionTimeoutMs',
  'self.electionTimeoutMs',
  `${ELECTION_TIMEOUT_MS_DEFAULT}`,
);
const HEARTBEAT = celIfSet('self.heartbeatIntervalMs', 'self.heartbeatIntervalMs', `${HEARTBEAT_MS_DEFAULT}`);

const optionRule = ruleFactoryFor<EtcdClusterSpec, EtcdOptionsSpec>('spec.etcd', ({ etcd }) => etcd);

export const ETCD_OPTION_RULES: readonly Rule<EtcdClusterSpec>[] = [
  optionRule({
    name: 'election-over-heartbeat',
    cel: `${ELECTION} >= ${HEARTBEATS_PER_ELECTION_MIN} * ${HEARTBEAT}`,
    isSatisfied: (etcd) =>
      (etcd.electionTimeoutMs ?? ELECTION_TIMEOUT_MS_DEFAULT) >=
      HEARTBEATS_PER_ELECTION_MIN * (etcd.heartbeatIntervalMs ?? HEARTBEAT_MS_DEFAULT),
    message:
      'etcd.electionTimeoutMs (default 1000) must be at least five times etcd.heartbeatIntervalMs (default 100), or etcd does not start: increase the timeout, or decrease the interval',
  }),
  optionRule({
    name: 'some-quota',
    cel: celIfSet(
      'self.quotaBackendBytes',
      `${celQuantity('self.quotaBackendBytes')} >= ${celDouble(QUOTA_BYTES_MIN)}`,
      'true',
    ),
    isSatisfied: ({ quotaBackendBytes: quota }) =>
      quota === undefined || (parseQuantity(quota) ?? Number.NaN) >= QUOTA_BYTES_MIN,
    message:
      'etcd.quotaBackendBytes must be at least 1Mi: increase it, or omit it to use the largest quota that fits the volume, up to 2Gi',
  }),
  optionRule({
    name: 'compaction-with-retention',
    cel: '!has(self.autoCompactionMode) || has(self.autoCompactionRetention)',
    isSatisfied: (etcd) =>
      etcd.autoCompactionMode === undefined || etcd.autoCompactionRetention !== undefined,
    message:
      'etcd.autoCompactionMode has no effect without etcd.autoCompactionRetention: set etcd.autoCompactionRetention to the amount of key history to retain',
  }),
  optionRule({
    name: 'retention-of-the-mode',
    cel: `!has(self.autoCompactionRetention) || (has(self.autoCompactionMode) && self.autoCompactionMode == 'revision' ? ${celMatches('self.autoCompactionRetention', REVISIONS)} : ${celMatches('self.autoCompactionRetention', HOURS_OR_DURATION)})`,
    isSatisfied: ({ autoCompactionMode: mode, autoCompactionRetention: retention }) =>
      retention === undefined || (mode === 'revision' ? REVISIONS : HOURS_OR_DURATION).test(retention),
    message:
      'etcd.autoCompactionRetention does not match etcd.autoCompactionMode: use a number of revisions such as 10000 for the mode revision, and a duration such as 30m or a number of hours such as 1 for the mode periodic',
  }),
  extraArgsRule({
    name: 'known-extra-args',
    cel: `self.all(name, name in ${celStringList(NAMES)})`,
    isSatisfied: (name) => NAMES.includes(name),
    message: `etcd.extraArgs supports only ${NAMES.join(', ')}; any other option is managed by the agent, has its own field, or is unknown to etcd: remove the unsupported option`,
  }),
  ...Object.entries(VALUE_FORMS).map(([type, { form, expected }]) => extraArgsOfType(type, form, expected)),
  extraArgsRule({
    name: 'extra-args-of-choices',
    cel: NAMES_WITH_CHOICES.map(
      ({ name, choices }) => `(!('${name}' in self) || self['${name}'] in ${celStringList(choices)})`,
    ).join(' && '),
    isSatisfied: (name, value) => EXTRA_ARGS.get(name)?.choices?.includes(value) !== false,
    message: `in etcd.extraArgs, ${NAMES_WITH_CHOICES.map(({ name, choices }) => `${name} must be one of ${choices.join(', ')}`).join('; ')}: correct the value`,
  }),
  {
    name: 'extra-args-of-the-version',
    field: 'spec',
    cel: `!has(self.version) || !${celMatches('self.version', MINOR_5)} || !(${celHas('self.etcd.extraArgs')}) || ${celStringList(NAMES_NOT_IN_MINOR_5)}.all(name, !(name in self.etcd.extraArgs))`,
    isSatisfied: ({ spec }) =>
      !MINOR_5.test(spec.version ?? '') ||
      NAMES_NOT_IN_MINOR_5.every((name) => spec.etcd?.extraArgs?.[name] === undefined),
    message: `etcd 3.5 does not read ${NAMES_NOT_IN_MINOR_5.join(' and ')} from its configuration file: remove these options from etcd.extraArgs, or upgrade etcd first`,
  },
];

function extraArgsOfType(type: string, form: RegExp, expected: string): Rule<EtcdClusterSpec> {
  const names = NAMES.filter((name) => EXTRA_ARGS.get(name)?.type === type);
  return extraArgsRule({
    name: `extra-args-of-type-${type}`,
    cel: `self.all(name, !(name in ${celStringList(names)}) || ${celMatches('self[name]', form)})`,
    isSatisfied: (name, value) => !names.includes(name) || form.test(value),
    message: `in etcd.extraArgs, the value of ${names.join(', ')} must be ${expected}: correct the value`,
  });
}

function extraArgsRule(rule: {
  readonly name: string;
  readonly cel: string;
  readonly isSatisfied: (name: string, value: string) => boolean;
  readonly message: string;
}): Rule<EtcdClusterSpec> {
  return {
    ...rule,
    field: 'spec.etcd.extraArgs',
    isSatisfied: ({ spec }) =>
      Object.entries(spec.etcd?.extraArgs ?? {}).every(([name, value]) => rule.isSatisfied(name, value)),
  };
}
