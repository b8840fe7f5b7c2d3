import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { connectToKubernetes } from '../../../src/plugin/connect-to-kubernetes.ts';
import { followRestore } from '../../../src/plugin/operations/follow-progress.ts';
import { serveHttp } from '../../support/http-origin.ts';
import { kubeconfigOf } from '../../support/kubeconfig-fixture.ts';

const MISSING = 'missing';

/** Follows a restore that the API server reports with one of `phases` for each request. */
async function follow(t: TestContext, phases: string[]): Promise<readonly [number, string]> {
  const origin = await serveHttp(t, (_, response) => {
    const phase = phases.shift() ?? MISSING;
    response.statusCode = phase === MISSING ? 404 : 200;
    const restore = { metadata: { name: 'one', uid: 'u', resourceVersion: '1' }, status: { phase } };
    response.end(JSON.stringify(phase === MISSING ? { kind: 'Status', reason: 'NotFound' } : restore));
  });
  const access = await connectToKubernetes({ kubeconfig: await kubeconfigOf(t, origin) });
  t.after(() => access.close());
  const out = new PassThrough();
  return [await followRestore({ ...access, signal: t.signal }, 'one', out), String(out.read())];
}

describe('followRestore', { concurrency: true }, () => {
  it('waits until the operator creates the EtcdRestore, and reports its result', async (t) => {
    assert.deepEqual(await follow(t, [MISSING, 'Failed']), [1, 'Failed: \n']);
  });

  it('fails if the EtcdRestore is deleted after it started', async (t) => {
    await assert.rejects(follow(t, ['Downloading', MISSING]), { code: 'REQUEST_REFUSED' });
  });
});
