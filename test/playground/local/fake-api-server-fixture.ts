import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type FakeApiServer, startFakeApiServer } from '../../../src/playground/local/fake-api-server.ts';
import {
  type ApiState,
  type ApiStore,
  createApiState,
  createApiStore,
  putConfigMap,
} from '../../../src/playground/local/fake-api-state.ts';

export const NOW = Date.UTC(2026, 0, 2, 3, 4, 5, 678);
export const SET = '/apis/apps/v1/namespaces/default/statefulsets/demo';
export const RECORD = '/api/v1/namespaces/default/configmaps/demo-formation';
export const PODS = '/api/v1/namespaces/default/pods';

type Served = { readonly api: FakeApiServer; readonly store: ApiStore };

export async function serve(
  t: TestContext,
  persist: (state: ApiState) => void = () => undefined,
): Promise<Served> {
  const empty = createApiState({
    namespace: 'default',
    name: 'demo',
    uid: 'set-uid',
    replicas: 3,
    nowMs: NOW,
  });
  const store = createApiStore(
    putConfigMap(empty, { name: 'demo-formation', uid: 'map-uid', data: { record: 'first' } }, NOW),
    persist,
  );
  const api = await startFakeApiServer({ store, address: '127.0.0.1', port: 0, now: () => NOW });
  t.after(() => api.close());
  return { api, store };
}

export type Answer = { readonly code: number; readonly json: Record<string, unknown> };

export async function call(
  api: FakeApiServer,
  method: string,
  path: string,
  body?: unknown,
  type = 'application/json',
): Promise<Answer> {
  const response = await fetch(`${api.url}${path}`, {
    method,
    ...(body === undefined
      ? {}
      : { body: typeof body === 'string' ? body : JSON.stringify(body), headers: { 'content-type': type } }),
  });
  return { code: response.status, json: JSON.parse(await response.text()) };
}

/** Returns the fields of a Status object that matter to a client. */
export function statusOf({ code, json }: Answer): readonly unknown[] {
  assert.equal(json['kind'], 'Status');
  assert.equal(json['code'], code);
  return [code, json['reason'], json['message']];
}

export const MERGE = 'application/merge-patch+json';
