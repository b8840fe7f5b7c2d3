import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { ApiCredentials, Credentials } from '../../../src/adapters/kube/api-credentials.ts';
import { cacheCredentials, findCredentials } from '../../../src/adapters/kube/kube-config-credentials.ts';
import { aManualClock, type ManualClock } from '../../support/manual-clock.ts';

async function aDirectory(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-kubeconfig-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

type Parts = {
  readonly cluster?: Readonly<Record<string, unknown>>;
  readonly user?: Readonly<Record<string, unknown>>;
  readonly namespace?: string;
};

/** Writes a kubeconfig file with one context. JSON is valid YAML. */
async function writeKubeConfig(directory: string, parts: Parts): Promise<string> {
  const path = join(directory, 'config');
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u', namespace: parts.namespace } }],
    clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:6443/', ...parts.cluster } }],
    users: [{ name: 'u', user: parts.user ?? {} }],
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}

async function found(t: TestContext, parts: Parts): Promise<ApiCredentials> {
  const path = await writeKubeConfig(await aDirectory(t), parts);
  const result = await findCredentials({ kind: 'file', path }, aManualClock().nowMs);
  assert.ok(result.kind === 'found', JSON.stringify(result));
  return result.credentials;
}

async function whyUnusable(t: TestContext, parts: Parts): Promise<string> {
  const path = await writeKubeConfig(await aDirectory(t), parts);
  const result = await findCredentials({ kind: 'file', path }, aManualClock().nowMs);
  return result.kind === 'unusable' ? result.why : 'found';
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

describe('findCredentials in a kubeconfig', () => {
  it('finds the server, namespace, certificates and CA', async (t) => {
    const credentials = await found(t, {
      cluster: { 'certificate-authority-data': base64('CA'), 'tls-server-name': 'kubernetes' },
      user: { 'client-certificate-data': base64('CERT'), 'client-key-data': base64('KEY') },
      namespace: 'etcd',
    });
    assert.equal(credentials.server, 'https://127.0.0.1:6443');
    assert.equal(credentials.namespace, 'etcd');
    assert.deepEqual(await credentials.read('nothing', t.signal), {
      headers: {},
      tls: { ca: 'CA', cert: 'CERT', key: 'KEY', servername: 'kubernetes' },
    });
  });

  it('finds a token, a password and an impersonated user', async (t) => {
    const token = await found(t, { user: { token: 'abc\n', as: 'jane' } });
    assert.deepEqual((await token.read('nothing', t.signal)).headers, {
      authorization: 'Bearer abc',
      'impersonate-user': 'jane',
    });
    const password = await found(t, { user: { username: 'me', password: 'secret' } });
    assert.deepEqual((await password.read('nothing', t.signal)).headers, {
      authorization: `Basic ${base64('me:secret')}`,
    });
    const inUrl = await found(t, { cluster: { server: 'https://me:a%40b@127.0.0.1:1' }, user: {} });
    assert.deepEqual((await inUrl.read('nothing', t.signal)).headers, {
      authorization: `Basic ${base64('me:a@b')}`,
    });
  });

  it('skips TLS verification if the kubeconfig says so', async (t) => {
    const insecure = await found(t, { cluster: { 'insecure-skip-tls-verify': true } });
    assert.deepEqual((await insecure.read('nothing', t.signal)).tls, { rejectUnauthorized: false });
  });

  it('runs an exec plugin', async (t) => {
    const credential = {
      apiVersion: 'client.authentication.k8s.io/v1',
      kind: 'ExecCredential',
      status: { token: 'from-plugin' },
    };
    const script = `process.stdout.write(${JSON.stringify(JSON.stringify(credential))})`;
    const exec = {
      apiVersion: credential.apiVersion,
      command: process.execPath,
      args: ['-e', script],
      interactiveMode: 'Never',
    };
    const credentials = await found(t, { user: { exec } });
    const { headers } = await credentials.read('nothing', t.signal);
    assert.deepEqual(headers, { authorization: 'Bearer from-plugin' });
  });

  it('reports the error output of a plugin', async (t) => {
    const script = 'process.stderr.write("log in first"); process.exit(1)';
    const credentials = await found(t, {
      user: { exec: { command: process.execPath, args: ['-e', script] } },
    });
    await assert.rejects(credentials.read('nothing', t.signal), /log in first/);
  });

  it('says why a kubeconfig cannot be used', async (t) => {
    assert.match(await whyUnusable(t, { cluster: { 'proxy-url': 'ftp://127.0.0.1:1' } }), /proxy-url/);
    assert.match(await whyUnusable(t, { cluster: { server: undefined } }), /server is missing/);
    const path = join(await aDirectory(t), 'nothing');
    const missing = await findCredentials({ kind: 'file', path }, aManualClock().nowMs);
    assert.match(missing.kind === 'unusable' ? missing.why : '', /ENOENT/);
    await writeFile(path, 'current-context: nowhere\n');
    const nowhere = await findCredentials({ kind: 'file', path }, aManualClock().nowMs);
    assert.match(nowhere.kind === 'unusable' ? nowhere.why : '', /"nowhere".*kubectl config use-context/);
  });
});

describe('findCredentials, like kubectl,', () => {
  /** Returns the credentials of a kubeconfig that has `files` in its directory. */
  async function readWith(t: TestContext, parts: Parts, files: Readonly<Record<string, string>> = {}) {
    const directory = await aDirectory(t);
    for (const [name, text] of Object.entries(files)) {
      await writeFile(join(directory, name), text, { mode: 0o700 });
    }
    const result = await findCredentials(
      { kind: 'file', path: await writeKubeConfig(directory, parts) },
      () => 0,
    );
    assert.ok(result.kind === 'found', JSON.stringify(result));
    return result.credentials.read('nothing', t.signal);
  }

  it('reads a token file and certificates relative to the kubeconfig', async (t) => {
    const user = { tokenFile: 'token', 'client-certificate': 'crt', 'client-key': 'key' };
    const files = { token: 'abc\n', ca: 'CA', crt: 'CERT', key: 'KEY' };
    assert.deepEqual(await readWith(t, { cluster: { 'certificate-authority': 'ca' }, user }, files), {
      headers: { authorization: 'Bearer abc' },
      tls: { ca: 'CA', cert: 'CERT', key: 'KEY' },
    });
  });

  it('impersonates groups, a UID and extra fields', async (t) => {
    const user = { as: 'jane', 'as-uid': '7', 'as-groups': ['a', 'b'], 'as-user-extra': { 'x/y': ['z'] } };
    assert.deepEqual((await readWith(t, { user })).headers, {
      'impersonate-user': 'jane',
      'impersonate-uid': '7',
      'impersonate-group': ['a', 'b'],
      'impersonate-extra-x%2Fy': ['z'],
    });
  });

  it('accepts a server without TLS, and sends it no token', async (t) => {
    for (const server of ['http://127.0.0.1:8001', '127.0.0.1:8001']) {
      const credentials = await found(t, { cluster: { server }, user: { token: 'abc' } });
      assert.equal(credentials.server, 'http://127.0.0.1:8001');
      assert.deepEqual((await credentials.read('nothing', t.signal)).headers, {});
    }
  });

  it('runs a plugin relative to the kubeconfig, and describes the cluster to it', async (t) => {
    const plugin = `#!${process.execPath}
      console.log(JSON.stringify({ status: { token: process.env.KUBERNETES_EXEC_INFO } }));`;
    const apiVersion = 'client.authentication.k8s.io/v1';
    const exec = {
      apiVersion,
      command: './plugin',
      env: null,
      interactiveMode: 'Never',
      provideClusterInfo: true,
    };
    const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'a' } }];
    const { headers } = await readWith(t, { cluster: { extensions }, user: { exec } }, { plugin });
    const cluster = {
      server: 'https://127.0.0.1:6443',
      'insecure-skip-tls-verify': false,
      config: { audience: 'a' },
    };
    assert.deepEqual(JSON.parse(String(headers['authorization']).replace('Bearer ', '')), {
      apiVersion,
      kind: 'ExecCredential',
      spec: { interactive: false, cluster },
    });
  });

  it('says how to install a missing plugin, and does not need the plugin if there is a token', async (t) => {
    const exec = { command: './missing', installHint: 'Install it.' };
    await assert.rejects(readWith(t, { user: { exec } }), /plugin \.\/missing failed.*ENOENT; Install it\./);
    assert.deepEqual((await readWith(t, { user: { exec, token: 'abc' } })).headers, {
      authorization: 'Bearer abc',
    });
  });

  it('accepts merge keys, a context without a user, and invalid entries that are not used', async (t) => {
    const path = join(await aDirectory(t), 'config');
    const lines = [
      'current-context: here',
      'contexts: [{name: here, context: {cluster: c}}, {name: empty}]',
      'clusters:',
      `- {name: base, cluster: &base {certificate-authority-data: ${base64('CA')}}}`,
      '- {name: c, cluster: {<<: *base, server: "https://127.0.0.1:6443"}}',
    ];
    await writeFile(path, lines.join('\n'));
    const result = await findCredentials({ kind: 'file', path }, () => 0);
    assert.ok(result.kind === 'found', JSON.stringify(result));
    assert.deepEqual(await result.credentials.read('nothing', t.signal), { headers: {}, tls: { ca: 'CA' } });
  });

  it('keeps its context if the current context changes, so that no token goes to another server', async (t) => {
    const path = join(await aDirectory(t), 'config');
    const names = ['first', 'second'];
    const config = {
      contexts: names.map((name) => ({ name, context: { cluster: 'c', user: name } })),
      clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:6443' } }],
      users: names.map((name) => ({ name, user: { token: name } })),
    };
    await writeFile(path, JSON.stringify({ ...config, 'current-context': 'first' }));
    const result = await findCredentials({ kind: 'file', path }, () => 0);
    assert.ok(result.kind === 'found');
    await writeFile(path, JSON.stringify({ ...config, 'current-context': 'second' }));
    assert.deepEqual((await result.credentials.read('refusal', t.signal)).headers, {
      authorization: 'Bearer first',
    });
  });
});

