/** Tests which users may create an EtcdBackup or an EtcdRestore, on a real API server. */
import assert from 'node:assert/strict';
import { after, before, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { authorsPolicy } from '../../scripts/chart/admission-policy.ts';
import { JOB_ANNOTATION } from '../../src/resources/backup/backup-job-config.ts';
import {
  type ServerWithKinds,
  START_TIMEOUT_MS,
  startServerWithKinds,
} from '../support/real-api-server-kinds.ts';
import { anObject, collectionOf, messageOf } from './custom-resources.ts';

const namespace = 'shop';
const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const RBAC = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`;
const own = (resources: string[], verbs: string[], more = {}) => ({
  apiGroups: ['etcd.etcd.io'],
  resources,
  verbs,
  ...more,
});
const DELEGATED = own(['etcdbackups', 'etcdrestores'], ['create', 'patch']);

const USERS = {
  delegate: [DELEGATED],
  job: [DELEGATED, own(['etcdbackups/status'], ['patch'])],
  creator: [DELEGATED, own(['etcdclusters'], ['create'])],
  keeper: [
    DELEGATED,
    own(['etcdclusters'], ['create']),
    { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
  ],
  owner: [DELEGATED, own(['etcdclusters'], ['patch'], { resourceNames: ['demo'] })],
  neighbour: [DELEGATED, own(['etcdclusters'], ['patch'], { resourceNames: ['other'] })],
  developer: [DELEGATED, { apiGroups: [''], resources: ['pods'], verbs: ['create'] }],
};

const metadata = { name: 'one', namespace };
const RESTORE = { clusterName: 'demo', backupName: 'nightly' };
const BACKUP = { clusterName: 'demo', storageType: 'Local', local: { claimName: 'backups' } };
const asRun = { ...metadata, annotations: { [JOB_ANNOTATION]: 'nightly-1' } };

const CASES: Readonly<Record<string, readonly [object, readonly string[]]>> = {
  'a New restore': [anObject('EtcdRestore', { metadata, spec: RESTORE }), ['creator', 'keeper']],
  'a restore of Secrets': [
    anObject('EtcdRestore', { metadata, spec: { ...RESTORE, restoreSecrets: true } }),
    ['keeper'],
  ],
  'a rehearsal, which creates no Secret': [
    anObject('EtcdRestore', { metadata, spec: { ...RESTORE, restoreSecrets: true, dryRun: true } }),
    ['creator', 'keeper'],
  ],
  'a Replace': [
    anObject('EtcdRestore', { metadata, spec: { ...RESTORE, restoreType: 'Replace' } }),
    ['owner'],
  ],
  'a backup': [anObject('EtcdBackup', { metadata, spec: BACKUP }), ['owner', 'developer']],
  'a schedule that poses as a run': [
    anObject('EtcdBackup', { metadata: asRun, spec: { ...BACKUP, schedule: '@daily' } }),
    ['owner', 'developer'],
  ],
  'a run of a schedule, which starts no Job': [
    anObject('EtcdBackup', { metadata: asRun, spec: BACKUP }),
    ['job', 'owner', 'developer'],
  ],
};

let server: ServerWithKinds;
const dryRunAs = (user: string, object: object) =>
  server.client.send('POST', `${collectionOf(object)}?dryRun=All`, object, { user });

before(
  async () => {
    server = await startServerWithKinds([namespace]);
    const create = async (path: string, name: string, fields: object): Promise<void> => {
      const answer = await server.client.send('POST', path, { metadata: { name }, ...fields });
      assert.equal(answer.status, 201, messageOf(answer));
    };
    for (const [name, rules] of Object.entries(USERS)) {
      await create(`${RBAC}/roles`, name, { rules });
      await create(`${RBAC}/rolebindings`, name, {
        roleRef: { kind: 'Role', name },
        subjects: [{ kind: 'User', name }],
      });
    }
    await create(`${ADMISSION}/validatingadmissionpolicies`, 'authors', { spec: authorsPolicy() });
    await create(`${ADMISSION}/validatingadmissionpolicybindings`, 'authors', {
      spec: { policyName: 'authors', validationActions: ['Deny'] },
    });
    // Poll, because the API server has no event for a policy that takes effect.
    while (
      !/ValidatingAdmissionPolicy 'authors'/.test(
        messageOf(await dryRunAs('developer', anObject('EtcdRestore', { metadata, spec: RESTORE }))),
      )
    ) {
      await delay(50);
    }
  },
  { timeout: START_TIMEOUT_MS },
);
after(() => server[Symbol.asyncDispose]());

for (const [what, [object, allowed]] of Object.entries(CASES)) {
  it(`checks the author of ${what}`, async () => {
    for (const user of Object.keys(USERS)) {
      const answer = await dryRunAs(user, object);
      assert.equal(answer.status, allowed.includes(user) ? 201 : 403, `${user}: ${messageOf(answer)}`);
    }
  });
}

it('checks every change to the spec of a run, and the removal of its annotation', async () => {
  const run = anObject('EtcdBackup', { metadata: { ...asRun, name: 'run' }, spec: BACKUP });
  await server.client.send('POST', collectionOf(run), run);
  const changes = [
    [{ spec: { serviceAccountName: 'admin' } }, 403],
    [{ metadata: { annotations: null } }, 403],
    [{ metadata: { labels: { team: 'shop' } } }, 200],
  ] as const;
  for (const [change, status] of changes) {
    for (const user of ['delegate', 'job']) {
      const answer = await server.client.send('PATCH', `${collectionOf(run)}/run`, change, {
        user,
        contentType: 'application/merge-patch+json',
      });
      assert.equal(answer.status, status, `${user}: ${messageOf(answer)}`);
    }
  }
});
