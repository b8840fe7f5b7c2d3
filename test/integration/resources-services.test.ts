/** Tests the Services of a cluster on a dual-stack API server. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { clientService, peerService, withFamilyPolicy } from '../../src/resources/services.ts';
import { apply } from '../resources/apply-object.ts';
import { aResolvedSpec } from '../resources/resolved-spec-fixture.ts';
import { type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';

let server: RealApiServer;
let api: RealApiClient;
before(
  async () => {
    const serviceRanges = ['10.96.0.0/16', 'fd00:96::/112'];
    server = await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS), process.env, { serviceRanges });
    api = createRealApiClient(server);
  },
  { timeout: START_TIMEOUT_MS },
);
after(async () => {
  await api[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function servicesOf(name: string, spec: EtcdClusterSpec): Promise<readonly unknown[]> {
  const resolved = aResolvedSpec(spec, {}, { name, namespace: 'default' });
  return Promise.all([clientService(resolved), peerService(resolved)].map((each) => apply(api, each)));
}

describe('the Services of a cluster', () => {
  it('change from one IP family to both, and back', async () => {
    for (const [spec, families] of [
      [{}, ['IPv4']],
      [{ ipFamilyPolicy: 'PreferDualStack' }, ['IPv4', 'IPv6']],
      [{ ipFamilies: ['IPv4'] }, ['IPv4']],
      [{ ipFamilies: ['IPv4', 'IPv6'] }, ['IPv4', 'IPv6']],
      [{ ipFamilyPolicy: 'SingleStack' }, ['IPv4']],
    ] as const) {
      for (const service of await servicesOf('growing', spec)) {
        assert.deepEqual(valueAt(service, 'spec.ipFamilies'), families, JSON.stringify(spec));
      }
    }
  });

  it('return to one IP family when the spec no longer names any', async () => {
    const resolved = aResolvedSpec({}, {}, { name: 'shrinking', namespace: 'default' });
    for (const spec of [{ ipFamilyPolicy: 'PreferDualStack' }, { ipFamilies: ['IPv4', 'IPv6'] }] as const) {
      await servicesOf('shrinking', spec);
      for (const service of [clientService(resolved), peerService(resolved)]) {
        assert.deepEqual(valueAt(await apply(api, withFamilyPolicy(service)), 'spec.ipFamilies'), ['IPv4']);
      }
    }
  });

  it('can be IPv6-only, or have IPv6 as the primary family', async () => {
    for (const ipFamilies of [['IPv6'], ['IPv6', 'IPv4']] as const) {
      for (const service of await servicesOf(`six-${ipFamilies.length}`, { ipFamilies })) {
        assert.deepEqual(valueAt(service, 'spec.ipFamilies'), ipFamilies);
      }
    }
  });

  it('support a custom node port, load balancer class and source ranges for clients', async () => {
    const balancer = { loadBalancerClass: 'example.com/nlb', loadBalancerSourceRanges: ['192.0.2.0/24'] };
    for (const clientService of [
      { type: 'NodePort', nodePort: 32379 },
      { type: 'LoadBalancer', nodePort: 32380, ...balancer },
      { type: 'ClusterIP' },
      { type: 'LoadBalancer', loadBalancerClass: 'example.com/other' },
    ] as const) {
      const [service] = await servicesOf('outside', { clientService });
      const { nodePort, ...rest } = { nodePort: undefined, ...clientService };
      if (nodePort !== undefined) {
        assert.equal(valueAt(service, 'spec.ports.0.nodePort'), nodePort);
      }
      for (const [name, value] of Object.entries(rest)) {
        assert.deepEqual(valueAt(service, `spec.${name}`), value, name);
      }
    }
  });
});
