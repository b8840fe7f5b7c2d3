import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { KubernetesClient } from '../../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { trackPodsWithoutAgent } from '../../../src/agent/kubernetes/track-pods-without-agent.ts';
import { known, unknown } from '../../../src/model/known-or-unknown-value.ts';
import { clientUrlOf, podNameOf } from '../../../src/model/member-names-and-urls.ts';
import { NAMES } from '../../support/member-view-fixture.ts';

it('a Pod counts as one without an agent until it is replaced, or until the last read is old', async (t) => {
  const present = { kind: 'present', podUid: '', address: '', running: true, deleting: false } as const;
  const old = known({ ...present, hasNoAgent: true }, 0);
  const answers = [old, unknown('timeout'), known(present, 0), old];
  let nowMs = 1;
  const fake = { readPod: async () => answers.shift() } as unknown as KubernetesClient;
  const { api, hasUrl } = trackPodsWithoutAgent(fake, NAMES, { nowMs: () => nowMs });
  for (const expected of [true, true, false, true]) {
    await api.readPod(podNameOf(NAMES.cluster, 2), t.signal);
    assert.deepEqual([hasUrl(clientUrlOf(NAMES, 2)), hasUrl(clientUrlOf(NAMES, 0))], [expected, false]);
  }
  nowMs += 60_000;
  assert.equal(hasUrl(clientUrlOf(NAMES, 2)), false);
});
