/**
 * Fuzzes the agent's endpoints. Every request gets a response, invalid requests are rejected, and the server keeps
 * working.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { StatusPublisher } from '../../../src/agent/http/status-long-poll-publisher.ts';
import { createStatusServer } from '../../../src/agent/http/status-server.ts';
import { captureLog } from '../../support/captured-log.ts';
import fc from '../../support/fast-check.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aSelf } from '../../support/member-view-fixture.ts';

/** A few hundred requests over one connection take half a second. */
const RUNS = { numRuns: 300 } as const;

type Ask = (path: string) => Promise<{ readonly status: number; readonly body: string }>;

/** Starts a server. The ordinals that the agent dials are appended to `dialed`. */
async function served(t: TestContext, dialed: number[]): Promise<Ask> {
  const server = createStatusServer({
    board: new StatusPublisher(aSelf(), aManualClock()),
    registry: createAgentMetrics().registry,
    logger: captureLog().logger,
    isReady: async () => ({ ready: true, why: 'voter' }),
    canReach: async (ordinal) => {
      dialed.push(ordinal);
      return true;
    },
    hasStarted: async () => true,
    recheck: () => undefined,
    leave: () => assert.fail('unexpected call to the preStop hook'),
    signal: t.signal,
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.after(() => {
    agent.destroy();
    server.close();
    server.closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  return async (path) => {
    const asked = request({ host: '127.0.0.1', port, path, agent });
    asked.end();
    const [response] = await once(asked, 'response');
    return { status: response.statusCode, body: await text(response) };
  };
}

/** A query value, either raw (if HTTP allows it) or percent-encoded. */
const aValue = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 60 }).map((value) => encodeURIComponent(value.toWellFormed())),
  fc.stringMatching(/^[!"$%'-~]{0,60}$/),
  fc.integer().map(String),
  fc.double().map(String),
  fc.constantFrom('%', '%zz', '%00', '0x1', '1e0', '١', '+1', ' 1', '1s', '60s', '-0').map(encodeURI),
);

describe('an agent that receives arbitrary requests', () => {
  it('responds for any path', async (t) => {
    const ask = await served(t, []);
    const aPath = fc.stringMatching(/^[!-~]{0,80}$/).map((path) => `/${path}`);
    await fc.assert(
      fc.asyncProperty(aPath, async (path) => {
        const { status } = await ask(path);
        assert.ok([200, 400, 404].includes(status), `${status} for ${path}`);
      }),
      RUNS,
    );
  });

  it('accepts a valid wait parameter, and names an invalid value', async (t) => {
    const ask = await served(t, []);
    await fc.assert(
      fc.asyncProperty(aValue, aValue, async (since, wait) => {
        // The current ETag would block the request. The initial ETag is "0".
        const { status, body } = await ask(`/status?since=x${since}&wait=${wait}`);
        const given = new URLSearchParams(`wait=${wait}`).get('wait') ?? '';
        assert.equal(status, /^[0-9]{1,4}s?$/.test(given) ? 200 : 400, given);
        assert.ok(status === 400 ? body.startsWith('wait is "') : JSON.parse(body).etag === '0');
      }),
      RUNS,
    );
  });

  it('dials only a member that is named by a single digit', async (t) => {
    const dialed: number[] = [];
    const ask = await served(t, dialed);
    await fc.assert(
      fc.asyncProperty(fc.oneof(aValue, fc.nat({ max: 12 }).map(String)), async (value) => {
        dialed.length = 0;
        const { status } = await ask(`/reach?ordinal=${value}`);
        const given = new URLSearchParams(`ordinal=${value}`).get('ordinal') ?? '';
        assert.deepEqual(dialed, status === 200 ? [Number(given)] : []);
        assert.equal(status === 200, /^[0-8]$/.test(given));
      }),
      RUNS,
    );
  });
});
