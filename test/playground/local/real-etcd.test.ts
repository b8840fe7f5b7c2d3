import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../src/model/etcd-version.ts';
import { installDeps, isInstallProblem } from '../../../src/playground/install/etcd-binaries.ts';
import { findEtcd } from '../../../src/playground/install/find-etcd.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { aLocalCluster } from '../../support/local-cluster-fixture.ts';

async function etcdPath(signal: AbortSignal): Promise<string> {
  const version = parseEtcdVersion(DEFAULT_ETCD_VERSION);
  assert.ok(version);
  const found = await findEtcd(
    version,
    installDeps(process.env, () => undefined),
    signal,
  );
  assert.ok(!isInstallProblem(found), 'run `quorate etcd install` first');
  return found.etcd;
}

/** Calls etcd's JSON gateway, and retries until it responds. */
async function callGateway(
  clientUrl: string,
  path: string,
  body: object,
  signal: AbortSignal,
): Promise<unknown> {
  for (;;) {
    try {
      const response = await fetch(`${clientUrl}${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
        signal,
      });
      if (response.ok) {
        return response.json();
      }
    } catch {
      // etcd is not listening yet.
    }
    signal.throwIfAborted();
    await pause(20, signal);
  }
}

describe('a real etcd in a Pod', () => {
  it('starts at the gate and finds its data again in the next Pod', async (t) => {
    const { cluster } = await aLocalCluster(t, { etcdPath: await etcdPath(t.signal) });
    const [member] = (await cluster.snapshot()).members;
    const clientUrl = member?.clientUrl ?? '';
    const key = Buffer.from('key').toString('base64');
    const value = Buffer.from('value').toString('base64');
    await callGateway(clientUrl, '/v3/kv/put', { key, value }, t.signal);
    await cluster.deletePod(0);
    const answer = await callGateway(clientUrl, '/v3/kv/range', { key }, t.signal);
    assert.deepEqual((answer as { kvs: readonly { value: string }[] }).kvs[0]?.value, value);
  });
});