describe('findCredentials in a Pod', () => {
  it('finds the ServiceAccount, and reloads its token after a 401', async (t) => {
    const root = await aDirectory(t);
    const account = join(root, 'var/run/secrets/kubernetes.io/serviceaccount');
    await mkdir(account, { recursive: true });
    await writeFile(join(account, 'ca.crt'), 'CA');
    await writeFile(join(account, 'namespace'), 'etcd-system');
    await writeFile(join(account, 'token'), 'first');
    const before = { ...process.env };
    t.after(() => {
      process.env = before;
    });
    Object.assign(process.env, { KUBERNETES_SERVICE_HOST: '10.96.0.1', KUBERNETES_SERVICE_PORT: '443' });
    process.env['HTTPS_PROXY'] = 'http://127.0.0.1:1';
    const clock = aManualClock();
    const result = await findCredentials({ kind: 'service-account', root }, clock.nowMs);
    assert.ok(result.kind === 'found');
    const { credentials } = result;
    assert.deepEqual([credentials.server, credentials.namespace], ['https://10.96.0.1:443', 'etcd-system']);
    assert.equal(credentials.proxy, undefined, 'the proxy variables are for the backup store');
    assert.deepEqual(await credentials.read('nothing', t.signal), {
      headers: { authorization: 'Bearer first' },
      tls: { ca: 'CA' },
    });
    await writeFile(join(account, 'token'), 'second');
    clock.advance(5_000);
    const { headers } = await credentials.read('refusal', t.signal);
    assert.deepEqual(headers, { authorization: 'Bearer second' });
  });
});

