import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import type { ApiCredentials } from '../../../src/adapters/kube/api-credentials.ts';
import type { ApiRequest, ApiTransport } from '../../../src/adapters/kube/api-transport.ts';
import { createHttpTransport } from '../../../src/adapters/kube/http-transport.ts';
import { noResponseText } from '../../../src/runtime/http-response.ts';
import { refusingOrigin, serveHttp, serveTcp } from '../../support/http-origin.ts';
import { aStatus, serveScriptedApi } from '../../support/scripted-api-server.ts';

const GET: ApiRequest = { method: 'GET', path: '/x', timeoutMs: 5_000, bodyBytesMax: 1_000 };

function open(t: TestContext, server: string | ApiCredentials): ApiTransport {
  const plain = { namespace: undefined, read: async () => ({ headers: {}, tls: {} }) };
  const transport = createHttpTransport(typeof server === 'string' ? { server, ...plain } : server);
  t.after(() => transport.close());
  return transport;
}

/** Returns credentials that change after each 401. */
function renewable(server: string): ApiCredentials & { readonly reads: string[] } {
  const reads: string[] = [];
  return {
    server,
    namespace: undefined,
    reads,
    read: async (after) => {
      reads.push(after);
      const count = reads.filter((each) => each === 'refusal').length;
      return { headers: { authorization: `Bearer ${count}` }, tls: {} };
    },
  };
}

describe('the transport', () => {
  it('sends the request, and returns the status, the body and Retry-After', async (t) => {
    const api = await serveScriptedApi(t);
    const transport = open(t, api.origin);
    const request = {
      ...GET,
      method: 'POST',
      path: '/a?b=c',
      body: '{"d":1}',
      contentType: 'application/json',
    };
    const pending = transport.exchange({ ...request, method: 'POST' }, t.signal);
    const visit = await api.next();
    assert.deepEqual(
      [visit.method, visit.path, visit.query.get('b'), visit.body, visit.headers['content-type']],
      ['POST', '/a', 'c', '{"d":1}', 'application/json'],
    );
    visit.answer(429, '{}', { 'retry-after': '3600' });
    assert.deepEqual(await pending, { kind: 'answered', status: 429, retryAfterMs: 3_600_000, body: '{}' });
  });

  it('retries a 429 after its Retry-After delay, and no sooner', async (t) => {
    const api = await serveScriptedApi(t);
    const pending = open(t, api.origin).exchange(GET, t.signal);
    (await api.next()).answer(429, '{}', { 'retry-after': '1' });
    const refusedMs = performance.now();
    (await api.next()).answer(200, '{"it":"works"}');
    // Timers may fire a millisecond early.
    assert.ok(performance.now() - refusedMs >= 999);
    assert.deepEqual(await pending, { kind: 'answered', status: 200, body: '{"it":"works"}' });
  });

  it('keeps the base path of the server URL', async (t) => {
    const api = await serveScriptedApi(t);
    const pending = open(t, `${api.origin}/clusters/c-1`).exchange(GET, t.signal);
    const visit = await api.next();
    assert.equal(visit.path, '/clusters/c-1/x');
    visit.answer(200, '');
    await pending;
  });

  it('ignores the proxy variables, which are for the backup store', async (t) => {
    const proxy = await serveTcp(t, (socket) => socket.resetAndDestroy());
    const before = { ...process.env };
    t.after(() => {
      process.env = before;
    });
    Object.assign(process.env, { HTTP_PROXY: proxy, http_proxy: proxy, NO_PROXY: '', no_proxy: '' });
    const origin = await serveHttp(t, (_, response) => response.end('{}'));
    assert.equal((await open(t, origin).exchange(GET, t.signal)).kind, 'answered');
  });

  it('reuses connections', async (t) => {
    let sockets = 0;
    const origin = await serveTcp(t, (socket) => {
      sockets += 1;
      socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}'));
    });
    const transport = open(t, origin);
    for (let call = 0; call < 10; call++) {
      assert.equal((await transport.exchange(GET, t.signal)).kind, 'answered');
    }
    // A second connection may open while the first is still being returned to the pool.
    assert.ok(sockets <= 2, `${sockets} connections`);
  });

  it('does not block calls while watches are open', async (t) => {
    const api = await serveScriptedApi(t);
    const transport = open(t, api.origin);
    for (let watch = 0; watch < 20; watch++) {
      const opened = transport.stream(GET, t.signal);
      (await api.next()).beginWatch();
      assert.equal((await opened).kind, 'streaming');
    }
    const pending = transport.exchange(GET, t.signal);
    (await api.next()).answer(200, '{}');
    assert.equal((await pending).kind, 'answered');
  });

  it('retries once with new credentials after a 401', async (t) => {
    const api = await serveScriptedApi(t);
    const credentials = renewable(api.origin);
    const transport = open(t, credentials);
    const pending = transport.exchange({ ...GET, method: 'PUT', body: '{}' }, t.signal);
    const [first, second] = [await visitAnswering(401), await api.next()];
    second.answer(200, '{"ok":1}');
    assert.equal(first.headers.authorization, 'Bearer 0');
    assert.deepEqual([second.headers.authorization, second.body], ['Bearer 1', '{}']);
    assert.deepEqual(await pending, { kind: 'answered', status: 200, body: '{"ok":1}' });

    const again = transport.exchange(GET, t.signal);
    await visitAnswering(401);
    await visitAnswering(401);
    const answer = await again;
    assert.equal(answer.kind === 'answered' && answer.status, 401);

    async function visitAnswering(status: number) {
      const visit = await api.next();
      visit.answer(status, aStatus(status, 'Unauthorized'));
      return visit;
    }
  });

  it('opens new connections when the certificates change, and lets running requests finish', async (t) => {
    const api = await serveScriptedApi(t);
    let ca = 'one';
    const credentials = {
      server: api.origin,
      namespace: undefined,
      read: async () => ({ headers: {}, tls: { ca } }),
    };
    const transport = open(t, credentials);
    const slow = transport.exchange(GET, t.signal);
    const slowVisit = await api.next();
    ca = 'two';
    const pending = transport.exchange(GET, t.signal);
    (await api.next()).answer(200, '{}');
    assert.equal((await pending).kind, 'answered');
    slowVisit.answer(200, '{"slow":1}');
    assert.deepEqual(await slow, { kind: 'answered', status: 200, body: '{"slow":1}' });
  });
});

