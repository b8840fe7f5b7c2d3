import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { parseEtcdVersion } from '../../src/model/etcd-version.ts';
import { type Script, transcribe } from './membership-script.ts';
import { createModelCluster } from './model-cluster.ts';
import { createRealCluster } from './real-cluster.ts';

/** In the model, the seed decides when members start and which member leads. The answers must not depend on it. */
const MODEL_SEEDS = [1, 2, 3];

/** Asserts that the simulator's model of etcd answers `script` as the real etcd of version `text` does. */
export async function compareWithModel(t: TestContext, text: string, script: Script): Promise<void> {
  const version = parseEtcdVersion(text);
  assert.ok(version !== undefined);
  await using real = await createRealCluster(version, t.signal);
  const observed = await transcribe(real, script.steps);
  for (const seed of MODEL_SEEDS) {
    await using model = createModelCluster(version, seed);
    assert.deepEqual(await transcribe(model, script.steps), observed);
  }
}
