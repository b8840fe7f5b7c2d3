import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BACKUP_RULES, BACKUP_TRANSITIONS } from '../../src/api/validation/backup-rules.ts';
import { CLUSTER_RULES, CLUSTER_TRANSITIONS } from '../../src/api/validation/cluster-rules.ts';
import {
  type KindRules,
  validateRequest,
  validateScaleRequest,
} from '../../src/api/validation/evaluate-admission-rules.ts';
import { RESTORE_RULES, RESTORE_TRANSITIONS } from '../../src/api/validation/restore-rules.ts';
import { findViolatedRule, type Rule, type Transition } from '../../src/api/validation/rule-definition.ts';
import { KIND_RULES } from '../../src/api/validation/rules-by-resource-kind.ts';
import { isClientTlsOn, isPeerTlsOn } from '../../src/api/validation/security-rules.ts';
import { BACKUP_CASES, BACKUP_CHANGES } from './backup-cases.ts';
import { CLUSTER_CASES, CLUSTER_CHANGES } from './cluster-cases.ts';
import { REQUEST_CASES } from './request-cases.ts';
import { RESTORE_CASES, RESTORE_CHANGES } from './restore-cases.ts';
import type { RuleCase, TransitionCase } from './rule-case.ts';

describeRules('EtcdCluster', CLUSTER_RULES, CLUSTER_CASES, CLUSTER_TRANSITIONS, CLUSTER_CHANGES);
describeRules('EtcdBackup', BACKUP_RULES, BACKUP_CASES, BACKUP_TRANSITIONS, BACKUP_CHANGES);
describeRules('EtcdRestore', RESTORE_RULES, RESTORE_CASES, RESTORE_TRANSITIONS, RESTORE_CHANGES);

