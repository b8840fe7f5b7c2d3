import assert from 'node:assert/strict';
import { it } from 'node:test';
import { dataIn } from '../../../src/adapters/kube/kube-object.ts';
import { RootPasswordSync } from '../../../src/agent/chart/sync-root-password.ts';
import { opaqueSecret } from '../../../src/resources/connection-secret.ts';
import { CHART_CONFIG } from '../../chart/chart-config-fixture.ts';
import { fakeAuthApi } from '../../support/fake-auth-api.ts';
import { CLUSTER } from '../../support/member-view-fixture.ts';

type Passwords = { readonly provided: string; readonly actual: string; readonly published?: string };

/** Returns the passwords of etcd and of the connection Secret after one run. */
async function sync({ provided, actual, published }: Passwords): Promise<readonly unknown[]> {
  const desiredPassword = { name: 'vault', key: 'password' };
  const annotation = JSON.stringify({ ...CHART_CONFIG, security: 'password', desiredPassword });
  const secretOf = (name: string, password: string | undefined) =>
    [`Secret ${name}`, opaqueSecret({ name, labels: {} }, { password })] as const;
  const objects = new Map<string, unknown>([
    ['StatefulSet demo', { metadata: { annotations: { 'etcd.etcd.io/chart': annotation } } }],
    secretOf('vault', provided),
    secretOf('demo-connection', published),
  ]);
  const auth = fakeAuthApi();
  auth.store.enabled = true;
  auth.store.users.set('root', { roles: ['root'], password: actual });
  await new RootPasswordSync({
    auth,
    cluster: 'demo',
    namespace: 'shop',
    clientUrl: '',
    nowMs: () => 0,
    logger: { info: () => {} },
    api: {
      read: async ({ kind }, { name }) =>
        objects.has(`${kind} ${name}`)
          ? { kind: 'done', value: Object(objects.get(`${kind} ${name}`)) }
          : { kind: 'not-found', message: '' },
      update: async ({ kind }, object) => {
        objects.set(`${kind} ${object.metadata.name}`, object);
        return { kind: 'done', value: Object(object) };
      },
    },
  }).run({ clusterId: CLUSTER, members: [] }, new AbortController().signal);
  const connection = dataIn(Object(objects.get('Secret demo-connection')));
  return [auth.store.users.get('root')?.password, connection.get('password')];
}

const LONGEST = 'x'.repeat(72);
const CASES: readonly (readonly [string, Passwords, string])[] = [
  ['is ignored after a switch from Bitnami', { provided: 'plum\n', actual: 'plum' }, 'plum'],
  ['is ignored with a carriage return', { provided: 'plum\r\n', actual: 'plum', published: 'plum' }, 'plum'],
  ['does not count as length', { provided: `${LONGEST}\n`, actual: 'plum', published: 'plum' }, LONGEST],
  ['stays if the release has it', { provided: 'plum\n', actual: 'plum\n', published: 'plum\n' }, 'plum\n'],
  ['stays if only etcd has it', { provided: 'plum\n', actual: 'plum\n' }, 'plum\n'],
  ['stays in the next password', { provided: 'pear\n', actual: 'plum\n', published: 'plum\n' }, 'pear\n'],
  ['can be removed', { provided: 'plum', actual: 'plum\n', published: 'plum\n' }, 'plum'],
];

for (const [title, passwords, expected] of CASES) {
  it(`a line break after the provided root password ${title}`, async () => {
    assert.deepEqual(await sync(passwords), [expected, expected]);
  });
}
