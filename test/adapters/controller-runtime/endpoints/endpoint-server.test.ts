import assert from 'node:assert/strict';
import type { AddressInfo } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import {
  type Endpoints,
  plainTextResponse,
  serveEndpoints,
} from '../../../../src/adapters/controller-runtime/endpoints/endpoint-server.ts';

const ENDPOINTS: Endpoints = {
  '/healthz': async () => plainTextResponse(200, 'ok\n'),
  '/broken': async () => {
    throw new Error('out of order');
  },
};

async function serve(t: TestContext, endpoints = ENDPOINTS): Promise<string> {
  const server = await serveEndpoints(endpoints, { host: '127.0.0.1', port: 0 });
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function request(url: string, method = 'GET'): Promise<readonly [number, string]> {
  const answer = await fetch(url, { method });
  return [answer.status, await answer.text()];
}

describe('the HTTP endpoints of the operator', () => {
  it('respond to GET and HEAD, and ignore the query string', async (t) => {
    const origin = await serve(t);
    assert.deepEqual(await request(`${origin}/healthz`), [200, 'ok\n']);
    assert.deepEqual(await request(`${origin}/healthz?verbose`), [200, 'ok\n']);
    assert.deepEqual(await request(`${origin}/healthz`, 'HEAD'), [200, '']);
  });

  it('send a body in pieces, and break the connection if a piece cannot be generated', async (t) => {
    function* pieces(fails: boolean): Iterable<string> {
      yield* ['one\n', '', 'two\n'];
      assert.ok(!fails);
    }
    const endpoint = (fails: boolean) => async () => ({ ...plainTextResponse(200, ''), body: pieces(fails) });
    const origin = await serve(t, { '/complete': endpoint(false), '/incomplete': endpoint(true) });
    await assert.rejects(request(`${origin}/incomplete`));
    assert.deepEqual(await request(`${origin}/complete`), [200, 'one\ntwo\n']);
    assert.deepEqual(await request(`${origin}/complete`, 'HEAD'), [200, '']);
  });

  it('forbid caching', async (t) => {
    const answer = await fetch(`${await serve(t)}/healthz`);
    assert.equal(answer.headers.get('cache-control'), 'no-store');
    await answer.text();
  });

  it('are listed in the 404 for an unknown path, including the names of Object methods', async (t) => {
    const origin = await serve(t);
    for (const path of ['/', '/metrics', '/toString', '/__proto__']) {
      const [status, body] = await request(`${origin}${path}`);
      assert.equal(status, 404);
      assert.ok(body.includes(`${path};`) && body.includes('/healthz, /broken'), body);
    }
  });

  it('reject other methods', async (t) => {
    const [status, body] = await request(`${await serve(t)}/healthz`, 'POST');
    assert.equal(status, 405);
    assert.match(body, /GET/);
  });

  it('return the error if a handler throws, without affecting other endpoints', async (t) => {
    const origin = await serve(t);
    assert.deepEqual(await request(`${origin}/broken`), [500, 'out of order\n']);
    assert.deepEqual(await request(`${origin}/healthz`), [200, 'ok\n']);
  });

  it('cannot be served on an address that is in use', async (t) => {
    const port = Number(new URL(await serve(t)).port);
    await assert.rejects(serveEndpoints(ENDPOINTS, { host: '127.0.0.1', port }), /EADDRINUSE/);
  });
});
