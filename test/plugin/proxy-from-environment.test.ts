import assert from 'node:assert/strict';
import { it } from 'node:test';
import { proxyFromEnvironment } from '../../src/plugin/proxy-from-environment.ts';

const PROXY = 'http://proxy.example:3128';

it('the proxy variable is selected by the scheme of the server, in uppercase before lowercase', () => {
  const [secure, plain] = [new URL('https://api.example'), new URL('http://api.example')];
  assert.equal(proxyFromEnvironment(secure, { HTTPS_PROXY: PROXY, https_proxy: 'other' }), PROXY);
  assert.equal(proxyFromEnvironment(secure, { HTTPS_PROXY: '', https_proxy: 'proxy.example:3128' }), PROXY);
  assert.equal(proxyFromEnvironment(secure, { HTTP_PROXY: PROXY }), undefined);
  assert.equal(proxyFromEnvironment(plain, { HTTP_PROXY: PROXY }), PROXY);
  assert.equal(proxyFromEnvironment(plain, { HTTPS_PROXY: PROXY }), undefined);
});

const CASES: readonly (readonly [host: string, noProxy: string, route: 'direct' | 'proxy'])[] = [
  ['localhost:6443', '', 'direct'],
  ['127.8.0.1', '', 'direct'],
  ['[::1]', '', 'direct'],
  ['api.example', ',', 'proxy'],
  ['api.example', 'other, *', 'direct'],
  ['api.example', 'API.example', 'direct'],
  ['api.example', 'example', 'direct'],
  ['api.example', 'ample', 'proxy'],
  ['api.example', '.example', 'direct'],
  ['api.example', '*.example', 'direct'],
  ['api.example', '.api.example', 'proxy'],
  ['api.example', 'api.example:443', 'direct'],
  ['api.example:6443', 'api.example:443', 'proxy'],
  ['192.0.2.7', '192.0.2.0/24', 'direct'],
  ['192.0.2.7', '192.0.2.8/29,192.0.2.0/33,192.0.2.0/,2.7,::/0', 'proxy'],
  ['192.0.2.7:6443', '192.0.2.7:6443', 'direct'],
  ['[2001:db8::7]', '2001:db8::/32', 'direct'],
  ['[2001:db8::7]', '2001:db8:0::7', 'direct'],
  ['[2001:db8::7]', '[2001:db8::7]:443', 'direct'],
  ['[2001:db8::7]', '[2001:db8::7]:80', 'proxy'],
];

for (const [host, noProxy, route] of CASES) {
  it(`with NO_PROXY="${noProxy}", the route to ${host} is ${route}`, () => {
    const proxy = proxyFromEnvironment(new URL(`https://${host}`), { HTTPS_PROXY: PROXY, no_proxy: noProxy });
    assert.equal(proxy, route === 'proxy' ? PROXY : undefined);
  });
}
