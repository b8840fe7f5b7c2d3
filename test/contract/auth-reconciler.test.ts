/** The operator reconciles users and roles on real etcd, using its own certificate. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { createEtcd3AuthApi } from '../../src/adapters/etcd/etcd3-auth-api.ts';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { openAuthClient } from '../../src/adapters/etcd/lazy-auth-client.ts';
import { type AuthChange, ROOT } from '../../src/model/etcd-auth.ts';
import { clientUrlOf } from '../../src/model/member-names-and-urls.ts';
import { type AuthReconcileRequest, AuthReconciler } from '../../src/operator/auth/auth-reconciler.ts';
import { objectNamesOf } from '../../src/resources/object-names.ts';
import { fakeRecords } from '../adapters/controller-runtime/election/fake-records.ts';
import { textOf } from '../support/fake-auth-api.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { aTlsCluster } from './tls-cluster.ts';

const HOST = 'demo-0.demo-peer.shop.svc.cluster.local';
const LABELS = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };

for (const version of TRIED_ETCD_VERSIONS) {
  describe(`the auth reconciler with etcd ${version}`, { timeout: 120_000 }, () => {
    it('connects by address and name, creates users and roles, reverts manual changes, and disables authentication', async (t) => {
      const cluster = await aTlsCluster(t, version);
      await cluster.putLeaf({ dnsNames: [HOST], ipAddresses: ['127.0.0.1'] });
      await cluster.start(0, { kind: 'seed', token: 'keeper', maxLearners: 1 });
      const dialUrl = clientUrlOf(cluster.names, 0);
      const root = await cluster.client({ commonName: ROOT, ipAddresses: [] });
      const member = { clientUrl: `https://${HOST}:2379`, dialUrl };
      const client = await openAuthClient([member], root);
      t.after(() => client.close());
      const status = await client.api.status(member.clientUrl, t.signal);
      assert.ok(status.kind === 'answered', inspect(status));
      const records = fakeRecords();
      const putPassword = (password: string): void =>
        records.put('app-password', {
          metadata: { name: 'app-password', uid: 'u', resourceVersion: '1' },
          data: { password: Buffer.from(password).toString('base64') },
        });
      putPassword('secret');
      let nowMs = Date.now();
      const reconciler = new AuthReconciler({ secrets: records, open: openAuthClient, nowMs: () => nowMs });
      const declared: AuthReconcileRequest = {
        namespace: 'shop',
        names: objectNamesOf('demo'),
        clusterId: status.value.clusterId,
        members: [member],
        auth: {
          users: [
            { name: 'app', roles: ['app'], passwordSecret: { name: 'app-password' } },
            { name: 'machine', roles: ['app', ROOT] },
          ],
          roles: [
            {
              name: 'app',
              permissions: [
                { access: 'ReadWrite', key: '/app/', prefix: true },
                { access: 'Read', key: '/app/' },
                { access: 'Read', key: '', prefix: true },
              ],
            },
          ],
        },
        mayEnable: true,
        metadataOf: (name) => ({ name, namespace: 'shop', labels: LABELS }),
        identity: async () => root,
      };
      const reconcile = async (cluster = declared) => {
        nowMs += 60_000;
        const { outcome, changes } = await reconciler.reconcile(cluster, t.signal);
        return [outcome.kind, changes.map(textOf)];
      };
      const created = await reconcile();
      assert.equal(created[0], 'on');
      assert.deepEqual(created[1]?.slice(-1), ['enable']);
      assert.deepEqual(await reconcile(), ['on', []]);
      const verdict = (password: string) =>
        client.api.checkPassword(member.clientUrl, 'app', password, t.signal);
      assert.deepEqual(await verdict('secret'), { kind: 'answered', value: 'right' });

      const manualChanges: readonly (readonly [AuthChange, string?])[] = [
        [{ kind: 'add-user', user: 'mallory' }, 'x'],
        [{ kind: 'grant-role', user: 'mallory', role: ROOT }],
        [{ kind: 'change-password', user: 'app' }, 'x'],
        [{ kind: 'delete-user', user: 'machine' }],
        [{ kind: 'add-user', user: 'machine' }, 'x'],
        [
          {
            kind: 'grant-permission',
            role: 'app',
            permission: { key: '2f6170702f', rangeEnd: '2f61707030', access: 'Read' },
          },
        ],
        [{ kind: 'add-role', role: 'more' }],
      ];
      for (const [change, password] of manualChanges) {
        assert.equal(
          (await client.api.change(member.clientUrl, change, password, t.signal)).kind,
          'answered',
        );
      }
      assert.equal((await reconcile())[0], 'on');
      const users = await client.api.users(member.clientUrl, new Set(['app', 'machine', ROOT]), t.signal);
      assert.deepEqual(
        users.kind === 'answered' && new Map([...users.value].toSorted()),
        new Map([
          ['app', ['app']],
          ['machine', ['app', ROOT]],
          [ROOT, [ROOT]],
        ]),
      );
      const roles = await client.api.roles(member.clientUrl, new Set(['app']), t.signal);
      assert.deepEqual(roles.kind === 'answered' && [...roles.value.keys()], ['app']);
      const permissions = roles.kind === 'answered' ? (roles.value.get('app') ?? []) : [];
      assert.deepEqual(
        permissions.map(({ key, rangeEnd, access }) => `${key} ${rangeEnd} ${access}`).toSorted(),
        ['00 00 Read', '2f6170702f  Read', '2f6170702f 2f61707030 ReadWrite'],
      );
      assert.deepEqual(await verdict('secret'), { kind: 'answered', value: 'right' });
      const none = await client.api.checkPassword(member.clientUrl, 'machine', 'x', t.signal);
      assert.deepEqual(none, { kind: 'answered', value: 'no-password' });

      putPassword('another');
      assert.deepEqual(await reconcile(), ['on', ['change-password app']]);
      assert.deepEqual(await verdict('another'), { kind: 'answered', value: 'right' });
      assert.deepEqual(await reconcile({ ...declared, auth: undefined }), ['off', ['disable']]);
    });

    it('does not trust a member whose certificate is for another name', async (t) => {
      const cluster = await aTlsCluster(t, version);
      await cluster.putLeaf({ dnsNames: ['other.invalid'], ipAddresses: ['127.0.0.1'] });
      await cluster.start(0, { kind: 'seed', token: 'keeper', maxLearners: 1 });
      const root = await cluster.client({ commonName: ROOT, ipAddresses: [] });
      const clients = createEtcd3Clients(
        async () => clientUrlOf(cluster.names, 0),
        () => root,
      );
      t.after(() => clients.close());
      const answer = await createEtcd3AuthApi(clients).status(`https://${HOST}:2379`, t.signal);
      assert.equal(answer.kind, 'unknown');
    });
  });
}
