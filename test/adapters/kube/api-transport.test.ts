/** The contract of a Kubernetes API call, over both HTTP clients: undici, and the agent's `node:http`. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { ApiResponse } from '../../../src/adapters/kube/api-transport.ts';
import { createHttpTransport } from '../../../src/adapters/kube/http-transport.ts';
import { createApiCaller } from '../../../src/agent/kubernetes/api-server-requests.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import { createHttpClient } from '../../../src/runtime/http-client.ts';
import { refusingOrigin, serveTcp } from '../../support/http-origin.ts';
import { aStatus, serveScriptedApi } from '../../support/scripted-api-server.ts';

type Call = (method: 'GET' | 'PUT', body?: string) => Promise<ApiResponse>;
type Open = (t: TestContext, server: string, readToken: () => string) => Call;

const TOKEN = 'the-token-of-a-service-account';
const OK = 'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}';

const CLIENTS: Readonly<Record<string, Open>> = {
  'the operator, the Jobs and the plugin': (t, server, readToken) => {
    const read = async () => ({ headers: { authorization: `Bearer ${readToken()}` }, tls: {} });
    const transport = createHttpTransport({ server, namespace: undefined, read });
    t.after(() => transport.close());
    const limits = { path: '/x', timeoutMs: 5_000, bodyBytesMax: 1024 * 1024 };
    return (method, body) =>
      transport.exchange(
        { method, ...limits, ...(body === undefined ? {} : { body, contentType: 'application/json' }) },
        t.signal,
      );
  },
  'the agent': (t, apiUrl, readToken) => {
    const http = createHttpClient();
    t.after(() => http.close());
    const readAccess = async () => ({ token: readToken() });
    const call = createApiCaller({ http, clock: systemClock, apiUrl, readAccess });
    return (method, body) => call(method, '/x', t.signal, body);
  },
};

/** Starts a server that answers the first request of each connection, and closes the connection on the second. */
async function closingOnReuse(
  t: TestContext,
  close: 'destroy' | 'resetAndDestroy',
): Promise<{ readonly origin: string; readonly methods: readonly string[] }> {
  const methods: string[] = [];
  const origin = await serveTcp(t, (socket) => {
    let requests = 0;
    socket.setEncoding('utf8').on('data', (text: string) => {
      methods.push(text.slice(0, 3));
      requests += 1;
      return requests === 1 ? socket.write(OK) : socket[close]();
    });
  });
  return { origin, methods };
}

/** Lets a client return its connection to the pool, so that the next call reuses the connection. */
async function warmUp(call: Call): Promise<void> {
  assert.equal((await call('GET')).kind, 'answered');
  await new Promise(setImmediate);
}

for (const [name, open] of Object.entries(CLIENTS)) {
  describe(`an API call of ${name}`, () => {
    it('sends JSON with the token, and returns the status and the body', async (t) => {
      const api = await serveScriptedApi(t);
      const pending = open(t, `${api.origin}/base`, () => TOKEN)('PUT', '{"é":1}');
      const visit = await api.next();
      const { authorization, accept, 'content-type': contentType } = visit.headers;
      assert.deepEqual(
        [visit.method, visit.path, visit.body, authorization, accept, contentType],
        ['PUT', '/base/x', '{"é":1}', `Bearer ${TOKEN}`, 'application/json', 'application/json'],
      );
      visit.answer(409, '{"a":1}');
      assert.partialDeepStrictEqual(await pending, { kind: 'answered', status: 409, body: '{"a":1}' });
    });

    for (const close of ['destroy', 'resetAndDestroy'] as const) {
      it(`repeats a GET if the server closes a reused connection (${close})`, async (t) => {
        const call = open(t, (await closingOnReuse(t, close)).origin, () => TOKEN);
        await warmUp(call);
        assert.partialDeepStrictEqual(await call('GET'), { kind: 'answered', status: 200 });
      });

      it(`never repeats a write, which may have been applied (${close})`, async (t) => {
        const { origin, methods } = await closingOnReuse(t, close);
        const call = open(t, origin, () => TOKEN);
        await warmUp(call);
        assert.equal((await call('PUT')).kind, 'unknown');
        assert.deepEqual(methods, ['GET', 'PUT']);
      });
    }

    it('does not repeat a GET if the server resets a new connection', async (t) => {
      let connections = 0;
      const origin = await serveTcp(t, (socket) => {
        connections += 1;
        socket.once('data', () => socket.resetAndDestroy());
      });
      assert.equal((await open(t, origin, () => TOKEN)('GET')).kind, 'unknown');
      assert.equal(connections, 1);
    });

    it('redacts the token that an error response quotes', async (t) => {
      const api = await serveScriptedApi(t);
      const pending = open(t, api.origin, () => TOKEN)('GET');
      (await api.next()).answer(403, aStatus(403, 'Forbidden', `no: Bearer ${TOKEN}, "${TOKEN}"`));
      const answer = await pending;
      assert.ok(answer.kind === 'answered');
      assert.equal(JSON.parse(answer.body).message, 'no: Bearer (token), "(token)"');
    });

    it('reads the token again after a 401, and retries only once', async (t) => {
      const api = await serveScriptedApi(t);
      const tokens = ['first', 'second'];
      const pending = open(t, api.origin, () => tokens.shift() ?? 'third')('PUT', '{}');
      for (const token of ['first', 'second']) {
        const visit = await api.next();
        assert.deepEqual([visit.headers.authorization, visit.body], [`Bearer ${token}`, '{}']);
        visit.answer(401, aStatus(401, 'Unauthorized'));
      }
      assert.partialDeepStrictEqual(await pending, { kind: 'answered', status: 401 });
    });

    it('reports a refused connection and an oversized response as unknown', async (t) => {
      const refused = await open(t, await refusingOrigin(), () => TOKEN)('GET');
      assert.match(refused.kind === 'unknown' ? refused.why : '', /refus/i);
      const api = await serveScriptedApi(t);
      const pending = open(t, api.origin, () => TOKEN)('GET');
      (await api.next()).answer(200, 'x'.repeat(1024 * 1024 + 1));
      assert.deepEqual(await pending, { kind: 'unknown', why: 'the response is larger than 1048576 bytes' });
    });
  });
}