type Reader = {
  readonly read: ApiCredentials['read'];
  readonly clock: ManualClock;
  /** The calls to the injected functions. The returned credentials contain the number of calls to each. */
  readonly calls: string[];
  /** Overrides the result of the next credential read. */
  readonly next: { readCredentials: Promise<Credentials> | undefined };
};

function aReader(): Reader {
  const clock = aManualClock();
  const calls: string[] = [];
  const next: Reader['next'] = { readCredentials: undefined };
  const count = (what: string): number => calls.filter((each) => each === what).length;
  const read = cacheCredentials<number>({
    nowMs: () => clock.nowMs(),
    load: () => {
      calls.push('load');
      return count('load');
    },
    readCredentials: async (config) => {
      calls.push('read');
      return (
        next.readCredentials ?? { headers: { load: String(config), read: String(count('read')) }, tls: {} }
      );
    },
  });
  return { read, clock, calls, next };
}

describe('rememberCredentials', () => {
  it('shares one read among concurrent callers, and reads again after the cache expires', async (t) => {
    const { read, clock, calls } = aReader();
    const all = await Promise.all([read('nothing', t.signal), read('nothing', t.signal)]);
    assert.deepEqual(all[0], all[1]);
    assert.deepEqual(calls, ['load', 'read']);
    clock.advance(11_000);
    assert.deepEqual((await read('nothing', t.signal)).headers, { load: '1', read: '2' });
  });

  it('reloads the configuration after a 401, but only once for concurrent callers', async (t) => {
    const { read, clock, calls } = aReader();
    await read('nothing', t.signal);
    clock.advance(5_000);
    const renewed = await Promise.all([read('refusal', t.signal), read('refusal', t.signal)]);
    assert.deepEqual(
      renewed.map(({ headers }) => headers['load']),
      ['2', '2'],
    );
    assert.deepEqual(calls, ['load', 'read', 'load', 'read']);
  });

  it('reads again after a failure', async (t) => {
    const { read, next } = aReader();
    next.readCredentials = Promise.reject(new Error('the plugin failed'));
    await assert.rejects(read('nothing', t.signal), /the plugin failed/);
    next.readCredentials = undefined;
    assert.equal((await read('nothing', t.signal)).headers['read'], '2');
  });

  it('lets a caller abort while a plugin hangs, and runs the plugin again after a minute', async (t) => {
    const { read, clock, next, calls } = aReader();
    next.readCredentials = new Promise(() => {});
    const stop = new AbortController();
    const pending = read('nothing', stop.signal);
    stop.abort(new Error('enough'));
    await assert.rejects(pending, /enough/);
    await assert.rejects(read('nothing', stop.signal), /enough/);
    assert.deepEqual(calls, ['load', 'read']);
    next.readCredentials = undefined;
    clock.advance(61_000);
    assert.equal((await read('nothing', t.signal)).headers['read'], '2');
  });
});
