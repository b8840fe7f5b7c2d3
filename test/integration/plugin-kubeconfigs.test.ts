/**
 * Runs the bundled plugin with each kind of kubeconfig. kubectl runs with the same settings, to show that it accepts
 * them and takes the same route, because the plugin calls kubectl for `exec` and uploads.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { it, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { kubernetesBinDirectory } from '../../scripts/tools/kubernetes-binaries.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { type LoopbackProxy, serveHttpProxy, serveSocksProxy } from '../support/loopback-proxy.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type Outcome, runProgram } from '../support/run-program.ts';
import { NAMESPACE, setUpPluginTestbed } from './plugin-fixture.ts';

const PLUGIN = join(import.meta.dirname, '..', '..', 'dist', 'bin', 'kubectl-etcd.cjs');
const DAY_MS = 86_400_000;
/** The proxy variables never apply to a loopback address. This name is not in the server's certificate. */
const NAMED = { server: 'https://api.localhost:6443', 'tls-server-name': 'kubernetes.default' };
const NO_PROXIES = { HTTPS_PROXY: '', https_proxy: '', NO_PROXY: '', no_proxy: '' };

const testbed = setUpPluginTestbed();
const target = (): URL => new URL(testbed.server().url);
const base64 = (pem: string): string => Buffer.from(pem).toString('base64');
const ca = await issueCa('ca', Date.now(), DAY_MS);
const leaf = await issueLeaf(
  ca,
  { commonName: 'loopback', dnsNames: [], ipAddresses: ['127.0.0.1'], usages: ['server'], lifeMs: DAY_MS },
  Date.now(),
);

type Settings = { readonly cluster?: object; readonly user?: object; readonly variables?: object };
type Environment = Readonly<Record<string, string>> & { readonly KUBECONFIG: string };

/** Writes a kubeconfig, and returns the environment that selects the file. */
function environmentFor(t: TestContext, { cluster, user, variables }: Settings): Environment {
  const server = testbed.server();
  const folder = temporaryFolder(t);
  const trusted = { 'certificate-authority-data': base64(server.ca + ca.certificate) };
  const config = {
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u', namespace: NAMESPACE } }],
    clusters: [{ name: 'c', cluster: { server: server.url, ...trusted, ...cluster } }],
    users: [{ name: 'u', user: user ?? { token: server.tokenOf('viewer') } }],
  };
  const KUBECONFIG = join(folder, 'config');
  writeFileSync(KUBECONFIG, JSON.stringify(config));
  const PATH = `${kubernetesBinDirectory()}${delimiter}${process.env['PATH']}`;
  return { ...NO_PROXIES, ...variables, KUBECONFIG, PATH, HOME: folder };
}

function listClusters(environment: Environment): Promise<Outcome> {
  return runProgram(PLUGIN, ['status', '-o', 'json'], environment);
}

/** Checks that the plugin and kubectl succeed, and that each opens only the `expected` tunnels. */
async function assertRoute(
  environment: Environment,
  proxy: LoopbackProxy,
  expected: readonly string[],
  prompt = '',
): Promise<void> {
  const { code, stderr } = await listClusters(environment);
  // A slow command also prints its progress.
  const messages = stderr.replace(/^Querying .*\n/m, '');
  assert.deepEqual([code, messages], [0, `${prompt}No EtcdClusters found in namespace ${NAMESPACE}.\n`]);
  assert.deepEqual([...new Set(proxy.tunnels.splice(0))], expected, 'the tunnels of the plugin');
  await promisify(execFile)('kubectl', ['get', `--raw=/api/v1/namespaces/${NAMESPACE}/pods`], {
    env: environment,
  });
  assert.deepEqual([...new Set(proxy.tunnels.splice(0))], expected, 'the tunnels of kubectl');
}

const PROXIES = {
  http: (t: TestContext) => serveHttpProxy(t, target()),
  https: (t: TestContext) => serveHttpProxy(t, target(), leaf),
  socks5: (t: TestContext) => serveSocksProxy(t, target()),
};

for (const [scheme, serve] of Object.entries(PROXIES)) {
  it(`uses a proxy-url with ${scheme} and a password, whatever the proxy variables say`, async (t) => {
    const proxy = await serve(t);
    const cluster = { 'proxy-url': `${scheme}://me:p%40ss@${proxy.host}` };
    const variables = { HTTPS_PROXY: 'http://127.0.0.1:1', NO_PROXY: '*' };
    await assertRoute(environmentFor(t, { cluster, variables }), proxy, [`me:p@ss@${target().host}`]);
  });
}

for (const scheme of ['http', 'socks5'] as const) {
  it(`uses HTTPS_PROXY with ${scheme}, and verifies the server by tls-server-name`, async (t) => {
    const proxy = await PROXIES[scheme](t);
    const variables = { HTTPS_PROXY: `${scheme}://me:pass@${proxy.host}`, NO_PROXY: '.example' };
    await assertRoute(environmentFor(t, { cluster: NAMED, variables }), proxy, [
      'me:pass@api.localhost:6443',
    ]);

    const unverified = await listClusters(
      environmentFor(t, { cluster: { server: NAMED.server }, variables }),
    );
    assert.equal(unverified.code, 1);
    assert.match(unverified.stderr, /ERR_TLS_CERT_ALTNAME_INVALID/);
  });
}

