import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { kubeconfigOf } from '../support/kubeconfig-of.ts';
import { runProgram } from '../support/run-program.ts';
import { serveScriptedApi } from '../support/scripted-api-server.ts';

const PROGRAM = join(import.meta.dirname, '../../src/plugin/main.ts');
const NOWHERE = { HOME: '/nonexistent', KUBECONFIG: '', KUBERNETES_SERVICE_HOST: '' };

/** Without what is said of the wait on a slow machine. */
function complaint(stderr: string): string {
  return stderr.replaceAll(/^.* …\n/gm, '');
}

describe('kubectl etcd', () => {
  it('completes commands, options and their values', async () => {
    const typed = async (...words: readonly string[]): Promise<string> =>
      (await runProgram(PROGRAM, ['complete', '--', ...words], NOWHERE)).stdout.replaceAll(/\t.*/g, '');
    assert.equal(await typed('sta'), 'status\n:4\n');
    assert.equal(await typed('status', '-o', ''), 'text\njson\nyaml\n:4\n');
    const { code, stdout } = await runProgram(PROGRAM, ['complete', 'zsh'], NOWHERE);
    assert.equal(code, 0);
    assert.match(stdout, /^#compdef kubectl-etcd/);
  });

  it('says in one line that there is no kubeconfig, or no such context', async (t) => {
    const none = await runProgram(PROGRAM, ['status'], NOWHERE);
    assert.deepEqual([none.code, none.stdout], [2, '']);
    assert.match(none.stderr, /^kubectl etcd status: there is no kubeconfig: [^\n]+\n$/);
    const config = await kubeconfigOf(t, 'http://127.0.0.1:1');
    const lost = await runProgram(PROGRAM, ['status', '--kubeconfig', config, '--context', 'there']);
    assert.equal(lost.code, 2);
    assert.match(lost.stderr, /no context "there", but here/);
  });

  it('says in one line that nobody answers', async (t) => {
    const config = await kubeconfigOf(t, 'http://127.0.0.1:1');
    const { code, stdout, stderr } = await runProgram(PROGRAM, ['why', 'demo', '--kubeconfig', config]);
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(
      stderr,
      /^kubectl etcd why: the API server http:\/\/127\.0\.0\.1:1 gives no answer [^\n]+\n$/,
    );
  });

  for (const [minor, says] of [
    ['18', /is 1\.18, and EtcdCluster needs 1\.22 or newer/],
    ['34', /has no EtcdCluster of etcd\.etcd\.io\/v1alpha1: install the operator/],
  ] as const) {
    it(`says what a Kubernetes 1.${minor} without our kinds lacks`, async (t) => {
      const server = await serveScriptedApi(t);
      const config = await kubeconfigOf(t, server.origin);
      const running = runProgram(PROGRAM, ['status', '--kubeconfig', config]);
      for (let asked = 0; asked < 4; asked++) {
        const visit = await server.next();
        if (visit.path.endsWith('/version')) {
          visit.answer(200, { major: '1', minor });
        } else if (/\/(pods|deployments)$/.test(visit.path)) {
          visit.answer(200, { metadata: { resourceVersion: '1' }, items: [] });
        } else {
          visit.answer(404, '404 page not found');
        }
      }
      const { code, stdout, stderr } = await running;
      assert.deepEqual([code, stdout], [1, '']);
      assert.match(stderr, says);
      assert.equal(complaint(stderr).split('\n').length, 2);
    });
  }
});
