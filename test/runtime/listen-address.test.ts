import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { it } from 'node:test';
import { listenAt, parseListenAddress } from '../../src/runtime/listen-address.ts';
import { NO_IPV6_LOOPBACK } from '../support/ipv6-loopback.ts';

it('a listen address requires a port, and brackets around an IPv6 address', () => {
  assert.deepEqual(parseListenAddress('[::1]:8080'), { host: '::1', port: 8080 });
  assert.deepEqual(parseListenAddress('127.0.0.1:0'), { host: '127.0.0.1', port: 0 });
  assert.deepEqual(parseListenAddress(':8080'), { host: '::', port: 8080 });
  for (const text of ['8080', '::1:8080', '[::1]', ':65536', '127.0.0.1:']) {
    assert.equal(parseListenAddress(text), undefined, text);
  }
});

for (const host of ['0.0.0.0', '::']) {
  it(`a server on ${host} is reachable over IPv4 and IPv6`, { skip: NO_IPV6_LOOPBACK }, async (t) => {
    const server = createServer((_, response) => response.end('here'));
    t.after(() => server.close());
    await listenAt(server, { host, port: 0 });
    const bound = server.address();
    const port = typeof bound === 'object' ? bound?.port : undefined;
    for (const name of ['127.0.0.1', '[::1]']) {
      assert.equal(await (await fetch(`http://${name}:${port}`)).text(), 'here');
    }
  });
}
