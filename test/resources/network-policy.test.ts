/** Checks which Pods can reach which member ports under the rendered NetworkPolicy. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { INSTALL_FILE } from '../../scripts/chart/render-install.ts';
import { networkPolicies } from '../../src/resources/network-policy.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import { PORTS } from '../../src/resources/ports.ts';
import type { NetworkPod } from '../../src/resources/read/evaluate-network-policies.ts';
import type { ResolvedSpec } from '../../src/resources/resolved-spec.ts';
import fc from '../support/fast-check.ts';
import { isTrafficAllowed } from '../support/network-policy-evaluator.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { aResolvedSpec, TLS } from './resolved-spec-fixture.ts';

const OPERATOR = 'quorate-system';
const SPEC = { security: { networkPolicy: true } };
const SETTINGS = {
  operator: {
    namespace: OPERATOR,
    labels: { 'app.kubernetes.io/name': 'quorate', 'app.kubernetes.io/component': 'operator' },
  },
};

function memberOf(resolved: ResolvedSpec): NetworkPod {
  return { namespace: resolved.namespace ?? '', labels: podTemplate(resolved).metadata.labels };
}

/** Returns the operator Pod as the chart renders it. */
function operatorPod(): NetworkPod {
  const text = readFileSync(join(import.meta.dirname, '..', '..', INSTALL_FILE), 'utf8');
  const deployment = parseAllDocuments(text)
    .map((each): unknown => each.toJS())
    .find((each) => valueAt(each, 'kind') === 'Deployment');
  return { namespace: OPERATOR, labels: Object(valueAt(deployment, 'spec.template.metadata.labels')) };
}

const PLAIN = aResolvedSpec(SPEC, SETTINGS);
const MEMBER = memberOf(PLAIN);
const PODS = {
  'another member': memberOf(aResolvedSpec({ ...SPEC, version: '3.7.3' }, SETTINGS)),
  'the operator': operatorPod(),
  'a member of another cluster': memberOf(aResolvedSpec(SPEC, SETTINGS, { name: 'other' })),
  'a member of a cluster with the same name in another namespace': memberOf(
    aResolvedSpec(SPEC, SETTINGS, { namespace: 'elsewhere' }),
  ),
  'a Pod with the operator’s labels in another namespace': { ...operatorPod(), namespace: 'shop' },
  'another Pod of the operator’s namespace': { namespace: OPERATOR, labels: {} },
  'a Pod of the cluster that is not a member': {
    ...MEMBER,
    labels: { ...MEMBER.labels, 'app.kubernetes.io/component': 'backup' },
  },
  'any other Pod': { namespace: 'shop', labels: { app: 'shop' } },
} as const satisfies Readonly<Record<string, NetworkPod>>;

type ClientName = keyof typeof PODS;

const PUBLIC_PORTS = [PORTS.client, PORTS.metrics, PORTS.agentMetrics];
const AGENT_PORTS = [PORTS.agent, PORTS.agentTls];
const REACHED: Readonly<Record<ClientName, readonly number[]>> = {
  'another member': [...PUBLIC_PORTS, PORTS.peer, ...AGENT_PORTS],
  'the operator': [...PUBLIC_PORTS, ...AGENT_PORTS],
  'a member of another cluster': PUBLIC_PORTS,
  'a member of a cluster with the same name in another namespace': PUBLIC_PORTS,
  'a Pod with the operator’s labels in another namespace': PUBLIC_PORTS,
  'another Pod of the operator’s namespace': PUBLIC_PORTS,
  'a Pod of the cluster that is not a member': PUBLIC_PORTS,
  'any other Pod': PUBLIC_PORTS,
};

/** Every port of a member, and one port that members do not use. */
const ALL_PORTS = [...Object.values(PORTS), 22];

function reachedBy(client: NetworkPod, resolved: ResolvedSpec): readonly number[] {
  const policies = networkPolicies(resolved);
  return ALL_PORTS.filter((port) => isTrafficAllowed(policies, client, memberOf(resolved), port));
}

const sorted = (ports: readonly number[]): readonly number[] => ports.toSorted();

describe('the NetworkPolicy of a cluster', () => {
  for (const client of Object.keys(PODS) as ClientName[]) {
    it(`lets ${client} reach ${sorted(REACHED[client]).join(', ')} and no other port`, () => {
      assert.deepEqual(
        sorted(reachedBy(PODS[client], aResolvedSpec(SPEC, SETTINGS, {}, TLS))),
        sorted(REACHED[client]),
      );
      assert.deepEqual(sorted(reachedBy(PODS[client], PLAIN)), sorted(REACHED[client]));
    });
  }

  it('lets only members reach the agents if the operator’s Pods are unknown', () => {
    const resolved = aResolvedSpec(SPEC, { operator: undefined }, {}, TLS);
    assert.deepEqual(sorted(reachedBy(PODS['the operator'], resolved)), sorted(PUBLIC_PORTS));
    assert.deepEqual(sorted(reachedBy(PODS['another member'], resolved)), sorted(REACHED['another member']));
  });

  it('opens the peer and agent ports to no labels other than those of a member', () => {
    const label = fc.stringMatching(/^[a-z]{1,5}(\.io\/[a-z]{1,5})?$/);
    const known = fc.constantFrom(...Object.keys(MEMBER.labels));
    const value = fc.oneof(label, fc.constantFrom(...Object.values(MEMBER.labels)));
    const labels = fc.dictionary(fc.oneof(label, known), value, { maxKeys: 6, noNullPrototype: true });
    const namespace = fc.constantFrom('shop', 'elsewhere', OPERATOR);
    const { matchLabels = {} } = networkPolicies(PLAIN)[0]?.spec.podSelector ?? {};
    fc.assert(
      fc.property(namespace, labels, (place, podLabels) => {
        const isMember =
          place === 'shop' &&
          Object.entries(matchLabels).every(([name, expected]) => podLabels[name] === expected);
        const reached = reachedBy({ namespace: place, labels: podLabels }, PLAIN);
        assert.deepEqual(
          sorted(reached),
          sorted(isMember ? [...PUBLIC_PORTS, PORTS.peer, ...AGENT_PORTS] : PUBLIC_PORTS),
        );
      }),
    );
  });

  it('applies only to the members of its own cluster', () => {
    const policies = networkPolicies(PLAIN);
    for (const other of [
      'a member of another cluster',
      'a member of a cluster with the same name in another namespace',
      'any other Pod',
    ] as const) {
      assert.ok(isTrafficAllowed(policies, PODS['any other Pod'], PODS[other], PORTS.peer), other);
    }
  });
});
