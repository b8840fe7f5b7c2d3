import assert from 'node:assert/strict';
import type { LookupFunction } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { createHttpClient, type HttpClient, type HttpClientOptions } from '../../src/runtime/http-client.ts';
import { refusingOrigin, serveHttp, serveTcp } from '../support/http-origin.ts';

/** Long enough never to expire in a test that expects a response. */
const TIMEOUT_MS = 20_000;
/** The timeout for requests that never get a response. */
const SOON_MS = 30;

function aClient(t: TestContext, options: HttpClientOptions = {}): HttpClient {
  const client = createHttpClient(options);
  t.after(() => client.close());
  return client;
}

describe('an HTTP request', () => {
  it('returns the status, headers and body', async (t) => {
    const origin = await serveHttp(t, (request, response) => {
      text(request).then((body) => {
        response.writeHead(418, { 'X-Etcd-Cluster-ID': 'cf', 'set-cookie': ['a=1', 'b=2'] });
        response.end(`${request.method} ${request.url} ${request.headers['accept']} ${body}`);
      }, assert.fail);
    });
    const answer = await aClient(t).send(
      {
        method: 'PUT',
        url: `${origin}/some/path?with=query`,
        headers: { accept: 'application/json' },
        body: 'the body',
        timeoutMs: TIMEOUT_MS,
      },
      t.signal,
    );
    assert.ok(answer.kind === 'answered');
    assert.equal(answer.status, 418);
    assert.equal(answer.header('x-etcd-cluster-id'), 'cf');
    assert.equal(answer.header('Set-Cookie'), 'a=1');
    assert.equal(answer.header('nothing'), '');
    assert.equal(answer.body, 'PUT /some/path?with=query application/json the body');
  });

  it('passes on each line as it arrives, also a line that is split inside a character', async (t) => {
    const bytes = Buffer.from('one\ntwö\nrest');
    const first = Promise.withResolvers<void>();
    const url = await serveHttp(t, (_, response) => {
      response.write(bytes.subarray(0, 7));
      void first.promise.then(() => response.end(bytes.subarray(7)));
    });
    const lines: string[] = [];
    const onLine = (line: string): void => {
      lines.push(line);
      first.resolve();
    };
    const answer = await aClient(t).send({ url, timeoutMs: TIMEOUT_MS, onLine }, t.signal);
    assert.deepEqual([lines, answer.kind === 'answered' && answer.body], [['one', 'twö'], 'rest']);
  });

  it('fails if the next line is late or too long', async (t) => {
    const url = await serveHttp(t, (_, response) => void response.write('one\nunfinished'));
    const send = (limits: { timeoutMs: number; bodyBytesMax?: number }) =>
      aClient(t).send({ url, onLine: () => {}, ...limits }, t.signal);
    assert.deepEqual(await send({ timeoutMs: SOON_MS }), { kind: 'unknown', why: 'no answer in time' });
    assert.deepEqual(await send({ timeoutMs: TIMEOUT_MS, bodyBytesMax: 5 }), {
      kind: 'unknown',
      why: 'a line of the response is larger than 5 bytes',
    });
  });

  it('is refused if no process listens on the port', async (t) => {
    const url = await refusingOrigin();
    assert.deepEqual(await aClient(t).send({ url, timeoutMs: TIMEOUT_MS }, t.signal), { kind: 'refused' });
  });

  it('is unresolved if the host name does not resolve', async (t) => {
    const lookup: LookupFunction = (host, _options, callback) => {
      callback(Object.assign(new Error(`${host} has no address`), { code: 'ENOTFOUND' }), '', 4);
    };
    const answer = await aClient(t, { lookup }).send(
      { url: 'http://demo-7.demo-peer:2380', timeoutMs: TIMEOUT_MS },
      t.signal,
    );
    assert.ok(answer.kind === 'unresolved');
    assert.match(answer.why, /demo-7\.demo-peer has no address/);
  });

  it('uses the provided lookup function for every name', async (t) => {
    const origin = await serveHttp(t, (_request, response) => response.end('here'));
    const lookup: LookupFunction = (_host, options, callback) => {
      if (options.all === true) {
        callback(null, [{ address: '127.0.0.1', family: 4 }]);
      } else {
        callback(null, '127.0.0.1', 4);
      }
    };
    const url = origin.replace('127.0.0.1', 'demo-0.demo-peer');
    const answer = await aClient(t, { lookup }).send({ url, timeoutMs: TIMEOUT_MS }, t.signal);
    assert.ok(answer.kind === 'answered' && answer.body === 'here');
  });

  it('is unknown if the server accepts the connection but does not respond', async (t) => {
    const url = await serveTcp(t);
    const answer = await aClient(t).send({ url, timeoutMs: SOON_MS }, t.signal);
    assert.deepEqual(answer, { kind: 'unknown', why: 'no answer in time' });
  });

  it('is unknown if the body never ends', async (t) => {
    const url = await serveHttp(t, (_request, response) => response.write('the first half'));
    const answer = await aClient(t).send({ url, timeoutMs: SOON_MS }, t.signal);
    assert.deepEqual(answer, { kind: 'unknown', why: 'no answer in time' });
  });

  it('is unknown if the connection breaks during the response', async (t) => {
    const url = await serveTcp(t, (socket) => {
      socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\nhalf'));
    });
    const answer = await aClient(t).send({ url, timeoutMs: TIMEOUT_MS }, t.signal);
    assert.equal(answer.kind, 'unknown');
  });

  it('is unknown if the server does not speak HTTP', async (t) => {
    const url = await serveTcp(t, (socket) => socket.end('SSH-2.0-OpenSSH_9.6\r\n'));
    assert.equal((await aClient(t).send({ url, timeoutMs: TIMEOUT_MS }, t.signal)).kind, 'unknown');
  });

  it('is unknown if the body exceeds the size limit, and stops reading the body', async (t) => {
    const chunk = Buffer.alloc(64 * 1024);
    const url = await serveHttp(t, (_request, response) => {
      const fill = (): void => {
        while (response.write(chunk)) {
          // The client has not hung up yet.
        }
      };
      response.on('drain', fill);
      fill();
    });
    const answer = await aClient(t).send({ url, timeoutMs: TIMEOUT_MS }, t.signal);
    assert.ok(answer.kind === 'unknown');
    assert.match(answer.why, /larger than/);
  });

  it('is unknown if it is aborted before or while it waits', async (t) => {
    const url = await serveTcp(t);
    const client = aClient(t);
    const controller = new AbortController();
    const pending = client.send({ url, timeoutMs: TIMEOUT_MS }, controller.signal);
    controller.abort();
    assert.equal((await pending).kind, 'unknown');
    assert.equal((await client.send({ url, timeoutMs: TIMEOUT_MS }, AbortSignal.abort())).kind, 'unknown');
  });

  it('is unknown, and does not throw, if the URL is invalid', async (t) => {
    for (const url of ['', 'http://', 'http://fd00::1:2382/status', '/status']) {
      const answer = await aClient(t).send({ url, timeoutMs: TIMEOUT_MS }, t.signal);
      assert.equal(answer.kind, 'unknown', url);
    }
  });

  it('is not delayed by requests to another, slow server', async (t) => {
    const unresponsive = await serveTcp(t);
    const origin = await serveHttp(t, (_request, response) => response.end('here'));
    const client = aClient(t);
    const controller = new AbortController();
    const stuck = Array.from({ length: 10 }, () =>
      client.send({ url: unresponsive, timeoutMs: TIMEOUT_MS }, controller.signal),
    );
    assert.equal((await client.send({ url: origin, timeoutMs: TIMEOUT_MS }, t.signal)).kind, 'answered');
    controller.abort();
    assert.ok((await Promise.all(stuck)).every((answer) => answer.kind === 'unknown'));
  });

  it('reuses connections', async (t) => {
    let connections = 0;
    const url = await serveTcp(t, (socket) => {
      connections += 1;
      socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nhere'));
    });
    const client = aClient(t);
    for (let request = 0; request < 20; request++) {
      assert.equal((await client.send({ url, timeoutMs: TIMEOUT_MS }, t.signal)).kind, 'answered');
    }
    assert.ok(connections <= 4, `${connections} connections`);
  });

  it('ends when the client is closed', async (t) => {
    const { promise: asked, resolve } = Promise.withResolvers<void>();
    const url = await serveTcp(t, () => resolve());
    const client = createHttpClient();
    const pending = client.send({ url, timeoutMs: TIMEOUT_MS }, t.signal);
    await asked;
    await client.close();
    assert.equal((await pending).kind, 'unknown');
  });
});

