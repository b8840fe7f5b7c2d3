/**
 * For each incident, the expected alert fires in time, `kubectl etcd why` reports the cause, and its command helps to
 * resolve it.
 */
import assert from 'node:assert/strict';
import { errorText } from '../../../src/runtime/error-text.ts';
import { e2eTest } from '../support/e2e-test.ts';
import type { Testbed } from '../support/testbed.ts';
import { INCIDENTS } from './incidents.ts';
import { causeIncident, resolveIncident } from './run-incident.ts';
import { NO_DEPLOYED_OPERATOR, type Tools, withPrometheus } from './with-prometheus.ts';

e2eTest(
  'on call: every incident raises an alert, is diagnosed and is resolved',
  { minutes: 60, namespaces: INCIDENTS.length, skip: NO_DEPLOYED_OPERATOR },
  (testbed) => withPrometheus(testbed, (tools) => runIncidents(testbed, tools)),
);

/** Causes the incidents one at a time, because the machine has two CPU cores. The long waits run concurrently. */
async function runIncidents(testbed: Testbed, tools: Tools): Promise<void> {
  const failures: string[] = [];
  // A failure in one incident does not stop the others.
  const attempt = async <T>(what: string, work: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await work();
    } catch (error) {
      failures.push(`${what}: ${errorText(error)}`);
      return undefined;
    }
  };
  const resolutions: Promise<void>[] = [];
  for (const [index, incident] of INCIDENTS.entries()) {
    const space = testbed.spaces[index] ?? assert.fail();
    const cluster = await attempt(incident.what, () => causeIncident(testbed, space, incident));
    if (cluster !== undefined) {
      resolutions.push(attempt(incident.what, () => resolveIncident(cluster, incident, tools)));
    }
  }
  await Promise.all(resolutions);
  assert.deepEqual(failures, []);
}
