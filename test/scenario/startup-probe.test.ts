/**
 * Returns the HTTP status of the startup probe. After a success, the kubelet sends clients to etcd and may restart it.
 */
import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { PORTS, podAddressOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { whileDown } from './support/suspend-member.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

async function probe({ local, t }: Scenario, query = ''): Promise<number> {
  const host = podAddressOf(local().template.block, 0);
  const answer = await fetch(`http://${host}:${PORTS.agent}/started${query}`, { signal: t.signal });
  await answer.text();
  return answer.status;
}

test('F68: the startup probe fails while etcd waits at the gate, even if the previous etcd had started', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  assert.equal(await probe(scenario), 200);
  const occupant = createServer((socket) => socket.destroy());
  t.after(() => occupant.close());
  const host = podAddressOf(scenario.local().template.block, 0);
  await whileDown(scenario, 0, () => occupant.listen({ host, port: PORTS.metrics }));
  await scenario.journal.waitForLine(0, { reason: 'PortTaken' });
  assert.equal(await probe(scenario), 503);
  assert.equal(await probe(scenario, '?wait=1s'), 503);
  assert.equal(await probe(scenario, '?wait=soon'), 400);
  const waiting = probe(scenario, '?wait=60s');
  occupant.close();
  assert.equal(await waiting, 200);
  await waitUntilHealthy(scenario, 1);
  assert.equal(await probe(scenario), 200);
});

test('the startup probe succeeds if authentication was enabled manually and etcd rejects the agent', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const etcd = scenario.clients.of(scenario.clientUrl(0));
  await etcd.role('root').create();
  await (await etcd.user('root').create('secret')).addRole('root');
  await etcd.auth.authEnable();
  await assert.rejects(etcd.maintenance.status(), /user name is empty/);
  assert.equal(await probe(scenario), 200);
});
