import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isAuthAnnounced } from '../../../../../src/cluster/desired-auth-state.ts';
import type { AuthResult } from '../../../../../src/operator/cluster/plan/cluster-plan.ts';
import { clusterPhase } from '../../../../../src/operator/cluster/status/cluster-status.ts';
import { authCondition } from '../../../../../src/operator/cluster/status/conditions/auth-condition.ts';
import { evaluateAllConditions } from '../../../../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../../support/observed-cluster-fixture.ts';

const secure = anObservedCluster(3)
  .withTls({ client: 'tls', peer: 'tls' })
  .withSpec({ security: { tls: {} } });
const withAuth = secure.withSpec({ security: { tls: {}, auth: { enabled: true } } });
const missing = {
  reason: 'SecretMissing',
  user: 'app',
  message: 'Secret a (of user app) does not exist',
} as const;
const unusable = {
  reason: 'PasswordUnusable',
  user: 'ops',
  message: 'Secret o (of user ops) has an empty password',
} as const;

type Case = readonly [
  situation: string,
  cluster: AnObservedCluster,
  result: AuthResult,
  verdict: string,
  message: RegExp,
];

const CASES: readonly Case[] = [
  ['it is disabled as the spec requests', secure, { kind: 'off' }, 'False AuthDisabled', /full access/],
  [
    'it is enabled as the spec requests',
    withAuth,
    { kind: 'on', problems: [], rootHasNoPassword: false },
    'True AuthEnabled',
    /is enabled.*matched the spec/,
  ],
  [
    'a password Secret is missing',
    withAuth,
    { kind: 'on', problems: [unusable, missing], rootHasNoPassword: false },
    'False SecretMissing',
    /^Secret o .* has an empty password; Secret a .* does not exist\. .*no user is removed/,
  ],
  [
    'passwords cannot be used',
    withAuth,
    { kind: 'on', problems: [unusable], rootHasNoPassword: false },
    'False PasswordUnusable',
    /empty password\./,
  ],
  [
    'root has no password',
    withAuth,
    { kind: 'on', problems: [], rootHasNoPassword: true },
    'False RootWithoutPassword',
    /root.*disable authentication, delete the user root, and enable/,
  ],
  [
    'it is waiting for TLS',
    withAuth,
    { kind: 'held' },
    'False AuthUnderWay',
    /restarted with its certificates/,
  ],
  [
    'more changes are pending',
    withAuth,
    { kind: 'unfinished' },
    'False AuthUnderWay',
    /^Updating users and roles/,
  ],
  [
    'etcd does not respond',
    withAuth,
    { kind: 'delayed', why: 'no leader' },
    'False AuthDelayed',
    /users and roles \(no leader\).*retrying/,
  ],
  [
    'etcd does not respond while authentication is being disabled',
    secure,
    { kind: 'delayed', why: 'no leader' },
    'False AuthDelayed',
    /disable authentication \(no leader\).*retrying.*TLS stays/,
  ],
  [
    'the operator may not read Secrets',
    withAuth,
    { kind: 'blocked', problem: { reason: 'SecretsForbidden', message: 'Let it.' } },
    'False SecretsForbidden',
    /^Let it\.$/,
  ],
];

describe('the AuthReady condition', () => {
  for (const [situation, { observed }, result, verdict, pattern] of CASES) {
    it(`is ${verdict} when ${situation}, and the cluster is Ready only if authentication matches the spec`, () => {
      const { status, reason, message, matchesSpec: matches } = authCondition(observed, result);
      assert.equal(`${status} ${reason}`, verdict);
      assert.match(message, pattern);
      const plan = { ...anObservedCluster(3).plan, auth: result };
      const findings = evaluateAllConditions(observed, plan);
      const ready = findings.find(({ type }) => type === 'Ready');
      assert.equal(matches, ['AuthEnabled', 'AuthDisabled'].includes(reason));
      assert.deepEqual([ready?.status, ready?.reason], matches ? ['True', 'AsWanted'] : ['False', reason]);
      assert.equal(clusterPhase(observed, plan, findings), 'Running', 'the members match the spec');
    });
  }

  it('counts as announced once the status shows that authentication is being enabled', () => {
    const conditionsOf = ({ status }: AnObservedCluster) => ({ conditions: status.conditions ?? [] });
    assert.equal(isAuthAnnounced(secure.unwritten().observed), false);
    assert.equal(isAuthAnnounced(anObservedCluster(3).written().observed), false);
    assert.equal(isAuthAnnounced(withAuth.withStatusFields(conditionsOf(withAuth)).observed), true);
  });
});