describe('a connection that the server closes instead of responding', () => {
  /** Sends two requests to a server that responds `responses` times on each connection. */
  async function sendTwice(t: TestContext, method: 'GET' | 'PUT', responses: number) {
    const sockets: unknown[] = [];
    const url = await serveHttp(t, ({ socket }, response) => {
      sockets.push(socket);
      if (sockets.filter((each) => each === socket).length > responses) {
        socket.destroy();
      } else {
        response.end();
      }
    });
    const client = aClient(t, { connectionsMax: 1 });
    await client.send({ method, url, timeoutMs: TIMEOUT_MS }, t.signal);
    const { kind } = await client.send({ method, url, timeoutMs: TIMEOUT_MS }, t.signal);
    return { kind, requests: sockets.length };
  }

  it('is replaced if a GET request took it from the pool', async (t) => {
    assert.deepEqual(await sendTwice(t, 'GET', 1), { kind: 'answered', requests: 3 });
  });

  it('fails a request that may have changed something', async (t) => {
    assert.deepEqual(await sendTwice(t, 'PUT', 1), { kind: 'unknown', requests: 2 });
  });

  it('fails the request if the connection was new', async (t) => {
    assert.deepEqual(await sendTwice(t, 'GET', 0), { kind: 'unknown', requests: 2 });
  });
});
