import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { AuthSpec } from '../../../src/api/types/security-spec.ts';
import {
  type AuthMember,
  type AuthReconcileResult,
  AuthReconciler,
} from '../../../src/operator/auth/auth-reconciler.ts';
import { objectNamesOf } from '../../../src/resources/object-names.ts';
import { fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';
import { fakeAuthApi } from '../../support/fake-auth-api.ts';
import { CLUSTER } from '../../support/member-view-fixture.ts';

export const START_MS = Date.parse('2026-05-01T12:00:00Z');
export const MINUTE_MS = 60_000;
export const LABELS = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };
const MEMBERS = [0, 1, 2, 3].map((ordinal) => ({
  clientUrl: `https://demo-${ordinal}:2379`,
  dialUrl: `https://10.0.0.${ordinal}:2379`,
}));

export const reader = {
  name: 'reader',
  permissions: [{ access: 'Read', key: '/app/', prefix: true }],
} as const;
export const app = { name: 'app', roles: ['reader'], passwordSecret: { name: 'app-password' } };
export const machine = { name: 'machine', roles: ['reader'] };
export const DECLARED: AuthSpec = { enabled: true, users: [app, machine], roles: [reader] };

export type Overrides = {
  readonly auth?: AuthSpec | undefined;
  readonly mayEnable?: boolean;
  readonly members?: readonly AuthMember[];
  readonly clusterId?: string;
};

/** Creates a reconciler with a fake etcd and a fake API server that holds the Secrets. */
export function aCluster(t: TestContext) {
  const records = fakeRecords();
  const etcd = fakeAuthApi();
  const connections: string[] = [];
  let nowMs = START_MS;
  let reconciler = newReconciler();
  function newReconciler(): AuthReconciler {
    return new AuthReconciler({
      secrets: records,
      nowMs: () => nowMs,
      open: async (members, { key }) => {
        connections.push(`open ${members.length} as ${key}`);
        return { api: etcd, close: () => void connections.push('close') };
      },
    });
  }
  const putPassword = (name: string, password: string | Buffer, key = 'password'): void =>
    records.put(name, {
      metadata: { name, namespace: 'shop', uid: `uid-${name}`, resourceVersion: '1' },
      data: { [key]: Buffer.from(password).toString('base64') },
    });
  putPassword('app-password', 'secret');
  return {
    records,
    etcd,
    store: etcd.store,
    connections,
    putPassword,
    /** Simulates an operator restart, which loses the cache. */
    restart: () => {
      reconciler = newReconciler();
    },
    advance: (ms: number) => {
      nowMs += ms;
    },
    /** Returns and clears the calls to etcd. */
    takeCalls: () => etcd.calls.splice(0),
    reconcile: (overrides: Overrides = {}): Promise<AuthReconcileResult> =>
      reconciler.reconcile(
        {
          namespace: 'shop',
          names: objectNamesOf('demo'),
          clusterId: CLUSTER,
          members: MEMBERS,
          auth: DECLARED,
          mayEnable: true,
          metadataOf: (name) => ({ name, namespace: 'shop', labels: LABELS }),
          identity: async () => ({ certificate: 'c', key: 'k', ca: 'a' }),
          ...overrides,
        },
        t.signal,
      ),
  };
}

/** Creates a cluster that already matches the spec. */
export async function aSettledCluster(t: TestContext) {
  const cluster = aCluster(t);
  assert.deepEqual((await cluster.reconcile()).outcome, {
    kind: 'on',
    rootHasNoPassword: false,
    problems: [],
  });
  cluster.takeCalls();
  cluster.advance(MINUTE_MS);
  return cluster;
}
