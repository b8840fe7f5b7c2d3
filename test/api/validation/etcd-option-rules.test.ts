import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ETCD_OPTION_RULES } from '../../../src/api/validation/etcd-option-rules.ts';
import { findViolatedRule } from '../../../src/api/validation/rule-definition.ts';
import { EXTRA_ARGS, extraEntryOf } from '../../../src/model/etcd-extra-args.ts';

const VALUES = [
  'true',
  'false',
  'yes',
  '0',
  '42',
  '-1',
  '1.5',
  '500ms',
  '1m30s',
  '1d',
  'info',
  'TLS1.3',
  'a,b',
  'a\nb',
  '',
  ' ',
];

describe('the extraArgs rules', () => {
  for (const [version, minor] of [
    ['3.5.35', 5],
    ['3.6.16', 6],
  ] as const) {
    it(`accept exactly the options that the agent can render for etcd ${version}`, () => {
      for (const name of [...EXTRA_ARGS.keys(), 'data-dir', 'no-such-option']) {
        for (const value of VALUES) {
          const object = {
            metadata: { name: 'demo' },
            spec: { version, etcd: { extraArgs: { [name]: value } } },
          };
          const isRejected = 'refused' in extraEntryOf(name, value, minor);
          assert.equal(
            findViolatedRule(ETCD_OPTION_RULES, object) !== undefined,
            isRejected,
            `${name}=${value}`,
          );
        }
      }
    });
  }
});
