import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { evaluateTraffic } from '../../../src/resources/read/evaluate-network-policies.ts';
import { isTrafficAllowed } from '../../support/network-policy-evaluator.ts';

const web = { namespace: 'a', labels: { app: 'web' }, portNames: { http: 80 } };
const friend = { namespace: 'a', labels: { app: 'friend' } };
const stranger = { namespace: 'b', labels: { app: 'friend' } };

function aPolicy(spec: object): unknown {
  const podSelector = { matchLabels: { app: 'web' } };
  return {
    kind: 'NetworkPolicy',
    metadata: { namespace: 'a' },
    spec: { podSelector, policyTypes: ['Ingress'], ...spec },
  };
}
const ports = [{ port: 80, protocol: 'TCP' }];

describe('NetworkPolicy evaluation', () => {
  it('allows all traffic if no policy selects the Pod', () => {
    assert.ok(isTrafficAllowed([], stranger, web, 22));
    assert.ok(isTrafficAllowed([aPolicy({ policyTypes: ['Egress'] })], stranger, web, 22));
    assert.ok(isTrafficAllowed([aPolicy({})], web, friend, 22));
  });

  it('denies all traffic if a policy selects the Pod and has no rules', () => {
    assert.ok(!isTrafficAllowed([aPolicy({})], friend, web, 80));
  });

  it('allows traffic that any one policy allows', () => {
    const from = [{ podSelector: { matchLabels: { app: 'friend' } } }];
    const policies = [aPolicy({}), aPolicy({ ingress: [{ from, ports }] })];
    assert.ok(isTrafficAllowed(policies, friend, web, 80));
    assert.ok(!isTrafficAllowed(policies, friend, web, 81));
    assert.ok(
      !isTrafficAllowed(policies, stranger, web, 80),
      'a podSelector applies only to the policy’s namespace',
    );
  });

  it('matches by namespace if a peer has a namespaceSelector', () => {
    const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': 'b' } };
    const policy = aPolicy({ ingress: [{ from: [{ namespaceSelector }], ports }] });
    assert.ok(isTrafficAllowed([policy], stranger, web, 80));
    assert.ok(!isTrafficAllowed([policy], friend, web, 80));
  });

  it('requires both egress and ingress to allow the traffic, and resolves named ports', () => {
    const named = [{ port: 'http', protocol: 'TCP' }];
    const out = { ...Object(aPolicy({ policyTypes: ['Egress'], egress: [{ ports: named }] })) };
    out.spec = { ...out.spec, podSelector: { matchLabels: { app: 'friend' } } };
    assert.ok(isTrafficAllowed([out], friend, web, 80));
    assert.ok(!isTrafficAllowed([out], friend, web, 22));
    assert.ok(!isTrafficAllowed([out, aPolicy({})], friend, web, 80));
  });

  const withApp = (operator: string) => ({
    from: [{ podSelector: { matchExpressions: [{ key: 'app', operator, values: ['friend'] }] } }],
  });
  for (const [rule, verdict] of [
    [{}, 'allowed'],
    [{ from: [], ports: [{ port: 70, endPort: 90 }] }, 'allowed'],
    [{ ports: [{ port: 80, protocol: 'UDP' }] }, 'denied'],
    [withApp('In'), 'allowed'],
    [withApp('NotIn'), 'denied'],
    [{ from: [{ ipBlock: { cidr: '10.0.0.0/8' } }] }, 'unknown'],
    [{ from: [{ namespaceSelector: { matchLabels: { team: 'shop' } } }] }, 'unknown'],
  ] as const) {
    it(`is ${verdict} for the rule ${JSON.stringify(rule)}`, () => {
      assert.equal(
        evaluateTraffic([Object(aPolicy({ ingress: [rule] }))], { from: friend, to: web, port: 80 }),
        verdict,
      );
    });
  }
});
