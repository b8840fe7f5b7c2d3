import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { POD_NAME_VARIABLE } from '../../src/chart/config.ts';
import { endJob } from '../../src/chart/end-job.ts';

/** Returns the Job's patches, and whether the task still runs after them. */
async function succeedWith(containers: readonly string[]) {
  const patches: object[] = [];
  const pod = {
    metadata: { name: 'hook-0', ownerReferences: [{ kind: 'Job', name: 'hook', uid: '1' }] },
    spec: { containers: containers.map((name) => ({ name })) },
  };
  const api = {
    read: async () => ({ kind: 'done', value: pod }),
    apply: async (_type: unknown, { spec }: { spec: object }) => ({
      kind: 'done',
      value: patches.push(spec),
    }),
  };
  const context = { api, config: { namespace: 'ns' }, environment: { [POD_NAME_VARIABLE]: 'hook-0' } };

  const stop = new AbortController();
  const ended = endJob(context as never, undefined, stop.signal);
  const isRunning = await Promise.race([ended.then(() => false), setImmediate(true)]);
  stop.abort();
  await ended;
  return { patches, isRunning };
}

test('a task with a sidecar completes its Job, and runs until the kubelet stops it', async () => {
  assert.deepEqual(await succeedWith(['job', 'sidecar']), {
    patches: [{ completions: 0, parallelism: 0 }],
    isRunning: true,
  });
});

test('a task without a sidecar exits at once', async () => {
  assert.deepEqual(await succeedWith(['job']), { patches: [], isRunning: false });
});
