/** A real API server with our kinds, and somebody on call who has the rights of an ordinary user of one namespace. */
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

/** What kubectl runs, from the sources. */
const PROGRAM = join(import.meta.dirname, '..', '..', 'src', 'plugin', 'main.ts');
const INSTALL = join(import.meta.dirname, '..', '..', 'manifests', 'install.yaml');
const RBAC = '/apis/rbac.authorization.k8s.io/v1';

/** Who may read, who may also write, and who may do nothing in the namespace. */
const USERS = { viewer: 'view', editor: 'edit', stranger: undefined } as const;
export type User = keyof typeof USERS;

export const NAMESPACE = 'on-call';

export type CtlGround = {
  readonly server: () => RealApiServer;
  readonly client: () => RealApiClient;
  /** Types `kubectl etcd …` as `user`. */
  readonly type: (t: TestContext, user: User, ...args: readonly string[]) => Promise<Outcome>;
};

export function aCtlGround(): CtlGround {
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
      await entitle(client);
      found = { server, client };
    },
    { timeout: START_TIMEOUT_MS },
  );
  after(() => stack.disposeAsync());
  const ground = (): NonNullable<typeof found> => {
    assert.ok(found !== undefined);
    return found;
  };
  return {
    server: () => ground().server,
    client: () => ground().client,
    type: async (t, user, ...args) => {
      const { server } = ground();
      const kubeconfig = await kubeconfigFor(t, server, server.tokenOf(user));
      return runProgram(PROGRAM, [...args, '--kubeconfig', kubeconfig, '-n', NAMESPACE]);
    },
  };
}

/** Without controllers nobody aggregates roles, so each user is bound to all that his role is made of. */
async function entitle(client: RealApiClient): Promise<void> {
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
