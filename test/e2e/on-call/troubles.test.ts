/** Seen, not believed: in each trouble the right alert fires in time, `why` names the cause, and its command ends it. */
import assert from 'node:assert/strict';
import { errorText } from '../../../src/runtime/error-text.ts';
import { e2eTest } from '../support/e2e-test.ts';
import type { Ground } from '../support/ground.ts';
import { getInto, getOut } from './go-through.ts';
import { TROUBLES } from './troubles.ts';
import { NO_DEPLOYED_OPERATOR, type Tools, withPrometheus } from './with-prometheus.ts';

e2eTest(
  'on call: every trouble is told, named and mended',
  { minutes: 60, namespaces: TROUBLES.length, skip: NO_DEPLOYED_OPERATOR },
  (ground) => withPrometheus(ground, (tools) => goThroughAll(ground, tools)),
);

/** Into trouble one after another, since two cores carry it; what takes minutes is waited for side by side. */
async function goThroughAll(ground: Ground, tools: Tools): Promise<void> {
  const failures: string[] = [];
  // One trouble does not end the others.
  const attempt = async <T>(what: string, work: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await work();
    } catch (error) {
      failures.push(`${what}: ${errorText(error)}`);
      return undefined;
    }
  };
  const ways: Promise<void>[] = [];
  for (const [index, trouble] of TROUBLES.entries()) {
    const space = ground.spaces[index] ?? assert.fail();
    const cluster = await attempt(trouble.what, () => getInto(ground, space, trouble));
    if (cluster !== undefined) {
      ways.push(attempt(trouble.what, () => getOut(cluster, trouble, tools)));
    }
  }
  await Promise.all(ways);
  assert.deepEqual(failures, []);
}
