/**
 * Tests the `quorate operator` command line. The help text is compared with a golden file. After an intended change,
 * run `node --test --test-update-snapshots test/operator/command.test.ts` and review the diff.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { refusingOrigin } from '../support/http-origin.ts';
import { PRODUCT_SOURCES, runProgram, startProgram } from '../support/run-program.ts';
import { aPage, type ScriptedApiServer, serveScriptedApi } from '../support/scripted-api-server.ts';

/** How long a process may take to exit after its last output. */
const EXIT_MS_MAX = 3_000;
const NO_SERVERS = ['--metrics-bind-address=0', '--health-probe-bind-address=0'];

/** Writes a kubeconfig for a server that requires no credentials. */
function kubeconfigFor(t: TestContext, server: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-kubeconfig-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'config');
  const config = {
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'u', user: {} }],
  };
  writeFileSync(path, JSON.stringify(config));
  return path;
}

describe('quorate operator', () => {
  it('prints its options and environment variables', async (t) => {
    const { code, stdout, stderr } = await runProgram(PRODUCT_SOURCES, ['operator', '--help']);
    assert.deepEqual([code, stderr], [0, '']);
    const path = join(import.meta.dirname, 'golden', 'operator-help.txt');
    t.assert.fileSnapshot(stdout, path, { serializers: [String] });
  });

  const image = ['--agent-image', 'x:1'];
  const wrong: readonly (readonly [
    args: readonly string[],
    env: Record<string, string>,
    expected: RegExp,
  ])[] = [
    [[], {}, /required option '--agent-image <image>' not specified/],
    [[...image, '--namespaces', 'a,B'], {}, /--namespaces <list>.*"B" .*namespace/],
    [image, { QUORATE_NAMESPACES: 'a,' }, /QUORATE_NAMESPACES.*"" .*namespace/],
    [[...image, '--workers', '0'], {}, /--workers <n>.* 1 .* 64/],
    [[...image, '--sidecar-mode', 'none'], {}, /Allowed choices are auto, native, ordinary/],
    [
      [...image, '--agent-image-pull-policy', 'Sometimes'],
      {},
      /Allowed choices are Always, IfNotPresent, Never/,
    ],
    [[...image, '--metrics-bind-address', 'here'], {}, /--metrics-bind-address.*:8080.* 0 /],
    [[...image, '--health-probe-bind-address', ':99999'], {}, /--health-probe-bind-address.*:8080/],
    [[...image, '--webhook-bind-address', '0'], {}, /--webhook-bind-address.*:9443/],
    [[...image, '--webhook-service', 'http://here'], {}, /--webhook-service.*Service.*https:\/\//],
    [[...image, '--log-level', 'loud'], {}, /Allowed choices are trace, debug, info, warn/],
    [[...image, 'demo'], {}, /too many arguments/],
  ];
  for (const [args, env, expected] of wrong) {
    it(`exits with 2 and one line for ${[...Object.entries(env).flat(), ...args].join(' ')}`, async () => {
      const { code, stdout, stderr } = await runProgram(PRODUCT_SOURCES, ['operator', ...args], env);
      assert.deepEqual([code, stdout], [2, '']);
      assert.match(stderr, expected);
      assert.equal(stderr.trimEnd().split('\n').length, 1);
    });
  }

  it('exits with 1 and a helpful error if the kubeconfig is missing or its server is unreachable', async (t) => {
    const unreachable = kubeconfigFor(t, await refusingOrigin());
    const cases: readonly (readonly [kubeconfig: string, expected: RegExp])[] = [
      ['/nowhere/config', /^quorate operator: .*\/nowhere\/config/],
      [unreachable, /^quorate operator: API_SERVER_UNREACHABLE: .*--kubeconfig/],
    ];
    for (const [kubeconfig, expected] of cases) {
      const args = ['operator', ...image, ...NO_SERVERS, '--kubeconfig', kubeconfig];
      const { code, stderr } = await runProgram(PRODUCT_SOURCES, args);
      assert.equal(code, 1);
      assert.match(stderr, expected);
    }
  });

  it('exits with 1 if its metrics address is in use', async (t) => {
    const occupant = createServer().listen(0, '127.0.0.1');
    await once(occupant, 'listening');
    t.after(() => occupant.close());
    const { port } = Object(occupant.address());
    const kubeconfig = kubeconfigFor(t, await refusingOrigin());
    const addresses = [
      '--metrics-bind-address',
      `127.0.0.1:${port}`,
      '--health-probe-bind-address',
      '127.0.0.1:0',
    ];
    const args = ['operator', ...image, '--kubeconfig', kubeconfig, ...addresses];
    const { child, outcome } = startProgram(PRODUCT_SOURCES, args);
    // After printing the error, the process must exit. Otherwise its health endpoint would keep succeeding.
    assert.ok(child.stderr !== null);
    const [expected] = await once(child.stderr, 'data');
    assert.match(String(expected), /EADDRINUSE/);
    const timer = setTimeout(() => child.kill('SIGKILL'), EXIT_MS_MAX);
    assert.equal((await outcome).code, 1);
    clearTimeout(timer);
  });

  it('watches the namespaces from the flag, which overrides the variable, until SIGTERM', async (t) => {
    const api = await serveScriptedApi(t);
    const kubeconfig = kubeconfigFor(t, api.origin);
    const args = ['--kubeconfig', kubeconfig, '--no-leader-elect', '--namespaces', 'a, b,a'];
    const { child, outcome } = startProgram(PRODUCT_SOURCES, ['operator', ...image, ...NO_SERVERS, ...args], {
      QUORATE_NAMESPACES: 'not-this-one',
      QUORATE_LOG_LEVEL: 'silent',
    });
    t.after(() => child.kill('SIGKILL'));
    assert.deepEqual(await namespacesListed(api), ['a', 'b']);
    child.kill('SIGTERM');
    assert.deepEqual(await outcome, { code: 0, stdout: '', stderr: '' });
  });
});

/** The number of lists that the operator starts in each namespace. */
const LISTS_OF_ONE_NAMESPACE = 13;

/** Responds to the initial lists with empty pages, and returns their namespaces. */
async function namespacesListed(api: ScriptedApiServer): Promise<readonly string[]> {
  const namespaces = new Set<string>();
  for (let lists = 0; lists < 2 * LISTS_OF_ONE_NAMESPACE; ) {
    const visit = await api.next();
    if (visit.path === '/version') {
      visit.answer(200, { major: '1', minor: '34' });
    } else if (visit.query.get('watch') === 'true') {
      visit.beginWatch();
    } else {
      namespaces.add(/\/namespaces\/([^/]+)\//.exec(visit.path)?.[1] ?? '(all)');
      visit.answer(200, aPage([], 1));
      lists += 1;
    }
  }
  return [...namespaces].toSorted();
}
