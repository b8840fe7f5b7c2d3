/** Starts a real API server with the CRDs, and runs the plugin as users with ordinary RBAC roles in one namespace. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, type TestContext } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { installKinds, START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { type Outcome, runProgram } from '../support/run-program.ts';
import { kubeconfigFor } from './operator-config.ts';

/** The entry point of the plugin, run from source. */
const PROGRAM = join(import.meta.dirname, '..', '..', 'src', 'plugin', 'main.ts');
const INSTALL = join(import.meta.dirname, '..', '..', 'manifests', 'install.yaml');
const RBAC = '/apis/rbac.authorization.k8s.io/v1';

/** The role of each user in the namespace. `stranger` has no role. */
const USERS = { viewer: 'view', editor: 'edit', stranger: undefined } as const;
type User = keyof typeof USERS;

export const NAMESPACE = 'on-call';

export type PluginTestbed = {
  readonly server: () => RealApiServer;
  readonly client: () => RealApiClient;
  /** Runs `kubectl etcd …` as `user`. */
  readonly type: (t: TestContext, user: User, ...args: readonly string[]) => Promise<Outcome>;
};

export function setUpPluginTestbed(): PluginTestbed {
  const stack = new AsyncDisposableStack();
  let found: { readonly server: RealApiServer; readonly client: RealApiClient } | undefined;
  before(
    async () => {
      const signal = AbortSignal.timeout(START_TIMEOUT_MS);
      const accounts = Object.keys(USERS);
      const server = stack.use(await startRealApiServer(signal, process.env, { accounts }));
      const client = stack.use(createRealApiClient(server));
      await installKinds(client, signal);
      await client.send('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE } });
      await bindRoles(client);
      found = { server, client };
    },
    { timeout: START_TIMEOUT_MS },
  );
  after(() => stack.disposeAsync());
  const testbed = (): NonNullable<typeof found> => {
    assert.ok(found !== undefined);
    return found;
  };
  return {
    server: () => testbed().server,
    client: () => testbed().client,
    type: async (t, user, ...args) => {
      const { server } = testbed();
      const kubeconfig = await kubeconfigFor(t, server, server.tokenOf(user));
      return runProgram(PROGRAM, [...args, '--kubeconfig', kubeconfig, '-n', NAMESPACE]);
    },
  };
}

/** Binds each user to all parts of their role, because no controller runs that would aggregate the roles. */
async function bindRoles(client: RealApiClient): Promise<void> {
  const roles = parseAllDocuments(readFileSync(INSTALL, 'utf8'))
    .map((document) => document.toJS())
    .filter(({ kind, metadata }) => kind === 'ClusterRole' && /-(view|edit)$/.test(metadata.name));
  assert.equal(roles.length, 2);
  for (const role of roles) {
    assert.equal((await client.send('POST', `${RBAC}/clusterroles`, role)).status, 201);
  }
  const bindings = [
    ...['viewer', 'editor'].flatMap((user) => [
      [user, 'system:aggregate-to-view'],
      [user, 'quorate-operator-view'],
    ]),
    ['editor', 'system:aggregate-to-edit'],
    ['editor', 'quorate-operator-edit'],
  ];
  for (const [user = '', role = ''] of bindings) {
    const made = await client.send('POST', `${RBAC}/namespaces/${NAMESPACE}/rolebindings`, {
      metadata: { name: `${user}-${role.replace(/^system:/, '')}` },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
      subjects: [{ kind: 'User', name: user, apiGroup: 'rbac.authorization.k8s.io' }],
    });
    assert.equal(made.status, 201, String(valueAt(made.body, 'message')));
  }
}