function describeRules<Spec>(
  kind: string,
  rules: readonly Rule<Spec>[],
  cases: readonly RuleCase<Spec>[],
  transitions: readonly Transition<Spec>[],
  changes: readonly TransitionCase<Spec>[],
): void {
  describe(`the rules of an ${kind}`, () => {
    for (const { title, breaks, object } of cases) {
      it(`${breaks === undefined ? 'accept' : `reject with ${breaks}:`} ${title}`, () => {
        const violated = rules.filter((rule) => !rule.isSatisfied(object)).map(({ name }) => name);
        assert.deepEqual(violated, breaks === undefined ? [] : [breaks]);
        assert.equal(findViolatedRule(rules, object)?.name, breaks);
      });
    }

    for (const { title, breaks, before, next } of changes) {
      it(`${breaks === undefined ? 'accept' : `reject with ${breaks}:`} ${title}`, () => {
        const violated = transitions
          .filter((rule) => !rule.isSatisfied(next, before))
          .map(({ name }) => name);
        assert.deepEqual(violated, breaks === undefined ? [] : [breaks]);
        assert.equal(transitions.find((each) => !each.isSatisfied(next, before))?.name, breaks);
      });
    }

    it('each have a case that violates them', () => {
      const violated = new Set([...cases, ...changes].map(({ breaks }) => breaks));
      const own = rules.filter(({ cel, field }) => cel !== undefined && !field.includes('clusterTemplate'));
      const missing = [...own, ...transitions].filter(({ name }) => !violated.has(name));
      assert.deepEqual(
        missing.map(({ name }) => name),
        [],
      );
    });

    it('use only CEL functions that Kubernetes 1.25 supports', () => {
      const known = [
        'all',
        'contains',
        'double',
        'exists',
        'filter',
        'find',
        'findAll',
        'getHours',
        'has',
        'indexOf',
        'matches',
        'size',
        'startsWith',
        'substring',
        'timestamp',
        'type',
      ];
      const used = [...rules, ...transitions].flatMap(({ cel = '' }) =>
        [...withoutStrings(cel).matchAll(/([a-zA-Z_]+)\(/g)].map((match) => match[1] ?? ''),
      );
      assert.deepEqual(
        [...new Set(used)].filter((name) => !known.includes(name)),
        [],
      );
    });

    it('have a one-line message of at least 40 characters', () => {
      for (const { name, message } of [...rules, ...transitions]) {
        assert.match(message, /^[^\n]{40,}$/, name);
      }
    });
  });
}

describe('the admission request rules', () => {
  for (const { title, kind, breaks, isScale, request } of REQUEST_CASES) {
    it(`${breaks === undefined ? 'accept' : `reject with ${breaks}:`} ${title}`, () => {
      const rules = KIND_RULES[kind] as KindRules<unknown>;
      const refusal = isScale ? validateScaleRequest(rules, request) : validateRequest(rules, request);
      assert.equal(refusal?.name, breaks);
    });
  }

  it('each have a case that violates them, and a one-line message of at least 40 characters', () => {
    const violated = new Set(REQUEST_CASES.map(({ breaks }) => breaks));
    for (const { name, message } of KIND_RULES.EtcdCluster.requests) {
      assert.ok(violated.has(name), name);
      assert.match(message, /^[^\n]{40,}$/, name);
    }
  });
});

describe('an invalid object that predates a rule', () => {
  const even = (size: number, pause = false) => ({
    metadata: { name: 'demo', namespace: 'here' },
    spec: { size, pause },
  });
  const violatedRule = (next: number, before: number) =>
    validateRequest(KIND_RULES.EtcdCluster, { next: even(next, true), before: even(before), limits: {} })
      ?.name;

  it('can be updated or fixed, but not changed to another invalid value', () => {
    assert.deepEqual(
      [violatedRule(4, 4), violatedRule(5, 4), violatedRule(6, 4)],
      [undefined, undefined, 'odd-size'],
    );
  });

  it('can be updated although its volumes are now too small, but cannot be made worse', () => {
    const small = (size: string, quotaBackendBytes: string, members = 3) => ({
      metadata: { name: 'demo', namespace: 'here' },
      spec: { size: members, storage: { size }, etcd: { quotaBackendBytes } },
    });
    const violatedRule = (next: ReturnType<typeof small>) =>
      validateRequest(KIND_RULES.EtcdCluster, { next, before: small('256Mi', '100Mi'), limits: {} })?.name;
    assert.equal(violatedRule(small('256Mi', '100Mi', 5)), undefined);
    assert.equal(violatedRule(small('300Mi', '100Mi')), undefined);
    assert.equal(violatedRule(small('256Mi', '101Mi')), 'quota-stays-fitting');
  });
});

describe('a cross-namespace reference', () => {
  const metadata = { name: 'demo', namespace: 'here' };

  it('is rejected in a backup', () => {
    const spec = { clusterName: 'demo', storageType: 'S3', s3: { bucket: 'backups' } } as const;
    const violatedRule = (clusterNamespace: string) =>
      findViolatedRule(BACKUP_RULES, { metadata, spec: { ...spec, clusterNamespace } })?.name;
    assert.equal(violatedRule('there'), 'same-namespace');
    assert.equal(violatedRule('here'), undefined);
  });

  it('is rejected in a restore', () => {
    const spec = { clusterName: 'demo', backupName: 'nightly' };
    const violatedRule = (backupNamespace: string) =>
      findViolatedRule(RESTORE_RULES, { metadata, spec: { ...spec, backupNamespace } })?.name;
    assert.equal(violatedRule('there'), 'same-namespace');
    assert.equal(violatedRule('here'), undefined);
  });
});

describe('TLS', () => {
  it('is disabled if the spec does not set it', () => {
    assert.deepEqual([isClientTlsOn(undefined), isPeerTlsOn({})], [false, false]);
  });

  it('is enabled for clients and peers by default, and can be disabled for either', () => {
    const bothOf = (tls: object) => [isClientTlsOn({ tls }), isPeerTlsOn({ tls })];
    assert.deepEqual(bothOf({}), [true, true]);
    assert.deepEqual(bothOf({ enabled: false }), [false, false]);
    assert.deepEqual(bothOf({ clientTLSEnabled: false }), [false, true]);
    assert.deepEqual(bothOf({ peerTLSEnabled: false }), [true, false]);
  });
});

function withoutStrings(cel: string): string {
  return cel.replace(/'(\\.|[^'\\])*'/g, "''");
}
