/** Runs a StatefulSet with agents and no operator, using the commands that its manifest documents. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { e2eTest } from './support/e2e-test.ts';
import { createEtcdGateway } from './support/etcd-gateway.ts';
import { plaintextRequester } from './support/etcd-request.ts';
import { seconds } from './support/seconds.ts';
import type { Testbed } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const MANIFESTS = join(import.meta.dirname, '..', '..', 'manifests', 'standalone');
const TEMPLATE = join(MANIFESTS, 'formation.gotemplate');
const NAME = 'etcd';
/** Matches the image of any release. */
const AGENT_IMAGE = /image: quorate:\S+/;

e2eTest(
  'without an operator, kubectl scale statefulset grows and shrinks a cluster',
  { minutes: 8, lenient: 'the manifest has no NetworkPolicy' },
  async (testbed) => {
    const { kubectl } = testbed.space;
    const manifest = readFileSync(join(MANIFESTS, 'etcd.yaml'), 'utf8');
    assert.match(manifest, AGENT_IMAGE);
    await kubectl.must(['apply', '-f', '-'], {
      input: manifest.replace(AGENT_IMAGE, `image: ${testbed.facts.image}`),
    });
    const record = await kubectl.must(['get', 'statefulset', NAME, '-o', `go-template-file=${TEMPLATE}`]);
    await kubectl.must(['create', '-f', '-'], { input: record });
    await untilMembers(testbed, 3);
    const writer = await startWriter({ testbed, space: testbed.space, name: NAME });
    await writer.untilMore(50);
    for (const size of [5, 3, 1, 3]) {
      await writer.section(`to ${size}`);
      const startedMs = performance.now();
      await kubectl.must(['scale', 'statefulset', NAME, `--replicas=${size}`]);
      await untilMembers(testbed, size);
      testbed.note(`at ${size} after ${seconds(performance.now() - startedMs)}`);
    }
    await writer.untilMore(20);
    await writer.finish();
  },
);

/**
 * Waits until exactly `size` Pods exist and are ready. Then checks that each member lists exactly these Pods as voters.
 */
async function untilMembers({ space, access, signal }: Testbed, size: number): Promise<void> {
  const expected = Array.from({ length: size }, (_, ordinal) => `${NAME}-${ordinal}`);
  await space.view.until(`${size} Pods are ready`, () => {
    const pods = space.view.pods(NAME);
    return (
      pods.map(({ name }) => name).join() === expected.join() &&
      pods.every(({ ready, deleting }) => ready && !deleting)
    );
  });
  const gateway = createEtcdGateway(plaintextRequester(access, space.namespace, signal));
  for (const pod of expected) {
    const { members } = await gateway.listMembers(pod);
    assert.deepEqual(members.map(({ name }) => name).toSorted(), expected, `the member list of ${pod}`);
    assert.ok(members.every(({ isLearner }) => !isLearner));
  }
}