it('does not use HTTPS_PROXY for a loopback address', async (t) => {
  const proxy = await PROXIES.http(t);
  await assertRoute(environmentFor(t, { variables: { HTTPS_PROXY: proxy.host } }), proxy, []);
});

it('trusts the CAs of the system if the kubeconfig has none', async (t) => {
  const SSL_CERT_FILE = join(temporaryFolder(t), 'ca.crt');
  writeFileSync(SSL_CERT_FILE, testbed.server().ca);
  const cluster = { 'certificate-authority-data': undefined };
  await assertRoute(environmentFor(t, { cluster, variables: { SSL_CERT_FILE } }), await PROXIES.http(t), []);
  assert.match((await listClusters(environmentFor(t, { cluster }))).stderr, /self-signed certificate/);
});

it('runs a credential plugin once, and shows its prompt', async (t) => {
  const script = `
    console.error('Open the login page.');
    const { apiVersion, kind } = JSON.parse(process.env.KUBERNETES_EXEC_INFO);
    console.log(JSON.stringify({ apiVersion, kind, status: { token: process.env.TOKEN } }));`;
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    command: process.execPath,
    args: ['-e', script],
    env: [{ name: 'TOKEN', value: testbed.server().tokenOf('viewer') }],
    interactiveMode: 'IfAvailable',
  };
  const proxy = await PROXIES.http(t);
  const environment = environmentFor(t, { cluster: { 'proxy-url': `http://${proxy.host}` }, user: { exec } });
  await assertRoute(environment, proxy, [`@${target().host}`], 'Open the login page.\n');
});

it('impersonates a user and its groups', async (t) => {
  const user = { token: testbed.server().token, as: 'stranger' };
  assert.match((await listClusters(environmentFor(t, { user }))).stderr, /do not have permission/);
  const withGroups = { ...user, 'as-groups': ['other', 'system:masters'] };
  await assertRoute(environmentFor(t, { user: withGroups }), await PROXIES.http(t), []);
});

it('refreshes an expired OIDC token once, and leaves the new tokens in the kubeconfig', async (t) => {
  const provider = await serveOidcProvider(t, await issueJwt());
  const expired = ['{}', '{"exp":1}', 'signature'].map((part) => Buffer.from(part).toString('base64url'));
  const config = {
    'idp-issuer-url': provider.url,
    'idp-certificate-authority-data': base64(ca.certificate),
    'client-id': 'kubectl',
    'id-token': expired.join('.'),
    'refresh-token': 'first',
  };
  const proxy = await PROXIES.http(t);
  const cluster = { 'proxy-url': `http://${proxy.host}` };
  const environment = environmentFor(t, { cluster, user: { 'auth-provider': { name: 'oidc', config } } });
  await assertRoute(environment, proxy, [`@${target().host}`]);
  await assertRoute(environment, proxy, [`@${target().host}`]);
  assert.deepEqual(provider.refreshTokens, ['first']);
  assert.match(readFileSync(environment.KUBECONFIG, 'utf8'), /refresh-token: second/);

  const revoked = { 'auth-provider': { name: 'oidc', config: { ...config, 'refresh-token': 'revoked' } } };
  const { stderr } = await listClusters(environmentFor(t, { user: revoked }));
  assert.match(stderr, /the OIDC token has expired.*invalid_grant/s);
});

/** Returns a ServiceAccount token, which is a JWT that the API server accepts without an OIDC issuer. */
async function issueJwt(): Promise<string> {
  const client = testbed.client();
  const accounts = `/api/v1/namespaces/${NAMESPACE}/serviceaccounts`;
  await client.send('POST', accounts, { metadata: { name: 'oidc' } });
  await client.send('POST', `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}/rolebindings`, {
    metadata: { name: 'oidc' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'oidc' }],
  });
  const { body } = await client.send('POST', `${accounts}/oidc/token`, { spec: {} });
  return String(valueAt(body, 'status.token'));
}

/** Starts an OpenID provider that exchanges the refresh token `first` for `idToken` and the refresh token `second`. */
async function serveOidcProvider(
  t: TestContext,
  idToken: string,
): Promise<{ readonly url: string; readonly refreshTokens: readonly (string | null)[] }> {
  const refreshTokens: (string | null)[] = [];
  const server = createServer({ cert: leaf.certificate, key: leaf.key }, async (request, response) => {
    const answer = (status: number, body: object) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (request.method === 'GET') {
      return answer(200, { token_endpoint: `${url}/token` });
    }
    refreshTokens.push(new URLSearchParams(await text(request)).get('refresh_token'));
    return refreshTokens.at(-1) === 'first'
      ? answer(200, { access_token: 'unused', id_token: idToken, refresh_token: 'second' })
      : answer(400, { error: 'invalid_grant' });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const url: string = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, refreshTokens };
}
