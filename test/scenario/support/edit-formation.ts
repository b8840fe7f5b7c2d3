import assert from 'node:assert/strict';
import { formationNameOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import type { Scenario } from './cluster-fixture.ts';

/** Returns the text of the formation record from the API, or undefined if the ConfigMap has no record. */
export async function readFormation(scenario: Scenario): Promise<string | undefined> {
  const response = await fetch(urlOf(scenario));
  assert.equal(response.status, 200);
  const json: unknown = await response.json();
  const data = typeof json === 'object' && json !== null && 'data' in json ? json.data : undefined;
  const record = typeof data === 'object' && data !== null && 'record' in data ? data.record : undefined;
  return typeof record === 'string' ? record : undefined;
}

/**
 * Replaces the formation record, as a user would with kubectl. Undefined removes the record. `entries` are the other
 * keys of the ConfigMap.
 */
export async function writeFormation(
  scenario: Scenario,
  text: string | undefined,
  entries: Readonly<Record<string, string>> = {},
): Promise<void> {
  const response = await fetch(urlOf(scenario), {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ metadata: {}, data: text === undefined ? {} : { record: text, ...entries } }),
  });
  assert.equal(response.status, 200);
}

function urlOf(scenario: Scenario): string {
  const { apiUrl, names } = scenario.local().template;
  return `${apiUrl}/api/v1/namespaces/${names.namespace}/configmaps/${formationNameOf(names.cluster)}`;
}
