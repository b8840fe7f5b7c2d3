import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { fullListener } from '../support/full-listener.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { PRODUCT_SOURCES } from '../support/run-program.ts';

type Variables = Readonly<Record<string, string>>;

/** Returns all variables that an agent needs, with dedicated addresses and a dedicated volume. */
async function someVariables(t: TestContext): Promise<Variables> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-agent-'));
  const addresses = await claimLoopbackAddresses();
  t.after(async () => {
    await addresses[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true });
  });
  return {
    QUORATE_CLUSTER: 'demo',
    QUORATE_NAMESPACE: 'default',
    QUORATE_SERVICE: 'demo-peer',
    QUORATE_POD_NAME: 'demo-0',
    QUORATE_POD_UID: 'pod-0',
    QUORATE_POD_IP: addresses.of(0),
    QUORATE_HOST_TEMPLATE: `${addresses.prefix}1{ordinal}`,
    QUORATE_ETCD_VERSION: '3.6.16',
    QUORATE_VOLUME: directory,
    QUORATE_GATE: join(directory, 'run', 'etcd.yaml'),
    QUORATE_DNS_SERVERS: `${addresses.of(9)}:5353`,
    QUORATE_API_URL: `http://${addresses.of(9)}:16443`,
  };
}

/** Runs `quorate agent`, and sends SIGTERM when its log first matches `until`. */
async function runAgent(
  t: TestContext,
  variables: Variables,
  until = /./,
): Promise<{ code: number; said: string; logged: string }> {
  const agent = spawn(process.execPath, [PRODUCT_SOURCES, 'agent'], {
    env: { PATH: process.env['PATH'], ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
    signal: t.signal,
    killSignal: 'SIGKILL',
  });
  agent.on('error', () => {});
  let logged = '';
  agent.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    const before = logged;
    logged += chunk;
    if (!until.test(before) && until.test(logged)) {
      agent.kill('SIGTERM');
    }
  });
  const [stderr, [code]] = await Promise.all([text(agent.stderr), once(agent, 'exit')]);
  return { code, said: stderr, logged };
}

describe('quorate agent', () => {
  it('exits with 0 on SIGTERM', async (t) => {
    const { code, said: stderr, logged } = await runAgent(t, await someVariables(t));
    assert.deepEqual([code, stderr], [0, '']);
    assert.match(logged, /"msg":"agent started"/);
  });

  it('exits before its grace period ends even if packets to etcd are dropped', async (t) => {
    const variables = await someVariables(t);
    await fullListener(t, variables['QUORATE_POD_IP'] ?? '', 2379);
    // By its first decision, the agent has queried etcd.
    const { code, said: stderr } = await runAgent(t, variables, /"decision"/);
    assert.deepEqual([code, stderr], [0, '']);
  });

  it('exits with 2 and prints one sentence for each configuration problem', async (t) => {
    const variables = {
      ...(await someVariables(t)),
      QUORATE_POD_NAME: 'demo-9',
      QUORATE_ETCD_VERSION: '2.0.0',
    };
    const { code, said: stderr } = await runAgent(t, variables);
    assert.equal(code, 2);
    assert.deepEqual(stderr.split('\n'), [
      'quorate agent: CONFIG_INVALID: QUORATE_POD_NAME is "demo-9"; it must be demo-0 to demo-8.',
      'quorate agent: CONFIG_INVALID: QUORATE_ETCD_VERSION is "2.0.0"; it must be a release of etcd 3.5, 3.6, 3.7, such as 3.6.16.',
      '',
    ]);
  });

  it('exits with 1, and is not kept alive by its gate, if its port is in use', async (t) => {
    const variables = await someVariables(t);
    const host = variables['QUORATE_POD_IP'];
    const occupant = createServer().listen({ host, port: 2382 });
    await once(occupant, 'listening');
    t.after(() => occupant.close());
    const { code, said: stderr } = await runAgent(t, variables);
    assert.equal(code, 1);
    assert.match(
      stderr,
      /cannot listen on 127\.[0-9.]+:2382 .*EADDRINUSE.*set QUORATE_AGENT_PORT.*\(ADDRESS_IN_USE\)\n$/,
    );
  });

  it('exits with 1 if it cannot create its gate', async (t) => {
    const variables = await someVariables(t);
    const file = join(variables['QUORATE_VOLUME'] ?? '', 'a-file');
    writeFileSync(file, '');
    const { code, said: stderr } = await runAgent(t, { ...variables, QUORATE_GATE: join(file, 'etcd.yaml') });
    assert.equal(code, 1);
    assert.match(stderr, /a-file\/etcd\.yaml \(E[A-Z]+:.*set QUORATE_GATE .*\(GATE_UNUSABLE\)\n$/);
  });
});