describe('transport failures', () => {
  it('reports why there is no response', async (t) => {
    const refused = await open(t, await refusingOrigin()).exchange(GET, t.signal);
    assert.match(refused.kind === 'unknown' ? refused.why : '', /ECONNREFUSED/);
    const reset = await serveTcp(t, (socket) => socket.resetAndDestroy());
    const broken = await open(t, reset).exchange(GET, t.signal);
    assert.match(broken.kind === 'unknown' ? broken.why : '', /\w/);
    const failing = {
      server: reset,
      namespace: undefined,
      read: () => Promise.reject(new Error('no token')),
    };
    assert.deepEqual(await open(t, failing).exchange(GET, t.signal), { kind: 'unknown', why: 'no token' });
  });

  it('never includes its token in an error', async (t) => {
    const token = 'the-token-of-an-operator';
    const servers = [
      await refusingOrigin(),
      await serveTcp(t, (socket) => socket.resetAndDestroy()),
      await serveTcp(t, (socket) => socket.end('no HTTP at all')),
      await serveTcp(t),
    ];
    for (const server of servers) {
      for (const authorization of [`Bearer ${token}`, `Bearer ${token}\n`, `Bearer ${token}\u{1F511}`]) {
        const read = async () => ({ headers: { authorization }, tls: {} });
        const transport = open(t, { server, namespace: undefined, read });
        const request = { ...GET, timeoutMs: 200 };
        const answers = [
          await transport.exchange(request, t.signal),
          await transport.stream(request, t.signal),
        ];
        for (const answer of answers) {
          assert.ok(answer.kind === 'unknown' && answer.why !== '');
          assert.ok(!answer.why.includes(token), answer.why);
        }
      }
    }
  });

  it('redacts its token from an error response', async (t) => {
    const api = await serveScriptedApi(t);
    const token = 'the-token-of-an-operator';
    const read = async () => ({ headers: { authorization: `Bearer ${token}` }, tls: {} });
    const transport = open(t, { server: api.origin, namespace: undefined, read });
    const quoted = { kind: 'Status', reason: 'Forbidden', message: `no: Bearer ${token}, "${token}"` };
    for (const ask of [transport.exchange, transport.stream]) {
      const pending = ask(GET, t.signal);
      (await api.next()).answer(403, quoted);
      const answer = await pending;
      assert.ok(answer.kind === 'answered' && answer.status === 403);
      assert.match(answer.body, /no: Bearer \(token\)/);
      assert.ok(!answer.body.includes(token), answer.body);
    }
  });

  it('times out', async (t) => {
    const unresponsive = await serveTcp(t);
    const timedOut = { kind: 'unknown', why: noResponseText(new DOMException('', 'TimeoutError')) };
    assert.deepEqual(await open(t, unresponsive).exchange({ ...GET, timeoutMs: 20 }, t.signal), timedOut);
    assert.deepEqual(await open(t, unresponsive).stream({ ...GET, timeoutMs: 20 }, t.signal), timedOut);
    const trickling = await serveTcp(t, (socket) =>
      socket.write('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n{'),
    );
    assert.deepEqual(await open(t, trickling).exchange({ ...GET, timeoutMs: 20 }, t.signal), timedOut);
  });

  it('times out while connecting, and closes the connection when it is closed', async (t) => {
    for (const scheme of [undefined, 'http', 'https', 'socks5']) {
      const accepted = Promise.withResolvers<Socket>();
      const { host } = new URL(await serveTcp(t, (socket) => accepted.resolve(socket.resume())));
      const transport = open(t, {
        server: `https://${host}`,
        proxy: scheme && `${scheme}://${host}`,
        namespace: undefined,
        read: async () => ({ headers: {}, tls: { ca: '' } }),
      });
      const answer = await transport.exchange({ ...GET, timeoutMs: 200 }, t.signal);
      assert.deepEqual(answer, { kind: 'unknown', why: 'no answer in time' });
      const closed = once(await accepted.promise, 'close', { signal: AbortSignal.timeout(5_000) });
      await transport.close();
      await closed;
    }
  });

  it('limits the size of a response', async (t) => {
    const api = await serveScriptedApi(t);
    const pending = open(t, api.origin).exchange(GET, t.signal);
    (await api.next()).answer(200, 'x'.repeat(1_001));
    const response = await pending;
    assert.match(response.kind === 'unknown' ? response.why : '', /1000 bytes/);
  });

  it('aborts a request on its signal', async (t) => {
    const api = await serveScriptedApi(t);
    const transport = open(t, api.origin);
    const stop = new AbortController();
    const pending = transport.exchange(GET, stop.signal);
    const visit = await api.next();
    stop.abort();
    assert.equal((await pending).kind, 'unknown');
    await visit.closed;
  });

  it('returns a stream for a 200 and the response otherwise, and aborts the stream on its signal', async (t) => {
    const api = await serveScriptedApi(t);
    const transport = open(t, api.origin);
    const refused = transport.stream(GET, t.signal);
    (await api.next()).answer(410, aStatus(410, 'Expired'));
    const answer = await refused;
    assert.equal(answer.kind === 'answered' && answer.status, 410);

    const stop = new AbortController();
    const opened = transport.stream({ ...GET, timeoutMs: 1_000 }, stop.signal);
    const visit = await api.next();
    visit.beginWatch();
    const stream = await opened;
    assert.ok(stream.kind === 'streaming');
    const chunks = stream.chunks[Symbol.asyncIterator]();
    visit.write('abc');
    assert.equal(Buffer.from((await chunks.next()).value ?? []).toString(), 'abc');
    const more = chunks.next();
    stop.abort();
    await assert.rejects(more);
    await visit.closed;
  });

  it('aborts requests in progress when it is closed', async (t) => {
    const api = await serveScriptedApi(t);
    const transport = open(t, api.origin);
    const pending = transport.exchange(GET, t.signal);
    await api.next();
    await transport.close();
    assert.equal((await pending).kind, 'unknown');
    const closed = await transport.exchange(GET, t.signal);
    assert.deepEqual(closed, { kind: 'unknown', why: 'the client is closed' });
  });
});
