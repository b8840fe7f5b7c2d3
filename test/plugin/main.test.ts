import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { kubeconfigOf } from '../support/kubeconfig-fixture.ts';
import { runProgram } from '../support/run-program.ts';
import { serveScriptedApi } from '../support/scripted-api-server.ts';

const PROGRAM = join(import.meta.dirname, '../../src/plugin/main.ts');
const NO_KUBECONFIG = { HOME: '/nonexistent', KUBECONFIG: '', KUBERNETES_SERVICE_HOST: '' };

/** Removes the progress lines that appear on a slow machine. */
function withoutProgress(stderr: string): string {
  return stderr.replaceAll(/^.* …\n/gm, '');
}

describe('kubectl etcd', () => {
  it('completes commands, options and their values', async () => {
    const typed = async (...words: readonly string[]): Promise<string> =>
      (await runProgram(PROGRAM, ['complete', '--', ...words], NO_KUBECONFIG)).stdout.replaceAll(/\t.*/g, '');
    assert.equal(await typed('sta'), 'status\n:4\n');
    assert.equal(await typed('status', '-o', ''), 'text\njson\nyaml\n:4\n');
    const { code, stdout } = await runProgram(PROGRAM, ['complete', 'zsh'], NO_KUBECONFIG);
    assert.equal(code, 0);
    assert.match(stdout, /^#compdef kubectl-etcd/);
  });

  it('reports a missing kubeconfig or context in one line', async (t) => {
    const none = await runProgram(PROGRAM, ['status'], NO_KUBECONFIG);
    assert.deepEqual([none.code, none.stdout], [2, '']);
    assert.match(none.stderr, /^kubectl etcd status: [^\n]*KUBECONFIG[^\n]+\n$/);
    const config = await kubeconfigOf(t, 'http://127.0.0.1:1');
    const lost = await runProgram(PROGRAM, ['status', '--kubeconfig', config, '--context', 'there']);
    assert.equal(lost.code, 2);
    assert.match(lost.stderr, /"there".*\bhere\b/);
  });

  it('reports an unreachable API server in one line', async (t) => {
    const config = await kubeconfigOf(t, 'http://127.0.0.1:1');
    const { code, stdout, stderr } = await runProgram(PROGRAM, ['why', 'demo', '--kubeconfig', config]);
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(stderr, /^kubectl etcd why: [^\n]*http:\/\/127\.0\.0\.1:1 [^\n]+`kubectl version`[^\n]*\n$/);
  });

  for (const [minor, expected] of [
    ['18', /1\.18.* EtcdCluster .*1\.22/],
    ['34', /EtcdCluster .*etcd\.etcd\.io\/v1alpha1.* Install the operator/],
  ] as const) {
    it(`explains what is missing on Kubernetes 1.${minor} without the CRDs`, async (t) => {
      const server = await serveScriptedApi(t);
      const config = await kubeconfigOf(t, server.origin);
      const running = runProgram(PROGRAM, ['status', '--kubeconfig', config]);
      for (let requests = 0; requests < 5; requests++) {
        const visit = await server.next();
        if (visit.path.endsWith('/version')) {
          visit.answer(200, { major: '1', minor });
        } else if (/\/(pods|deployments|statefulsets)$/.test(visit.path)) {
          visit.answer(200, { metadata: { resourceVersion: '1' }, items: [] });
        } else {
          visit.answer(404, '404 page not found');
        }
      }
      const { code, stdout, stderr } = await running;
      assert.deepEqual([code, stdout], [1, '']);
      assert.match(stderr, expected);
      assert.equal(withoutProgress(stderr).split('\n').length, 2);
    });
  }
});
